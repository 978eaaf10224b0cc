(ns jepsen.apexkv.txn
  "Transactions of list-append. A list is one value, to which APPEND adds a space and a number. Pure but for the store."
  (:require [clojure.string :as str]
            [jepsen.apexkv.outcomes :as outcomes])
  (:import (io.apexkv.kernel.wire Placement)
           (java.nio ByteBuffer)))

(defprotocol Transactor
  (transact [transactor steps]
    "Carries out [[:get key] [:append key text] ...] as one. The answer has a text or nil for each step."))

(defn stored-key
  "The key of a list. Without --groups, a hash tag keeps all lists in one partition."
  [{:keys [groups]} k]
  (str (if groups "list-" "{list}-") k))

(defn- group-of [opts [_ k _]]
  (let [key (.getBytes ^String (stored-key opts k) "UTF-8")]
    (.groupOf (Placement/dealt (int (:groups opts))) (ByteBuffer/wrap key) 0 (alength key))))

(defn- cross-partition? [opts txn]
  (and (:groups opts) (< 1 (count (into #{} (map (partial group-of opts)) txn)))))

(defn- appends [txn]
  (filter #(= :append (first %)) txn))

(defn- kind
  "The path that a transaction takes in the cluster."
  [opts {txn :value}]
  (cond
    (not (cross-partition? opts txn)) :single-partition
    (seq (appends txn))               :cross-partition-writes
    :else                             :cross-partition-reads))

(defn cross-partition-verdict
  "Fails unless a committed transaction wrote to several partitions, and another one only read from several. Elle alone would pass if all
  of those were rejected."
  [opts ops]
  (let [committed (filter #(= :ok (:type %)) ops)
        commits   (count (filter #(cross-partition? opts (appends (:value %))) committed))
        reads     (count (filter #(= :cross-partition-reads (kind opts %)) committed))]
    {:valid? (and (pos? commits) (pos? reads)), :commits commits, :reads reads}))

(def ^:private min-commit-ratio 9/10)

(defn progress-verdict
  "Counts the attempted and the committed transactions of each kind. Without faults, it fails if too few of any kind commit, so that one
  kind cannot hide the failure of another. Final reads do not count, because they are repeated until they succeed."
  [{:keys [nemesis-faults etcd] :as opts} ops]
  (let [counts    (update-vals (group-by (partial kind opts) (remove :final? ops))
                               #(let [types (frequencies (map :type %))]
                                  {:attempted (:invoke types 0), :committed (:ok types 0)}))
        ;; With --etcd, the test's own client aborts a transaction on a conflict.
        required? (and (empty? nemesis-faults) (not etcd))
        starved   (into (sorted-set)
                        (for [[kind {:keys [attempted committed]}] counts
                              :when (and required? (< committed (* min-commit-ratio attempted)))]
                          kind))]
    (assoc counts :valid? (empty? starved), :starved starved)))

(defn key-of
  "The first key of an operation."
  [{[[_ k _]] :value}]
  k)

(defn reads-only
  "A transaction that reads in place of appending."
  [txn]
  (mapv (fn [[_ k _]] [:r k nil]) txn))

(defn steps
  "What the store is asked for [[:r k nil] [:append k v] ...]."
  [opts txn]
  (mapv (fn [[f k v]] (if (= :r f) [:get (stored-key opts k)] [:append (stored-key opts k) (str " " v)])) txn))

(defn applied
  "For a store that can't append: [answer writes] of steps, given the texts of their keys. `writes` has the new texts by key."
  [texts steps]
  (reduce (fn [[answer writes] [f k more]]
            (let [text (get writes k (texts k))]
              (if (= :get f)
                [(conj answer text) writes]
                [(conj answer nil) (assoc writes k (str text more))])))
          [[] {}]
          steps))

(defn- list-text? [text]
  (or (nil? text) (re-matches #"( [0-9]{1,18})++" text)))

(defn- answered
  "The outcome whose answer is the transaction with what was read in place of nil."
  [txn [kind texts :as outcome]]
  (cond
    (not= :ok kind)           outcome
    (not-every? list-text? texts)  [:corrupt (first (remove list-text? texts))]
    :else                     [:ok (mapv (fn [[f k :as mop] text]
                                           (if (= :r f) [f k (when text (mapv parse-long (str/split (subs text 1) #" ")))] mop))
                                         txn texts)]))

(defn txn-op
  "A transaction and its completion, which is :info if its outcome is unknown, even if it only read."
  [transactor opts {:keys [value] :as op}]
  (outcomes/completion op (answered value (transact transactor (steps opts value))) identity))
