(ns jepsen.apexkv.workload.watch
  "Some clients write numbers under a prefix, and the others watch it. jepsen.apexkv.changes judges."
  (:require [jepsen.generator :as gen]
            [jepsen.apexkv [apex-store :as apex-store]
                           [changes :as changes]
                           [checker :as apex-checker]
                           [client :as client]
                           [etcd-store :as etcd-store]
                           [options :as options]
                           [outcomes :as outcomes]
                           [store :as store]]
            [jepsen.apexkv.workload.finals :as finals])
  (:import (io.apexkv.client ApexClient HistoryGoneException Watch)
           (io.apexkv.client.core Transaction WatchEvent WatchRequest)
           (java.time Duration)))

(def ^:private ^String prefix "{watched}-")

(defn- write [^ApexClient client keys n]
  (let [put (.put (Transaction.) (str prefix (mod n keys)) (str n))]
    (apex-store/outcome [(.version (.get (.transact client put) 0)) n])))

(defn- write-etcd [store keys n]
  (let [[kind revision :as outcome] (etcd-store/put-text store (str prefix (mod n keys)) (str n))]
    (if (= :ok kind) [:ok [revision n]] outcome)))

(defn- drain
  "The changes that have come, and whether the history is gone behind them."
  [^Watch watch]
  (loop [changes []]
    (let [event (try (.orElse (.next watch (Duration/ofMillis 20)) nil)
                     (catch HistoryGoneException _ ::gone))]
      (if (instance? WatchEvent event)
        (let [changes (conj changes [(.version ^WatchEvent event) (parse-long (.text ^WatchEvent event))])]
          (if (< (count changes) 200) (recur changes) [changes false]))
        [changes (= ::gone event)]))))

(defn- poll
  "Reads the watch of a client, which begins with its first poll. `watches` has [id watch] by client."
  [^ApexClient client watches]
  (apex-store/outcome
    (let [[id watch]      (or (@watches client) [(random-uuid) (.watch client (WatchRequest/prefix prefix))])
          [changes gone?] (drain watch)]
      (swap! watches assoc client (when-not gone? [id watch]))
      {:watch id, :changes changes})))

(defn workload [{:keys [etcd keys] :as opts}]
  (let [number  (atom -1)
        watches (atom {})
        run     (fn [store _ op]
                  (outcomes/completion op
                                       (case (:f op)
                                         :write (if etcd (write-etcd store keys (:value op)) (write (:client store) keys (:value op)))
                                         :poll  (if etcd (etcd-store/poll store prefix) (poll (:client store) watches))
                                         :read  (store/get-value store (str prefix 0)))
                                       identity))]
    {:client          (client/client run)
     :generator       (gen/reserve (max 1 (options/readers opts))
                                   (fn [_ _] {:type :invoke, :f :poll})
                                   (fn [_ _] {:type :invoke, :f :write, :value (swap! number inc)}))
     :final-generator (finals/generator (constantly {:f :read}) (constantly [0]))
     :key-of          (constantly 0)
     :checker         (apex-checker/of-clients changes/verdict)}))
