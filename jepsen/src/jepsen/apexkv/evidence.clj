(ns jepsen.apexkv.evidence
  "Did the faults of a run take effect? Pure: from the nemesis's operations and the lines that the nodes logged.

  A nemesis that does nothing makes every system look good. So a run with faults passes only if every kind that was asked for was seen to
  act, and if the nodes' logs tell of exactly the starts that the nemesis knows of."
  (:require [clojure.string :as str]
            [jepsen.apexkv.corruption :as corruption])
  (:import (java.time Instant)))

;; What nodes log

(defn log-facts
  "Of the lines of one node's log: how often it started and stopped by itself, its last boot counter, the terms in which it led, its errors,
  the wall-clock times that it wrote, in ms, the lives in which it fetched a snapshot, the kinds of files it repaired, and the replicas of partitions it was given.
  Its first start begins life 1. It is no error that a server ends because it was removed: own-deaths knows whether it was asked to."
  [lines]
  (let [json   (filter #(str/starts-with? % "{") lines)
        says?  (fn [message line] (str/includes? line (str "\"message\":\"" message "\"")))
        with   (fn [message] (filter (partial says? message) json))
        lives  (reductions (fn [life line] (cond-> life (says? "node starts" line) inc)) 0 json)
        number (fn [field line] (some-> (re-find (re-pattern (str "\"" field "\":(\\d+)")) line) second parse-long))]
    {:starts       (count (with "node starts"))
     :stops        (count (with "node stopped"))
     :boot-counter (some->> (last (with "RECOVERED")) (number "bootCounter"))
     :led-terms    (vec (distinct (keep (partial number "term") (with "LEADER"))))
     :fetched-in   (set (for [[life line] (map vector lives json) :when (says? "SNAPSHOT_FETCHED" line)] life))
     :new-replicas (count (filter pos? (keep (partial number "group") (with "REPLICA_CREATED"))))
     :repairs      (vec (for [line json :when (str/includes? line "\"message\":\"DAMAGE_REPAIRED")]
                          (or (second (re-find #"\"file\":\"([a-z]+)-" line)) "other")))
     :errors       (filterv #(and (str/includes? % "\"level\":\"ERROR\"") (not (str/includes? % "\"reason\":\"REMOVED\""))) json)
     :wall-ms      (into [] (keep #(some-> (re-find #"\"@timestamp\":\"([^\"]+)\"" %) second Instant/parse .toEpochMilli)) json)}))

(def ^:private slack-ms
  "How far a host's clock may be off by itself, and for how long a node may write on while its log is fetched."
  5000)

(defn false-times
  "How many lines of a log bear a time when the test did not run. `between` is when Jepsen set the node up and when it fetched the log, by
  its own clock. Nothing counts if that is not known, or if the first line is false too: nothing was skewed then, so that the host's clock
  was wrong by itself."
  [wall-ms [begin end]]
  (let [false-time? (fn [ms] (not (<= (- begin slack-ms) ms (+ end slack-ms))))]
    (if (or (nil? begin) (nil? end) (empty? wall-ms) (false-time? (first wall-ms)))
      0
      (count (filter false-time? wall-ms)))))

;; What the nemesis did

(defn completions
  "The nemesis's completed operations. Its invocations are :info too; but it is one thread, so that they take turns."
  [nemesis-ops]
  (take-nth 2 (rest nemesis-ops)))

(defn- results
  "[node answer] for every completed operation of the nemesis with this f."
  [ops f]
  (for [op ops :when (and (= f (:f op)) (map? (:value op))), entry (:value op)] entry))

(defn- answered [ops f word]
  (filter (fn [[_ answer]] (and (vector? answer) (= word (first answer)))) (results ops f)))

(defn- as-kills
  "The operations, with each absence and each new server as a kill and a start."
  [ops]
  (for [{:keys [f step] :as op} ops]
    (assoc op :f (or ({:wipe :kill, :start :start} step) ({:leave :kill, :return :start} f) f))))

(defn starts-by-node
  "How often each node was started: once before the test, and by the nemesis."
  [ops nodes]
  (merge-with + (zipmap nodes (repeat 1))
              (frequencies (map first (answered (as-kills ops) :start :started)))))

(defn- boots
  "How often a node was started with the data directory that it has now."
  [ops node]
  (let [since (take-while #(not (and (= :wipe (:step %)) (contains? (:value %) node))) (reverse ops))]
    (cond-> (get (starts-by-node since [node]) node)
      (< (count since) (count ops)) dec)))

(defn- with-leavers
  "The operations. Each has as :leaver the node, if any, whose server was asked to leave and is not wiped yet."
  [ops]
  (rest (reductions (fn [before op]
                      (assoc op :leaver (cond (= :leave (:begun op))   (key (first (:value op)))
                                              (= :wipe (:step before)) nil
                                              :else                    (:leaver before))))
                    {}
                    ops)))

(defn own-deaths
  "Nodes, one for each time, that were found dead without having been killed or asked to leave."
  [ops]
  (:dead
   (reduce (fn [{:keys [down] :as found} [f leaver [node [word]]]]
             (let [died (cond-> found (not= node leaver) (update :dead conj node))]
               (case [f word]
                 [:kill :killed]   (update found :down conj node)
                 [:kill :none]     (if (down node) found (update died :down conj node))
                 [:start :started] (update (if (down node) found died) :down disj node)
                 found)))
           {:down #{}, :dead []}
           (for [op (as-kills (with-leavers ops)) :when (and (#{:kill :start} (:f op)) (map? (:value op))), entry (:value op)]
             [(:f op) (:leaver op) entry]))))

(defn- returns
  "[node life] for each return of a node whose log was gone."
  [ops]
  (for [[i op] (map-indexed vector ops) :when (:log-gone? op)
        [node] (answered [op] :return :started)]
    [node (get (starts-by-node (take (inc i) ops) [node]) node)]))

(defn- fetches
  "For each return, the first fetch of that node after it, as a set of [node life]. That is in a later life if a kill came first."
  [returns facts]
  (set (for [[node life] returns
             fetched     (take 1 (sort (filter #(<= life %) (:fetched-in (facts node)))))]
         [node fetched])))

(defn- wrong-rates [ops]
  (filter (fn [[_ {:keys [measured rate]}]]
            (and measured rate (< 0.1 (abs (- rate 1.0))) (< (abs (- measured rate)) (* 0.25 rate))))
          (concat (results ops :skew-clock) (results ops :reset-clock))))

(defn- stepped
  "Clocks of machines that were at least 100 ms further from Jepsen's after a step than when they were first looked at."
  [ops]
  (let [offsets    (fn [op] (into {} (filter (comp number? val)) (:clock-offsets op)))
        first-seen (reduce #(merge (offsets %2) %1) {} ops)]
    (for [op ops :when (= :bump-clock (:f op))
          [node offset] (offsets op) :when (< 0.1 (abs (- offset (first-seen node))))]
      node)))

(defn- by-kind
  "Counts kinds of files, with a zero for each kind that is missing."
  [kinds]
  (into (sorted-map) (update-keys (merge (zipmap corruption/kinds (repeat 0)) (frequencies kinds)) keyword)))

(defn- preload-result [ops]
  (:value (last (filter #(= :verify-preload (:f %)) ops))))

(defn effects
  "How often each kind of fault took effect."
  [ops facts]
  {:kill       {:processes-killed (count (answered ops :kill :killed))
                :restarts         (count (answered ops :start :started))}
   :pause      {:processes-paused  (count (answered ops :pause :paused))
                :processes-resumed (count (answered ops :resume :resumed))}
   :partition  (let [dropped (for [op ops :when (and (= :stop-partition (:f op)) (map? (:value op)))]
                               (reduce + (vals (:value op))))]
                 {:partitions      (count (filter pos? dropped))
                  :around-a-leader (count (filter #(and (= :start-partition (:f %)) (seq (:primaries %))) ops))
                  :dropped-packets (reduce + dropped)})
   :clock      {:clocks-set      (count (results ops :skew-clock))
                :rates-measured  (count (wrong-rates ops))
                :false-log-times (reduce + (map #(false-times (:wall-ms %) (:between %)) (vals facts)))}
   :absence    (let [returns (returns ops)]
                 {:returns           (count returns)
                  :snapshots-fetched (count (fetches returns facts))})
   :membership (let [finished (frequencies (keep :finished ops))]
                 {:servers-left     (:leave finished 0)
                  :servers-replaced (:replace finished 0)
                  :servers-joined   (count (filter #(= :join (:step %)) ops))
                  :new-replicas     (reduce + (map :new-replicas (vals facts)))})
   :corruption {:files-damaged    (count (answered ops :corrupt :damaged))
                :nodes-healed     (count (answered ops :scrub :healed))
                :damages-repaired (count (mapcat :repairs (vals facts)))
                :damaged-by-kind  (by-kind (keep (comp :kind :harm) ops))
                :repaired-by-kind (by-kind (mapcat :repairs (vals facts)))
                :preloaded-keys   (preload-result ops)}
   :host-clock {:clocks-stepped (count (stepped ops))}})

(def ^:private proofs
  "For each kind of fault, its proofs: one is enough, and all of its measures must be above zero.

  Either proof of a clock can be missing by chance. A rate is measured only if it is 10 % off and the node lives through it. A time in a
  log is known to be false only if it lies outside the run."
  {:kill       [[:processes-killed]]
   :pause      [[:processes-paused]]
   :partition  [[:dropped-packets]]
   :clock      [[:rates-measured] [:clocks-set :false-log-times]]
   :absence    [[:snapshots-fetched]]
   :membership [[:servers-joined :new-replicas]]
   :corruption [[(comp :table :damaged-by-kind) (comp :snapshot :damaged-by-kind) (comp :table :repaired-by-kind)]]
   :host-clock [[:clocks-stepped]]})

(defn idle
  "Kinds of faults that were asked for and did nothing that anybody saw."
  [faults effects]
  (let [holds? (fn [kind proof] (every? #(pos? (% (effects kind))) proof))]
    (into (sorted-set) (remove #(some (partial holds? %) (proofs %))) faults)))

(defn miscounted
  "Nodes whose logs tell of another number of starts than the nemesis does, or of a clean end."
  [ops facts]
  (into (sorted-map)
        (for [[node n] (starts-by-node ops (keys facts))
              :let  [{:keys [starts stops boot-counter]} (facts node)]
              :when (or (not= n starts) (not= (boots ops node) boot-counter) (pos? stops))]
          [node {:expected-starts n, :starts-in-log starts, :boot-counter boot-counter, :clean-stops stops}])))

(defn unfinished
  "The operations of a change of servers that began and never ended; empty if there is none."
  [ops]
  (vec (reverse (take-while (complement :finished) (reverse (filter (some-fn :begun :step) ops))))))

(defn- of-damage?
  "Whether an error in a log only tells of a damaged file."
  [line]
  (re-find #"\"message\":\"(SNAPSHOT_DAMAGED|REPAIR_STUCK)|\"operation\":\"READ\"" line))

(defn verdict
  "Of a whole run. `ops` are the nemesis's completed operations, `facts` log-facts by node, with the times :between which it ran."
  [faults ops facts]
  (let [effects    (effects ops facts)
        idle       (idle faults effects)
        miscounted (miscounted ops facts)
        deaths     (own-deaths ops)
        unfinished (unfinished ops)
        unhealed   (- (get-in effects [:corruption :files-damaged]) (get-in effects [:corruption :nodes-healed]))
        errors     (into (sorted-map) (for [[node {:keys [errors]}] facts
                                            :let  [errors (cond->> errors (:corruption faults) (remove of-damage?))]
                                            :when (seq errors)]
                                        [node (take 3 errors)]))]
    {:valid?     (and (empty? idle) (empty? miscounted) (empty? deaths) (empty? unfinished) (zero? unhealed) (empty? errors)
                      (or (not (:corruption faults)) (= [] (:lost (preload-result ops)))))
     :effects    effects
     :leaders    (count (distinct (mapcat :led-terms (vals facts))))
     :idle       idle
     :miscounted miscounted
     :own-deaths deaths
     :unfinished unfinished
     :unhealed   unhealed
     :errors     errors}))
