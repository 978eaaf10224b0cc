(ns jepsen.apexkv.convergence-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.convergence :as convergence]))

(defn- at [second op] (assoc op :time (long (* second 1e9))))

(defn- write [second node type k value]
  (at second (cond-> {:f (if value :put :delete), :type type, :node node, :key k, :value value}
               (= :ok type) (assoc :stamp [second 0]))))

(def ^:private writes
  "The cut is from second 10 to 30. Each side writes a key of its own, once a second."
  (concat [(write 1 "n1" :ok "old" "a") (write 12 "n3" :ok "old" nil)
           (write 13 "n1" :ok "rare" "b") (write 14 "n3" :ok "rare" "c")]
          (for [second (range 11 30), node ["n1" "n3"]] (write second node :ok node (str second)))))

(def ^:private cut
  [(at 9 {:f :start-partition, :type :info, :value :halves})
   (at 10 {:f :start-partition, :type :info, :value [:halves {"n1" #{"n3" "n4"}, "n3" #{"n1"}, "n4" #{"n1"}}]})
   (at 30 {:f :stop-partition, :type :info})])

(def ^:private settled
  "A survey, and by key the [value time] that is read."
  {:survey {:copies [[1 2] [2 3]], :holdings {1 {:digests [7 0]}, 2 {:digests [7 8]}, 3 {:digests [0 8]}}}
   :reads  {"old" [nil 12], "rare" ["c" 14], "n1" ["29" 29], "n3" ["29" 29]}})

(defn- round [round second {:keys [survey reads]}]
  (cons (at second {:f :survey, :type :ok, :round round, :value survey})
        (for [[k [value time]] reads]
          (at (inc second) {:f :read, :type :ok, :round round, :key k, :value value, :stamp [time 0]}))))

(defn- verdict [& {:keys [only-cut? writes healed forgotten] :or {only-cut? true, writes writes, healed settled, forgotten settled}}]
  (convergence/verdict only-cut? (sort-by :time (concat cut writes (round :healed 32 healed) (round :forgotten 40 forgotten)))))

(defn- valid? [& options] (:valid? (apply verdict options)))

(defn- reading [k value time] (assoc-in settled [:reads k] [value time]))

(deftest a-good-run-passes-and-is-measured
  (let [{:keys [valid? cut-seconds sides healed forgotten]} (verdict)]
    (is valid?)
    (is (= [20.0 2.0 10.0] [cut-seconds (:seconds-after-heal healed) (:seconds-after-heal forgotten)]))
    (is (= #{[["n1"] 20 1.0] [["n3" "n4"] 21 1.0]} (set (map (juxt :nodes :acknowledged :longest-gap-seconds) sides))))))

(deftest each-side-must-accept-writes-all-the-time
  (let [gap     (remove #(and (= "n1" (:node %)) (< 15e9 (:time %) 22e9)) writes)
        refused (conj writes (write 20 "n1" :fail "rare" "d"))]
    (is (not (valid? :writes gap)))
    (is (not (valid? :writes refused)) "only some keys")
    (is (valid? :writes (conj writes (write 12 "n1" :info "rare" "d"))) "while the cut is new")
    (is (valid? :writes gap :only-cut? false))
    (is (not (valid? :writes (map #(assoc % :node "n3") writes) :only-cut? false)) "never")))

(deftest copies-must-become-equal
  (let [holding #(assoc-in settled (into [:survey :holdings 2] %1) %2)]
    (is (= {:differing-partitions 1} (:remains (:healed (verdict :healed (holding [:digests 1] 9))))))
    (is (not (valid? :healed (holding [:digests 1] 9))))
    (is (not (valid? :healed (holding [:hints] 1))))
    (is (not (valid? :healed (assoc-in settled [:survey :holdings 4] nil))))
    (is (not (valid? :healed (assoc settled :survey {}))))
    (is (valid? :healed (holding [:tombstones] 1)))
    (is (not (valid? :forgotten (holding [:tombstones] 1))))))

(deftest a-key-must-have-its-newest-acknowledged-write
  (is (= 1 (:lost (:healed (verdict :healed (reading "rare" "b" 13))))))
  (is (not (valid? :healed (reading "rare" "b" 13))))
  (is (not (valid? :forgotten (reading "rare" nil 35))))
  (is (not (valid? :forgotten (update settled :reads dissoc "rare")))))

(deftest or-a-newer-one-of-unknown-outcome
  (let [found? (fn [type value time]
                 (let [end (reading "rare" value time)]
                   (valid? :writes (conj writes (write 12 "n1" type "rare" value)) :healed end :forgotten end)))]
    (is (found? :info "d" 15))
    (is (found? :info nil 15))
    (is (not (found? :info "d" 12)))
    (is (not (found? :fail "d" 15)))))

(deftest a-deleted-key-must-not-return
  (is (not (valid? :healed (reading "old" "a" 1))))
  (is (= 1 (:returned (:forgotten (verdict :forgotten (reading "old" "a" 1))))))
  (is (not (valid? :writes (conj writes (write 12 "n1" :info "rare" nil)) :healed (reading "rare" nil 15))) "once it was seen to be gone"))

(deftest a-run-that-tests-too-little-fails
  (is (not (valid? :writes (rest writes))) "no deletion of a key from before the cut")
  (is (not (:valid? (convergence/verdict true writes))) "no cut"))
