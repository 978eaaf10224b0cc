(ns jepsen.apexkv.db
  "ApexKV on nodes: installs the release archive, formats, starts, kills, pauses, wipes, collects logs."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.tools.logging :refer [info]]
            [jepsen [control :as c]
                    [db :as db]
                    [store :as store]
                    [util :as util]]
            [jepsen.apexkv [absence :as absence]
                           [apex-store :as apex-store]
                           [client :as client]
                           [hosts :as hosts]
                           [membership :as membership]
                           [options :as options]
                           [scripts :as scripts]]
            [jepsen.control.util :as cu])
  (:import (java.io File)))

(def cluster-id "5eed")

(def ^:private cluster-key "No secret: without a key, nodes on a network do not gossip." (str/join (repeat 16 cluster-id)))

(defn- script!
  "Runs a script on the current node, as root: what it said in its last line."
  [script]
  (scripts/answer (last (str/split-lines (c/su (c/exec :bash :-c script))))))

(defn- note-time!
  "Writes down what this machine's clock says, for jepsen.apexkv.evidence: nodes' clocks may be false by then."
  [test node file]
  (spit (store/path! test node file) (System/currentTimeMillis)))

(defn- install!
  "Unpacks the archive; a file of this machine is uploaded."
  [{:keys [archive]}]
  (if (options/url? archive)
    (cu/install-archive! archive hosts/app)
    (let [remote (str "/tmp/" (.getName (io/file archive)))]
      (c/upload archive remote)
      (cu/install-archive! (str "file://" remote) hosts/app)
      (c/exec :rm :-f remote))))

(defn- upload-classes!
  "A folder of class files, which goes in front of the release's."
  [dir]
  (let [root (.toPath (io/file dir))]
    (doseq [^File file (file-seq (io/file dir)) :when (.isFile file)
            :let [remote (str hosts/classes "/" (.relativize root (.toPath file)))]]
      (c/exec :mkdir :-p (.getParent (io/file remote)))
      (c/upload (.getPath file) remote))))

(defn- install-clocks!
  "Compiles, with the node's own compiler, what the clock faults need."
  []
  (let [source (str hosts/directory "/skew.c")]
    (c/upload-resource! "jepsen/apexkv/skew.c" source)
    (c/exec :gcc "-std=c23" :-O2 :-shared :-fPIC :-o hosts/skew-library source :-ldl)
    (c/exec :gcc "-std=c23" :-O2 :-DTOOL :-o hosts/skew-tool source)
    (c/exec :rm :-f hosts/skew-file)))

(defn apex!
  "Runs a command of the release on the current node, and returns what it printed. Throws if it fails."
  [{:keys [node-java-home]} arguments]
  (c/su (c/exec (c/env (when node-java-home {:JAVA_HOME node-java-home})) (str hosts/app "/bin/apex") arguments)))

(defn wipe!
  "Kills the current node and deletes its data directory. Answers like a kill."
  []
  (let [answer (script! scripts/kill)]
    (c/su (c/exec :rm :-rf hosts/data))
    answer))

(defn damage!
  "Damages a file of the current node: [:damaged offset] or [:none]."
  [harm]
  (script! (scripts/damage harm)))

(defn scrub!
  "Lets the current node check and repair its files. Throws if it is not whole within ten seconds."
  [{:keys [node-java-home nodes] :as test} node]
  (c/su (c/exec (c/env (when node-java-home {:JAVA_HOME node-java-home})) :timeout 10 (str hosts/app "/bin/apex")
                :scrub (hosts/node-id nodes node) :--wait :--servers (str (client/address test node) ":" hosts/port))))

(defn start-node!
  "[:started pid] or [:running pid]"
  [{:keys [nodes classes-first node-java-home nemesis-faults election-timeout cold] :as test} node joined?]
  (script! (scripts/start (hosts/node-environment {:java-home      node-java-home
                                                   :classes-first? (some? classes-first)
                                                   :clock?         (contains? nemesis-faults :clock)})
                          (hosts/node-arguments {:id               (hosts/node-id nodes node)
                                                 :addresses        (map (partial client/address test) nodes)
                                                 :joined?          joined?
                                                 :cold?            (or cold (contains? nemesis-faults :corruption))
                                                 :election-timeout election-timeout}))))

(defn- start-endpoint! [{:keys [nodes classes-first node-java-home] :as test} node]
  (let [address     (client/address test node)
        environment (hosts/node-environment {:java-home node-java-home, :classes-first? (some? classes-first)})]
    (script! (scripts/start-endpoint (dissoc environment "APEX_JAVA_OPTS")
                                     (hosts/endpoint-arguments address (map (partial client/address test) nodes))
                                     address))))

(defn describe
  "What a node says of itself; nil if it says nothing."
  [test node]
  (apex-store/describe (str (client/address test node) ":" hosts/port) 700))

;; `absent` is the state of jepsen.apexkv.absence, and `members` that of jepsen.apexkv.membership.
(defrecord ApexDb [absent members]
  db/DB
  (setup! [_ test node]
    (note-time! test node hosts/begin-file)
    (c/su
      (info "installing" (:archive test))
      (c/exec :mkdir :-p hosts/directory)
      (install! test)
      (c/exec :echo cluster-key :> hosts/key-file)
      (c/exec :chmod "600" hosts/key-file)
      (when-let [dir (:classes-first test)] (upload-classes! dir))
      (when (contains? (:nemesis-faults test) :clock) (install-clocks!))
      (apex! test [:format :--cluster cluster-id :--id (hosts/node-id (:nodes test) node)
                   :--groups (or (:groups test) (hosts/groups (:nemesis-faults test))) hosts/data])
      (start-node! test node false)
      (util/await-fn #(when-not (:follows? (describe test node))
                        (throw (ex-info (str "node " node " knows no leader yet") {})))
                     {:log-message "waiting for a leader", :retry-interval 200, :log-interval 10000, :timeout 120000})
      (when (:etcd test) (start-endpoint! test node))))

  (teardown! [_ _ _]
    (script! scripts/kill-endpoint)
    (script! scripts/kill)
    ;; What is in the directory, not the directory: on a local host it is a mount.
    (c/su (c/exec :mkdir :-p hosts/directory)
          (c/exec :find hosts/directory :-mindepth 1 :-delete)))

  db/Kill
  (start! [_ test node]
    (if (or (absence/away? absent node) (membership/away? members node))
      [:away]
      (start-node! test node (membership/joined? members node))))
  (kill! [_ _ _] (script! scripts/kill))

  db/Pause
  (pause! [_ _ _] (script! scripts/pause))
  (resume! [_ _ _] (script! scripts/resume))

  db/Primary
  (setup-primary! [_ _ _])
  (primaries [_ test]
    (->> (:nodes test)
         (util/real-pmap (fn [node] (when (:leads? (describe test node)) node)))
         (remove nil?)))

  db/LogFiles
  (log-files [_ test node]
    (note-time! test node hosts/end-file)
    (cond-> {hosts/log "node.log"}
      (:etcd test) (assoc hosts/etcd-log "etcd.log"))))
