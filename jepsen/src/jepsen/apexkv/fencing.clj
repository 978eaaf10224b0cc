(ns jepsen.apexkv.fencing
  "Judges a counter that clients increment under a lock, by a plain read and a write that carries their token. Pure.

  An increment that is ok has the value {:token t, :wrote n}. One that is :late? was written after its client had given the lock up.")

(defn verdict
  "No two holders wrote the same number, tokens grow with the numbers, no late write was applied, and the counter has every increment.
  A run without an applied increment fails. The result is :unknown if only one was applied, or if no write got FENCED."
  [ops]
  (let [adds      (filter #(= :add (:f %)) ops)
        applied   (sort-by (comp :wrote :value) (filter #(= :ok (:type %)) adds))
        unknown   (count (filter #(= :info (:type %)) adds))
        disorders (for [[a b] (partition 2 1 (map :value applied))
                        :when (not (and (< (:wrote a) (:wrote b)) (< (:token a) (:token b))))]
                    [a b])
        late      (filter :late? applied)
        fenced    (count (filter #(and (= :fail (:type %)) (re-find #"^FENCED:" (str (:error %)))) adds))
        final     (:value (last (filter #(and (:final? %) (= :ok (:type %))) ops)))
        complete? (and (some? final) (<= (count applied) final (+ (count applied) unknown)))]
    {:valid?       (cond
                     (not (and (seq applied) (empty? disorders) (empty? late) complete?)) false
                     (and (next applied) (pos? fenced))                                   true
                     :else                                                                :unknown)
     :applied      (count applied)
     :unknown      unknown
     :fenced       fenced
     :final        final
     :disorders    (take 8 disorders)
     :late-applied (take 8 (map :value late))}))
