(ns jepsen.apexkv.absence
  "The fault `absence`: a stopped node returns after the others have forgotten the log entries that it needs. Needs no Jepsen.

  The nemesis is one thread, and other faults may leave no majority. So another thread writes the filler values, and the node stays away
  until enough of them are acknowledged. Meanwhile the other faults begin and end as usual.

  `state` is an atom with the current absence, or nil. `cluster` is a map of functions: (kill! node) and (start! node) answer like
  jepsen.apexkv.scripts, and (put! key text) like jepsen.apexkv.outcomes."
  (:require [clojure.string :as str]
            [jepsen.apexkv.hosts :as hosts]))

(def filler-key "No workload uses this key." "filler")

(def ^:private filler (str/join (repeat (* 128 1024) "x")))

(def enough-bytes
  "More than a log can hold, which is its budget and three segments."
  (* (+ hosts/log-budget-mib (* 4 hosts/segment-mib)) 1024 1024))

(def ^:private retry-ms 100)

(defn- fill!
  "Writes until enough bytes are acknowledged (true), or until the promise `ended` is delivered (false)."
  [put! ended]
  (loop [written 0]
    (cond
      (<= enough-bytes written)                true
      (realized? ended)                        false
      (= :ok (first (put! filler-key filler))) (recur (+ written (count filler)))
      :else                                    (do (deref ended retry-ms nil)
                                                   (recur written)))))

(defn away?
  "Whether a node must stay down. The end of another fault must not start it."
  [state node]
  (= node (:node @state)))

(defn end!
  "Ends the current absence, if there is one, and its writes. Starts no node."
  [state]
  (some-> (:ended @state) (deliver true))
  (reset! state nil))

(defn leave!
  "Kills the node that is the operation's value, and begins to write. Does nothing if a node is still away. Returns the completion."
  [state {:keys [kill! put!]} {node :value, :as op}]
  (if-let [absent (:node @state)]
    (assoc op :value {absent [:away]})
    (let [answer (kill! node)
          ended  (promise)]
      (reset! state {:node node, :ended ended, :filled (future (fill! put! ended))})
      (assoc op :value {node answer}))))

(defn return!
  "Starts the absent node if enough is written. An operation with :within-ms waits at most that long for the writes, and then starts the
  node in any case. Returns the completion; its :log-gone? says whether enough was written."
  [state {:keys [start!]} {:keys [within-ms] :as op}]
  (let [{:keys [node filled]} @state]
    (cond
      (nil? node)                       (assoc op :value {})
      (or within-ms (realized? filled)) (let [log-gone? (deref filled (or within-ms 0) false)]
                                          (end! state)
                                          (assoc op :value {node (start! node)}, :log-gone? log-gone?))
      :else                             (assoc op :value {node [:away]}))))
