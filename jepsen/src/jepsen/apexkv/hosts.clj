(ns jepsen.apexkv.hosts
  "Addresses of nodes, and the words of command lines that nodes are started with. Pure.

  What is said here of local hosts is what local/hosts.sh says."
  (:require [clojure.string :as str]))

(def network "The network of the hosts that local/up makes." "10.173.11")
(def state "Where they have their disks." "/var/lib/apexkv-jepsen")

(def port "Of every node, for clients and for the other nodes." 7001)
(def etcd-port "Of every node's etcd endpoint." 2379)
(def directory "Of ApexKV on every node." "/opt/apexkv")
(def app        "The release, unpacked."           (str directory "/app"))
(def data       "The node's data directory."       (str directory "/data"))
(def log        "What the node logs, in all its lives." (str directory "/node.log"))
(def pid-file   "The node's process."              (str directory "/node.pid"))
(def etcd-log   "What the etcd endpoint logs."     (str directory "/etcd.log"))
(def etcd-pid-file "Its process."                  (str directory "/etcd.pid"))
(def key-file   "The key of the cluster's gossip." (str directory "/cluster-key"))
(def classes    "Classes in front of the release's." (str directory "/classes-first"))
(def skew-file  "How wrong the process's clocks are." (str directory "/clock"))
(def skew-tool  "The program that says so."        (str directory "/skew"))
(def skew-library "What makes them wrong."         (str directory "/skew.so"))

(def begin-file "Beside a node's fetched log: when its set-up began, in ms." "began-ms")
(def end-file   "And when its log was fetched." "fetched-ms")

(defn local-address
  "The address of a host n1, n2, ... made by local/up; nil if it made no such host."
  [node]
  (when-let [[_ number] (re-matches #"n([1-5])" node)]
    (str network "." number)))

(defn local-command
  "Command line that runs a shell command in a local host whose first process is known."
  [pid command]
  ["nsenter" "--target" (str pid) "--all" "--"
   "env" (str "PATH=" state "/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin") "LC_ALL=C.UTF-8"
   "bash" "-c" command])

(defn node-id
  "The number of a node in its cluster: its place among the nodes, from 1."
  [nodes node]
  (inc (.indexOf ^java.util.List (vec nodes) node)))

(defn peers
  "--peers for the nodes with these addresses, in order."
  [addresses]
  (str/join "," (map-indexed (fn [i address] (str address ":" port ":" (inc i))) addresses)))

(defn seeds
  "The seeds of the client of one node: that node first, for clients that ask in order."
  [address addresses]
  (str/join "," (map #(str % ":" port) (cons address (remove #{address} addresses)))))

(def segment-mib    "The size of one file of a node's log." 3)
(def log-budget-mib "The size at which a node's log is full." 12)

(defn node-arguments
  "Arguments of `apex node`. Logs are small, so that jepsen.apexkv.absence can overwrite them in seconds. A server that joined has its id
  and its peers in its data directory."
  [{:keys [id addresses joined? election-timeout cold?]}]
  (concat ["node" "--allow-plain-text" "--port" port "--bind" "0.0.0.0" "--data-dir" data "--cluster-key" key-file]
          (when-not joined? ["--id" id "--peers" (peers addresses)])
          (when cold? ["--spill-at" "1k"])
          ["--memory" "256m" "--segment-bytes" (str segment-mib "m") "--log-budget" (str log-budget-mib "m")
           "--tail-bytes" "16m" "--election-timeout" election-timeout]))

(defn endpoint-arguments
  "Arguments of `apex etcd` on the node with this address."
  [address addresses]
  ["etcd" "--allow-plain-text" "--bind" address "--port" etcd-port "--servers" (seeds address addresses)])

(def copies "Of each partition, if servers change. There must be more nodes, or none could leave." 3)

(defn groups
  "How many groups share the keys. If servers change, there are so many that each server has a replica to hand over."
  [faults]
  (if (:membership faults) 4 1))

(defn change-arguments
  "Arguments of `apex` for a step of jepsen.apexkv.membership, on the node with this address."
  [step id address addresses]
  (let [others (str/join "," (for [other addresses :when (not= address other)] (str other ":" port)))]
    (case step
      :copies  ["server" "policy" "--copies" copies "--servers" others]
      :leave   ["server" "leave" id "--no-wait" "--servers" others]
      :replace ["server" "replace" id "--no-wait" "--servers" others]
      :join    ["format" "--join" others "--address" (str address ":" port) data])))

(defn joined-id
  "The id that `apex format --join` has printed."
  [output]
  (some-> (re-find #" for node (\d+) " output) second parse-long))

(defn node-environment
  "Environment of a node's process. The library that skews clocks is loaded always; it does nothing until it is told to."
  [{:keys [java-home classes-first? clock?]}]
  (cond-> {"APEX_JAVA_OPTS" "-Xms128m -Xmx128m"}
    java-home      (assoc "JAVA_HOME" java-home)
    classes-first? (assoc "APEX_CLASSES_FIRST" classes)
    clock?         (assoc "LD_PRELOAD" skew-library, "APEXKV_SKEW_FILE" skew-file)))
