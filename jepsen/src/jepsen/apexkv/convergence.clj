(ns jepsen.apexkv.convergence
  "Judges a sloppy keyspace that was cut in two and healed. Pure.

  A :put, :delete or :read has a :key. No two puts have the same :value, and a deletion has nil. A write that has ended has the :node that
  was asked. All that are ok have a :stamp, [time origin].

  The end of a run has two :rounds, :healed and :forgotten. Each is a :survey, and then a read of every key. A survey's value has the
  servers of each partition as :copies, and by server its :holdings: {:hints, :tombstones, :digests by partition}.")

(def longest-gap-seconds
  "For so long a side may acknowledge nothing. Stand-ins are asked only after two election timeouts."
  5)

(def ^:private least-share "Of a side's writes after these first seconds, so many must be acknowledged." 0.99)

(defn- seconds [nanos] (/ (Math/round (/ nanos 1e7)) 100.0))

(defn- ok? [op] (= :ok (:type op)))

;; Both sides accept writes

(defn- side
  "What became of the writes that one side's nodes ended between two times."
  [nodes writes from to]
  (let [own   (filter #(and (nodes (:node %)) (<= from (:time %) to)) writes)
        types (frequencies (map :type own))
        times (concat [from] (map :time (filter ok? own)) [to])
        late  (filter #(< longest-gap-seconds (seconds (- (:time %) from))) own)]
    {:nodes               (vec (sort nodes))
     :acknowledged        (:ok types 0)
     :sloppy              (count (filter :sloppy? own))
     :failed              (:fail types 0)
     :unknown             (:info types 0)
     :late-share          (/ (count (filter ok? late)) (double (max 1 (count late))))
     :longest-gap-seconds (seconds (reduce max (map - (rest times) times)))}))

(defn- accepts?
  "If nodes are also killed or paused, a side may have too few for a while."
  [only-cut? side]
  (and (pos? (:acknowledged side))
       (or (not only-cut?)
           (and (<= (:longest-gap-seconds side) longest-gap-seconds) (<= least-share (:late-share side))))))

;; All copies are equal

(defn remains
  "What a survey shows that must be gone in a round; empty if nothing."
  [round {:keys [copies holdings]}]
  (let [total #(reduce + (keep % (vals holdings)))]
    (into {}
          (filter (comp pos? val))
          {:unplaced             (if (empty? copies) 1 0)
           :silent-servers       (count (filter nil? (vals holdings)))
           :hints                (total :hints)
           :tombstones           (if (= :forgotten round) (total :tombstones) 0)
           :differing-partitions (count (for [[partition servers] (map-indexed vector copies)
                                              :when (apply not= (map #(get-in holdings [% :digests partition]) servers))]
                                          partition))})))

;; Each key has its newest write

(defn- newer? [op other] (pos? (compare (:stamp op) (:stamp other))))

(defn- newest-by-key [ops]
  (reduce (fn [newest op] (update newest (:key op) #(if (newer? op %) op %))) {} ops))

(defn- misread
  "What is wrong with a read; nil if it found the newest write that is known, or a newer one of unknown outcome."
  [newest unknown {:keys [key value] :as read}]
  (let [known (newest key)]
    (when-not (or (= value (:value known))
                  (and (unknown [key value]) (newer? read known)))
      {:harm     (if (and known (nil? (:value known))) :returned :lost)
       :key      key
       :read     (select-keys read [:value :stamp])
       :expected (select-keys known [:value :stamp])})))

(defn- round
  "The verdict on one round. `known` are operations whose stamps the keys have reached before it."
  [round ops writes known healed-nanos]
  (let [own     (filter #(and (= round (:round %)) (ok? %)) ops)
        survey  (last (filter #(= :survey (:f %)) own))
        left    (if survey (remains round (:value survey)) {:no-survey 1})
        reads   (filter #(= :read (:f %)) own)
        unknown (set (for [op writes :when (= :info (:type op))] [(:key op) (:value op)]))
        wrong   (group-by :harm (keep (partial misread (newest-by-key known) unknown) reads))
        unread  (reduce disj (set (map :key writes)) (map :key reads))]
    {:valid?             (and (empty? left) (empty? wrong) (empty? unread))
     :remains            left
     :seconds-after-heal (when (empty? left) (seconds (- (:time survey) healed-nanos)))
     :present            (count (filter :value reads))
     :absent             (count (remove :value reads))
     :unread             (count unread)
     :lost               (count (:lost wrong))
     :returned           (count (:returned wrong))
     :examples           (vec (mapcat #(take 4 %) (vals wrong)))}))

(defn- deleted-across
  "How many keys had a value before the cut, and then only one write: a deletion during it. The other side has not heard of that."
  [writes from]
  (count (for [[_ ops] (group-by :key writes)
               :let    [[before during] (split-with #(< (:time %) from) ops)]
               :when   (and (some ok? before) (every? :value before) (= [[:delete :ok]] (map (juxt :f :type) during)))]
           ops)))

(defn verdict
  "Of a whole history. `only-cut?` says that there was no other fault."
  [only-cut? history]
  (let [cut    (second (filter #(= :start-partition (:f %)) history))
        heal   (first (filter #(= :stop-partition (:f %)) history))
        ops    (filterv #(not= :invoke (:type %)) history)
        writes (filterv #(#{:put :delete} (:f %)) ops)]
    (if-not (and cut heal (seq writes))
      {:valid? false, :error "there was no cut, or no write"}
      (let [from      (:time cut)
            sides     (mapv #(side % writes from (:time (peek writes))) (set (vals (second (:value cut)))))
            across    (deleted-across writes from)
            acked     (filter ok? writes)
            healed    (round :healed ops writes acked (:time heal))
            seen      (filter #(and (= [:read :healed] [(:f %) (:round %)]) (ok? %)) ops)
            forgotten (round :forgotten ops writes (concat acked seen) (:time heal))]
        {:valid?              (and (every? (partial accepts? only-cut?) sides) (pos? across) (:valid? healed) (:valid? forgotten))
         :cut-seconds         (seconds (- (:time heal) from))
         :sides               sides
         :deleted-on-one-side across
         :healed              healed
         :forgotten           forgotten}))))
