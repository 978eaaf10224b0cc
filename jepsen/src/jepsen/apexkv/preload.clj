(ns jepsen.apexkv.preload
  "Keys that are written before the fault `corruption` starts, and verified after it. They give every node SSTables and snapshots, even if
  the workload's few keys fit in the memtable. Needs no Jepsen."
  (:require [clojure.string :as str]
            [jepsen.apexkv.store :as store]))

(def ^:private entries
  "Each value exceeds the memtable size of --cold. No workload uses these keys."
  (for [i (range 48)]
    [(str "preload-" i) (str/join (repeat 512 (format "%04d" i)))]))

(defn- mismatches
  "The keys for which (call key value) does not return [:ok (expected value)]. Retries errors until the timeout."
  [timeout-ms call expected]
  (let [deadline (+ (System/nanoTime) (* timeout-ms 1000000))
        retried  (fn [k v]
                   (let [outcome (call k v)]
                     (if (and (#{:failed :unknown} (first outcome)) (< (System/nanoTime) deadline))
                       (do (Thread/sleep 100) (recur k v))
                       outcome)))]
    (vec (for [[k v] entries :when (not= [:ok (expected v)] (retried k v))] k))))

(defn write!
  "Writes all keys, or throws."
  [store timeout-ms]
  (when-let [unwritten (seq (mismatches timeout-ms (partial store/put-value store) (constantly true)))]
    (throw (ex-info "The cluster did not accept the preloaded keys; see the nodes' logs." {:keys unwritten}))))

(defn verify
  "Reads all keys. Returns how many are :intact, and the :lost ones: absent, altered or unreadable."
  [store timeout-ms]
  (let [lost (mismatches timeout-ms (fn [k _] (store/get-value store k)) identity)]
    {:intact (- (count entries) (count lost)), :lost lost}))
