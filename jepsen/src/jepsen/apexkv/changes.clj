(ns jepsen.apexkv.changes
  "Judges what watches were told. Pure.

  A change is [version value], and no two writes have the same value. A write that is ok has its change as value. A poll has
  {:watch id, :changes [...]}; a watch that was told that its history is gone is followed by one with another id.")

(defn- completed [ops f type]
  (filter #(and (= f (:f %)) (= type (:type %))) ops))

(defn verdict
  "From its first change to its last, each watch has exactly the changes that any client knows of: all, in order, once. And each change
  is of a write that did not fail."
  [ops]
  (let [watches  (update-vals (group-by :watch (map :value (completed ops :poll :ok))) #(vec (mapcat :changes %)))
        known    (into (sorted-set) cat (cons (map :value (completed ops :write :ok)) (vals watches)))
        possible (reduce disj (set (map :value (completed ops :write :invoke))) (map :value (completed ops :write :fail)))
        wrong    (for [[watch seen] watches
                       :when (seq seen)
                       :let  [owed (vec (subseq known >= (first seen) <= (peek seen)))]
                       :when (not= owed seen)]
                   {:watch watch, :missed (take 8 (remove (set seen) owed)), :owed (count owed), :seen (count seen)})
        strange  (remove (comp possible second) known)
        twice    (for [part [first second], [_ same] (group-by part known) :when (next same)] same)
        told     (reduce + (map count (vals watches)))]
    {:valid?  (and (pos? told) (empty? wrong) (empty? strange) (empty? twice))
     :watches (count watches)
     :changes (count known)
     :told    told
     :wrong   (take 8 wrong)
     :strange (take 8 strange)
     :twice   (take 8 twice)}))
