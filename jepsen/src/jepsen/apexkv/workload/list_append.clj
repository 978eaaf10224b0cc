(ns jepsen.apexkv.workload.list-append
  "Transactions of up to four appends to lists and reads of them. Elle says whether there is an order of all of them, in real time, that
  explains what was read."
  (:require [jepsen [checker :as checker]
                    [generator :as gen]]
            [jepsen.apexkv [checker :as apex-checker]
                           [client :as client]
                           [options :as options]
                           [txn :as txn]]
            [jepsen.apexkv.workload.finals :as finals]
            [jepsen.tests.cycle.append :as append]))

(defn- suited
  "An operation that only reads if its client does."
  [opts op]
  (if (options/reader? opts op) (update op :value txn/reads-only) op))

(defn- with-progress-checks [elle opts]
  (checker/compose (cond-> {:elle     elle
                            :progress (apex-checker/of-clients (partial txn/progress-verdict opts))}
                     (:groups opts) (assoc :cross-partition (apex-checker/of-clients (partial txn/cross-partition-verdict opts))))))

(defn workload [{:keys [keys per-key-limit] :as opts}]
  (let [test (append/test {:key-count          keys
                           :max-txn-length     4
                           :max-writes-per-key per-key-limit
                           :consistency-models [:strict-serializable]})
        [touched run] (finals/touched txn/key-of txn/txn-op)]
    (-> test
        ;; gen/map inspects the arities of its function, so that must not be a partial.
        (update :generator (partial gen/map #(suited opts %)))
        (update :checker with-progress-checks opts)
        (assoc :client          (client/client run)
               :final-generator (finals/generator (fn [k] {:f :txn, :value [[:r k nil]]}) #(deref touched))
               :key-of          txn/key-of))))
