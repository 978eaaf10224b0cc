(ns jepsen.apexkv.corruption
  "The fault `corruption`: a file of a node is damaged, whether the node runs or not. Needs no Jepsen.

  One node is damaged at a time, so an intact majority has all data and every damage must heal. The next one follows when a scrub of that
  node has ended with nothing left to repair. Other faults can delay that, so the scrub is tried again and again.

  `state` is an atom with the :damaged node, if any, and the :hits by kind of file. `cluster` is a map of functions: (damage! node harm) answers like
  jepsen.apexkv.scripts, and (scrub! node) says whether the node is whole.")

(def kinds "The kinds of files that are corrupted, by the prefix of their names." ["table" "snapshot" "wal" "superblock"])

(defn harm
  "A harm for jepsen.apexkv.scripts/damage, without its :kind."
  []
  {:how    (rand-nth [:scramble :scramble :truncate])
   :choice (rand-int 1000)
   :block  (rand-int 1000)})

(defn corrupt!
  "Damages the node of the operation's value, [node harm]. Does nothing while one is damaged. Returns the completion.
  It picks the least often hit kind of file that the node has, so that a short test covers all kinds."
  [state {:keys [damage!]} {[node harm] :value, :as op}]
  (if-let [damaged (:damaged @state)]
    (assoc op :value {damaged [:not-healed]})
    (or (some (fn [kind]
                (let [harm   (assoc harm :kind kind)
                      answer (damage! node harm)]
                  (when (= :damaged (first answer))
                    (swap! state #(-> % (assoc :damaged node) (update-in [:hits kind] (fnil inc 0))))
                    (assoc op :value {node answer}, :harm harm))))
              (sort-by #(get-in @state [:hits %] 0) kinds))
        (assoc op :value {node [:none]}))))

(defn scrub!
  "Scrubs the damaged node, if there is one. Returns the completion."
  [state {:keys [scrub!]} op]
  (let [node (:damaged @state)]
    (cond
      (nil? node)   (assoc op :value {})
      (scrub! node) (do (swap! state dissoc :damaged)
                        (assoc op :value {node [:healed]}))
      :else         (assoc op :value {node [:not-healed]}))))
