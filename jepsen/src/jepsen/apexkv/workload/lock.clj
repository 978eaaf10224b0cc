(ns jepsen.apexkv.workload.lock
  "A counter that only a lock protects: clients read it, and write the next number with their fencing token. Some give the lock up before
  they write, like a process that stood still for too long. jepsen.apexkv.fencing judges."
  (:require [jepsen.apexkv [apex-store :as apex-store]
                           [checker :as apex-checker]
                           [client :as client]
                           [fencing :as fencing]
                           [outcomes :as outcomes]
                           [store :as store]]
            [jepsen.apexkv.workload.finals :as finals])
  (:import (io.apexkv.client ApexClient Lock)
           (java.time Duration)))

(def ^:private ^String lock-key "{locked}-lock")
(def ^:private ^String counter-key "{locked}-counter")

(defn- increment
  "The outcome of an increment by the holder of a lock."
  [store ^Lock lock late?]
  (let [[kind old :as read] (store/get-value store counter-key)
        wrote               (when (= :ok kind) (inc (or old 0)))]
    (Thread/sleep (long (rand-int 10)))
    (cond
      (nil? wrote) (if (= :corrupt kind) read [:failed old])
      ;; Not by `close`, which does not tell whether it has worked.
      (and late? (not= :ok (first (apex-store/unlock (:client store) lock)))) [:failed "UNLOCK: the lock may still be held"]
      :else        (apex-store/outcome (do (.put (.fenced lock) counter-key ^String (store/encode wrote))
                                           {:token (.token lock), :wrote wrote})))))

(defn- add [store late?]
  (let [^ApexClient client (:client store)
        [kind lock]        (apex-store/outcome (.orElse (.tryLock client lock-key (Duration/ofSeconds 2) (Duration/ofSeconds 3)) nil))]
    (cond
      (not= :ok kind) [:failed lock]
      (nil? lock)     [:failed "CONTENTION: others held the lock"]
      :else           (with-open [^Lock lock lock] (increment store lock late?)))))

(defn- run [store _ op]
  (if (= :read (:f op))
    (outcomes/completion op (store/get-value store counter-key) #(or % 0))
    (outcomes/completion op (add store (:late? op)) identity)))

(defn workload [_]
  {:client          (client/client run)
   :generator       (fn [_ _] {:type :invoke, :f :add, :late? (zero? (rand-int 8))})
   :final-generator (finals/generator (constantly {:f :read}) (constantly [0]))
   :key-of          (constantly 0)
   :checker         (apex-checker/of-clients fencing/verdict)})
