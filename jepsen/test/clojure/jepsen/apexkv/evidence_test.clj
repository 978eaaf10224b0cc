(ns jepsen.apexkv.evidence-test
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.apexkv.evidence :as evidence]))

(defn- line [second message more]
  (format "{\"@timestamp\":\"2026-11-20T12:00:%02dZ\",\"@version\":\"1\",\"message\":\"%s\",\"level\":\"INFO\"%s}" second message more))

(def ^:private started-twice
  [(line 0 "node starts" "") (line 1 "RECOVERED" ",\"bootCounter\":1") (line 2 "LEADER" ",\"group\":1,\"term\":4")
   "not JSON" (line 30 "node starts" "") (line 31 "RECOVERED" ",\"bootCounter\":2") (line 32 "LEADER" ",\"group\":1,\"term\":9")])

(def ^:private started-once (subvec started-twice 0 2))

(def ^:private facts {"n1" (evidence/log-facts started-twice), "n2" (evidence/log-facts started-once)})

(def ^:private ops
  [{:f :start-partition, :value [:one {"n1" #{"n2"}}]}
   {:f :kill, :value {"n1" [:killed 17]}}
   {:f :start, :value {"n1" [:started 18], "n2" [:running 9]}}
   {:f :pause, :value {"n2" [:paused 9]}}
   {:f :resume, :value {"n1" [:none], "n2" [:resumed 9]}}
   {:f :stop-partition, :value {"n1" 40, "n2" 2}}])

(def ^:private faults #{:kill :pause :partition})

(deftest a-log-tells-of-lives-and-leaders
  (is (= {:starts 2, :stops 0, :boot-counter 2, :led-terms [4 9], :fetched-in #{}, :new-replicas 0, :repairs [], :errors []}
         (dissoc (facts "n1") :wall-ms)))
  (is (= 1 (count (:errors (evidence/log-facts ["{\"@timestamp\":\"2026-11-20T12:00:00Z\",\"level\":\"ERROR\"}"])))))
  (is (= 0 (:starts (evidence/log-facts [])))))

(deftest invocations-of-the-nemesis-are-not-what-happened
  (is (= [{:value {"n1" [:killed 1]}}] (evidence/completions [{:value :one} {:value {"n1" [:killed 1]}} {:value :all}]))))

(deftest faults-that-acted-pass
  (let [{:keys [valid? effects leaders]} (evidence/verdict faults ops facts)]
    (is (true? valid?))
    (is (= 2 leaders))
    (is (= {:processes-killed 1, :restarts 1} (:kill effects)))
    (is (= {:processes-paused 1, :processes-resumed 1} (:pause effects)))
    (is (= {:partitions 1, :around-a-leader 0, :dropped-packets 42} (:partition effects)))))

(deftest a-nemesis-that-does-nothing-does-not-pass
  (testing "the helper that kills nothing"
    (let [idle (evidence/verdict faults (assoc ops 1 {:f :kill, :value {"n1" [:none]}}) facts)]
      (is (false? (:valid? idle)))
      (is (= #{:kill} (:idle idle)))))
  (testing "rules that drop nothing"
    (is (= #{:partition} (:idle (evidence/verdict faults (assoc ops 5 {:f :stop-partition, :value {"n1" 0, "n2" 0}}) facts)))))
  (testing "no operations at all"
    (is (= #{:kill :pause :partition :clock} (:idle (evidence/verdict (conj faults :clock) [] {}))))))

(deftest a-kill-that-the-log-does-not-know-of-does-not-pass
  (let [{:keys [valid? miscounted]} (evidence/verdict faults ops (assoc facts "n1" (evidence/log-facts started-once)))]
    (is (false? valid?))
    (is (= {"n1" {:expected-starts 2, :starts-in-log 1, :boot-counter 1, :clean-stops 0}} miscounted))))

(deftest a-clean-stop-is-no-kill
  (let [stopped (evidence/log-facts (conj started-once (line 9 "node stopped" "")))]
    (is (= ["n2"] (keys (:miscounted (evidence/verdict faults ops (assoc facts "n2" stopped))))))))

(deftest a-node-that-died-by-itself-is-found
  (is (empty? (evidence/own-deaths ops)))
  (is (= ["n2"] (evidence/own-deaths (assoc ops 2 {:f :start, :value {"n1" [:started 18], "n2" [:started 19]}}))))
  (is (= ["n1"] (evidence/own-deaths [{:f :kill, :value {"n1" [:none]}} {:f :start, :value {"n1" [:started 18]}}]))))

(def ^:private leave {:f :leave, :value {"n1" [:killed 17]}})

(def ^:private return {:f :return, :value {"n1" [:started 18]}, :log-gone? true})

(defn- lives
  "The facts of a node with one life for each argument, which says whether it fetched a snapshot in that life."
  [& fetched]
  (evidence/log-facts (mapcat (fn [boot fetched?]
                                (cond-> [(line 0 "node starts" "") (line 1 "RECOVERED" (str ",\"bootCounter\":" boot))]
                                  fetched? (conj (line 2 "SNAPSHOT_FETCHED" ",\"group\":1,\"index\":200,\"peer\":3"))))
                              (iterate inc 1)
                              fetched)))

(deftest an-absence-counts-if-that-node-fetched-a-snapshot-after-it
  (let [verdict (fn [ops n1] (evidence/verdict #{:absence} ops {"n1" n1, "n2" (lives true)}))]
    (is (true? (:valid? (verdict [leave return] (lives false true)))))
    (is (= #{:absence} (:idle (verdict [leave return] (lives false false)))) "only another node fetched")
    (is (= #{:absence} (:idle (verdict [leave return] (lives true false)))) "it fetched before it left")
    (is (= #{:absence} (:idle (verdict [leave (assoc return :log-gone? false)] (lives false true)))) "too little was written")
    (is (= {:returns 2, :snapshots-fetched 1} (:absence (:effects (verdict [leave return leave return] (lives false false true))))))))

(deftest absences-and-kills-may-overlap
  (let [n1      (fn [f & answer] {:f f, :value {"n1" (vec answer)}})
        verdict (fn [ops facts] (evidence/verdict #{:absence :kill} ops {"n1" facts}))]
    (is (true? (:valid? (verdict [(n1 :kill :killed 17) (n1 :leave :none) (n1 :start :away) (n1 :return :away) (n1 :leave :away) return]
                                 (lives false true)))))
    (is (true? (:valid? (verdict [leave (n1 :kill :none) return (n1 :kill :killed 18) (n1 :start :started 19)] (lives false false true)))))
    (is (= #{:kill} (:idle (verdict [leave return] (lives false true)))) "an absence does not prove that kills work")
    (is (= ["n1"] (evidence/own-deaths [(n1 :leave :none) return])))))

(defn- step [step & answer] {:f :continue-change, :step step, :value {"n1" (vec answer)}})

(def ^:private leaving
  "Server 1 leaves and ends by itself. Its host joins as server 6."
  [{:f :begin-change, :begun :leave, :value {"n1" [:server 1]}}
   (step :leave :server 1) (step :await-gone :server 1) (step :wipe :none) (step :join :server 6)
   (assoc (step :start :started 18) :finished :leave)])

(defn- rejoined
  "The facts of a node that was removed and started anew. Then it got a replica of a group."
  [boot group]
  {"n1" (evidence/log-facts (conj started-once
                                  "{\"level\":\"ERROR\",\"reason\":\"REMOVED\"}"
                                  (line 5 "node starts" "")
                                  (line 6 "RECOVERED" (str ",\"bootCounter\":" boot))
                                  (line 7 "REPLICA_CREATED" (str ",\"group\":" group))))})

(deftest a-change-counts-if-a-server-joined-with-an-empty-disk-and-a-partition-moved
  (let [verdict (partial evidence/verdict #{:membership})]
    (is (true? (:valid? (verdict leaving (rejoined 1 2)))))
    (is (= {:servers-left 1, :servers-replaced 0, :servers-joined 1, :new-replicas 1}
           (:membership (:effects (verdict leaving (rejoined 1 2))))))
    (is (= #{:membership} (:idle (verdict leaving (rejoined 1 0)))) "it got only the map")
    (is (= ["n1"] (keys (:miscounted (verdict leaving (rejoined 2 2))))) "its disk was not wiped")))

(deftest a-change-that-never-ends-does-not-pass
  (let [{:keys [valid? unfinished]} (evidence/verdict #{:membership} (into leaving (take 2 leaving)) (rejoined 1 2))]
    (is (false? valid?))
    (is (= (take 2 leaving) unfinished))))

(deftest only-a-server-that-was-asked-to-leave-may-end-by-itself
  (is (empty? (evidence/own-deaths leaving)))
  (is (= ["n1"] (evidence/own-deaths (assoc-in leaving [0 :begun] :replace))))
  (is (= ["n2"] (evidence/own-deaths [(first leaving) {:f :kill, :value {"n2" [:none]}}])))
  (is (= ["n1"] (evidence/own-deaths (conj leaving {:f :kill, :value {"n1" [:none]}}))) "the new server was not asked"))

(deftest errors-in-a-log-do-not-pass
  (let [broken (update-in facts ["n2" :errors] conj "{\"level\":\"ERROR\"}")]
    (is (false? (:valid? (evidence/verdict faults ops broken))))))

(deftest clocks-are-wrong-when-the-uptime-or-the-log-says-so
  (let [skew    {:f :skew-clock, :value {"n1" {:set {:rate 1.5, :wall-ms 60000}}}}
        skewed  (fn [measured] {:f :reset-clock, :value {"n1" {:set {}, :rate 1.5, :measured measured}}})
        between (fn [facts] (assoc-in facts ["n1" :between] [0 60000]))
        wall    (between (assoc-in facts ["n1" :wall-ms] [1000 90000]))
        right   (between (assoc-in facts ["n1" :wall-ms] [1000 59000]))
        idle    (fn [measured facts] (:idle (evidence/verdict #{:clock} [skew (skewed measured)] facts)))]
    (is (empty? (idle 1.45 wall)))
    (is (empty? (idle 1.45 right)) "only its uptime")
    (is (empty? (idle nil wall)) "only its log")
    (is (= #{:clock} (idle 1.0 right)) "both of its clocks were right")
    (is (= #{:clock} (idle nil right)) "nobody saw a wrong clock")
    (is (= #{:clock} (:idle (evidence/verdict #{:clock} [] wall))) "it was not the nemesis that set the clock")))

(deftest times-of-a-log-are-false-when-the-test-did-not-run
  (is (= 2 (evidence/false-times [1000000 1030000 1100000 900000] [990000 1060000])))
  (is (= 0 (evidence/false-times [1000000 1030000 1059000] [990000 1060000])) "a long set-up before the history is part of the test")
  (is (= 0 (evidence/false-times [] [990000 1060000])))
  (is (= 0 (evidence/false-times [1000000 1100000] [nil nil])) "nobody wrote down when it ran")
  (is (= 0 (evidence/false-times [700000 730000] [990000 1060000])) "the host's clock was wrong before anybody touched it"))

(deftest clocks-of-machines-have-stepped-when-they-are-further-off-than-at-first
  (let [idle (fn [offset] (:idle (evidence/verdict #{:host-clock}
                                                   [{:f :check-clock-offsets, :clock-offsets {"n1" 3.0, "n2" 0.0}}
                                                    {:f :bump-clock, :value {"n1" 4000}, :clock-offsets {"n1" offset}}]
                                                   facts)))]
    (is (empty? (idle 7.0)))
    (is (= #{:host-clock} (idle 3.01)))))

(deftest a-kind-of-fault-that-nobody-can-prove-does-not-pass
  (is (= #{:earthquake} (evidence/idle #{:earthquake} (evidence/effects ops facts)))))

(deftest a-partition-is-around-a-leader-only-if-one-was-found
  (let [start  (fn [primaries] {:f :start-partition, :value [:primaries {"n1" #{"n2"}}], :primaries primaries})
        around #(get-in (evidence/effects % facts) [:partition :around-a-leader])]
    (is (= 1 (around [(start ["n1"]) (start [])])))))
