(ns jepsen.apexkv.batches
  "A register that is spread over many keys: a write gives all of them one value. Pure."
  (:require [jepsen.apexkv.store :as store]))

(def size "Keys of one register. On four partitions, each gets several slices of a transaction." 400)

(defn names [prefix] (mapv #(str prefix %) (range size)))

(defn value
  "The outcome of a read, given one whose answer is the texts of the keys that exist. A mix is a state that never was."
  [[kind texts :as outcome]]
  (cond (not= :ok kind)                               outcome
        (empty? texts)                                [:ok nil]
        (and (= size (count texts)) (apply = texts))  (store/decoded [:ok (first texts)])
        :else                                         [:corrupt (pr-str (frequencies texts))]))

(defn without-cas
  "An operation on independent keys, with a write in place of a compare-and-set."
  [tuple {:keys [f value] :as op}]
  (if (= :cas f)
    (assoc op :f :write, :value (tuple (first value) (second (second value))))
    op))
