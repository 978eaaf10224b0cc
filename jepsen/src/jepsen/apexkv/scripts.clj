(ns jepsen.apexkv.scripts
  "Shell scripts that run on nodes, each of which looks whether what it did took effect and says so in its last line. Pure.

  A process is found by its pid file, and believed to be a node only if its command line says so: helpers that look for a process by a
  pattern have been known to find nothing and to call that success."
  (:require [clojure.string :as str]
            [jepsen.apexkv.hosts :as hosts]))

(defn quoted
  "A word for the shell."
  [word]
  (str "'" (str/replace (str word) "'" "'\\''") "'"))

(def ^:private functions
  (str "node() { pid=$(cat " hosts/pid-file " 2>/dev/null) && grep -qs io.apexkv /proc/$pid/cmdline; }\n"
       ;; T: stopped by a signal. Z: dead, but nobody has asked for its exit code yet.
       "state() { sed 's/.*) //' /proc/$pid/stat 2>/dev/null | cut -c 1; }\n"
       ;; await CONDITION: within 10 s
       "await() { for i in $(seq 200); do if \"$@\"; then return 0; fi; sleep 0.05; done; return 1; }\n"
       "gone() { case $(state) in Z|'') return 0;; *) return 1;; esac; }\n"
       "stopped() { [ \"$(state)\" = T ]; }\n"
       "going() { case $(state) in T|'') return 1;; *) return 0;; esac; }\n"
       "node || { echo none; exit 0; }\n"))

(def kill
  (str functions
       "kill -KILL $pid; await gone || { echo \"process $pid survived SIGKILL\" >&2; exit 1; }\n"
       "rm -f " hosts/pid-file "; echo killed $pid"))

(def kill-endpoint (str/replace kill hosts/pid-file hosts/etcd-pid-file))

(def pause
  (str functions
       "kill -STOP $pid && await stopped || { echo \"process $pid did not stop\" >&2; exit 1; }\n"
       "echo paused $pid"))

(def resume
  (str functions
       "stopped || { echo none; exit 0; }\n"
       "kill -CONT $pid && await going || { echo \"process $pid did not go on\" >&2; exit 1; }\n"
       "echo resumed $pid"))

(def removed-exit-code "Of a node whose server has left the cluster." 7)

(defn- in-background [environment arguments log pid-file]
  (str "setsid env " (str/join " " (for [[k v] (sort environment)] (str k "=" (quoted v))))
       " " hosts/app "/bin/apex " (str/join " " (map quoted arguments))
       " >>" log " 2>&1 </dev/null &\n"
       "pid=$!; echo $pid >" pid-file "\n"))

(defn start-endpoint
  "Starts the etcd endpoint in the background, and waits until it listens at an address."
  [environment arguments address]
  (str (in-background environment arguments hosts/etcd-log hosts/etcd-pid-file)
       "for i in $(seq 600); do\n"
       "  if (: </dev/tcp/" address "/" hosts/etcd-port ") 2>/dev/null; then echo started $pid; exit 0; fi\n"
       "  kill -0 $pid 2>/dev/null || break\n"
       "  sleep 0.2\n"
       "done\n"
       "echo \"the endpoint did not come up: $(tail -n 3 " hosts/etcd-log ")\" >&2; exit 1"))

(defn start
  "Starts a node in the background unless it runs, and waits until it has logged that it has recovered: a node that is killed before it says
  that it lives would make the count of its starts disagree with its log. A server that has left may end before that."
  [environment arguments]
  (str "cd " hosts/directory "\n"
       "if pid=$(cat " hosts/pid-file " 2>/dev/null) && grep -qs io.apexkv /proc/$pid/cmdline; then echo running $pid; exit 0; fi\n"
       "recoveries() { grep -cs '\"message\":\"RECOVERED\"' " hosts/log "; true; }\n"
       "before=$(recoveries)\n"
       (in-background environment arguments hosts/log hosts/pid-file)
       "for i in $(seq 1200); do\n"
       "  if [ \"$(recoveries)\" -gt \"${before:-0}\" ]; then echo started $pid; exit 0; fi\n"
       "  kill -0 $pid 2>/dev/null || { wait $pid; [ $? = " removed-exit-code " ] && echo started $pid && exit 0; break; }\n"
       "  sleep 0.05\n"
       "done\n"
       "echo \"the node did not come up: $(tail -n 3 " hosts/log ")\" >&2; exit 1"))

(defn damage
  "Overwrites a block of a data file with random bytes, or cuts the file there; says at which byte. `choice` and `block` count round. It
  spares a node without a second superblock, which is below the level that heals. The write goes around the page cache if it can, because
  that could undo a write of the node. Files are preallocated, so it picks among the non-zero blocks of the first 32."
  [{:keys [how kind choice block]}]
  (let [write "dd if=/dev/urandom of=$file bs=4096 seek=$block count=1 iflag=fullblock conv=notrunc,nocreat,fsync status=none"]
    (str "cd " hosts/data " && [ -e superblock-0000000000000001 ] || { echo none; exit 0; }\n"
         (if (= "table" kind) ; the largest, because compaction soon replaces the small ones
           "files=($(du table-* 2>/dev/null | sort -rn | awk 'NR == 1 { print $2 }'))\n"
           (str "files=(" kind "-*)\n"))
         "written=()\n"
         "for i in ${!files[@]}; do\n"
         "  file=${files[(" choice " + i) % ${#files[@]}]}\n"
         "  written=($(od -An -v -tx8 -w4096 -N128K \"$file\" 2>/dev/null | awk '/[1-9a-f]/ { print NR - 1 }'))\n"
         "  [ ${#written[@]} = 0 ] || break\n"
         "done\n"
         "[ ${#written[@]} -gt 0 ] || { echo none; exit 0; }\n"
         "block=${written[" block " % ${#written[@]}]}\n"
         (case how
           :scramble (str write " oflag=direct 2>/dev/null || " write)
           :truncate "truncate -c -s $((block * 4096)) $file")
         " || { echo none; exit 0; }\n"
         "echo damaged $((block * 4096))")))

(def dropped-packets
  "How many packets the rules of partitions have dropped since they were made."
  "iptables -w -L INPUT -v -x -n | awk '$3 == \"DROP\" { n += $1 } END { print n + 0 }'")

(defn answer
  "What a script said: [:killed 17], [:none]."
  [output]
  (let [[word pid] (str/split (str/trim output) #"\s+")]
    (cond-> [(keyword word)] pid (conj (parse-long pid)))))
