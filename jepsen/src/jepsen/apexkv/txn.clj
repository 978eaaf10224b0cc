(ns jepsen.apexkv.txn
  "Transactions of list-append. A list is one value, to which APPEND adds a space and a number. Pure but for the store."
  (:require [clojure.string :as str]
            [jepsen.apexkv.outcomes :as outcomes]))

(defprotocol Transactor
  (transact [transactor steps]
    "Carries out [[:get key] [:append key text] ...] as one. The answer has a text or nil for each step."))

(defn stored-key
  "The key of a list. The part in braces keeps all lists in one group."
  [k]
  (str "{list}-" k))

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
  [txn]
  (mapv (fn [[f k v]] (if (= :r f) [:get (stored-key k)] [:append (stored-key k) (str " " v)])) txn))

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
  [transactor {:keys [value] :as op}]
  (outcomes/completion op (answered value (transact transactor (steps value))) identity))
