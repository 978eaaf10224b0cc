(ns jepsen.apexkv.corruption
  "The fault `corruption`: a file of a node is damaged, whether the node runs or not. Needs no Jepsen.

  One node is damaged at a time, so an intact majority has all data and every damage must heal. The next one follows when a scrub of that
  node has ended with nothing left to repair. Other faults can delay that, so the scrub is tried again and again.

  `state` is an atom with the damaged node, or nil. `cluster` is a map of functions: (damage! node harm) answers like
  jepsen.apexkv.scripts, and (scrub! node) says whether the node is whole.")

(defn harm
  "A harm for jepsen.apexkv.scripts/damage. It is near the file's start, which has most often been written."
  []
  {:how    (rand-nth [:scramble :scramble :truncate])
   :kind   (rand-nth ["wal" "wal" "snapshot" "superblock"])
   :choice (rand-int 1000)
   :block  (rand-int 32)})

(defn corrupt!
  "Damages the node of the operation's value, [node harm]. Does nothing while one is damaged. Returns the completion."
  [state {:keys [damage!]} {[node harm] :value, :as op}]
  (if-let [damaged @state]
    (assoc op :value {damaged [:not-healed]})
    (let [answer (damage! node harm)]
      (when (= :damaged (first answer)) (reset! state node))
      (assoc op :value {node answer}, :harm harm))))

(defn scrub!
  "Scrubs the damaged node, if there is one. Returns the completion."
  [state {:keys [scrub!]} op]
  (let [node @state]
    (cond
      (nil? node)   (assoc op :value {})
      (scrub! node) (do (reset! state nil)
                        (assoc op :value {node [:healed]}))
      :else         (assoc op :value {node [:not-healed]}))))
