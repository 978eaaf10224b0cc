(ns jepsen.apexkv.membership-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.membership :as membership]))

(def ^:private nodes ["n1" "n2" "n3" "n4"])

(def ^:private patience-ms 60000)

(defn- cluster
  "Notes each step in `calls`: its name and the old id. Each new server gets the id 5."
  [calls]
  (into {} (for [[step answer] {:leave true, :replace true, :await-gone true, :join 5, :wipe [:killed 17], :start [:started 18]}]
             [step (fn [_ id] (swap! calls conj [step id]) answer)])))

(defn- change!
  "Carries out a whole change, and returns the completions of its steps."
  [state cluster node plan]
  (membership/begin! state cluster nodes {:value [node plan]})
  (mapv (fn [_]
          (some-> (:task (:change @state)) (deref patience-ms nil))
          (membership/continue! state cluster {}))
        (membership/plans plan)))

(deftest a-server-that-leaves-is-wiped-only-when-it-is-gone
  (let [state (atom nil), calls (atom [])]
    (is (= [{:step :leave, :value {"n2" [:server 2]}}
            {:step :await-gone, :value {"n2" [:server 2]}}
            {:step :wipe, :value {"n2" [:killed 17]}}
            {:step :join, :value {"n2" [:server 5]}}
            {:step :start, :value {"n2" [:started 18]}, :finished :leave}]
           (change! state (cluster calls) "n2" :leave)))
    (is (= [:leave :await-gone :wipe :join :start] (map first @calls)))
    (is (= [false true false false] (map (partial membership/joined? state) nodes)))
    (is (not (membership/busy? state)))))

(deftest a-server-that-joined-is-replaced-under-its-new-id
  (let [state (atom nil), calls (atom [])]
    (change! state (cluster (atom [])) "n2" :leave)
    (change! state (cluster calls) "n2" :replace)
    (is (= [[:wipe 5] [:replace 5] [:join 5] [:start 5] [:await-gone 5]] @calls))))

(deftest a-node-is-away-from-its-wipe-until-its-start
  (let [away (fn [node & steps] (membership/away? (atom {:change {:node "n2", :steps steps}}) node))]
    (is (not (away "n2" :wipe :join :start)))
    (is (away "n2" :join :start))
    (is (away "n2" :start :await-gone))
    (is (not (away "n2" :await-gone)))
    (is (not (away "n3" :join :start)))))

(deftest without-a-majority-the-step-is-repeated-and-the-nemesis-goes-on
  (let [state   (atom nil)
        tries   (atom 0)
        again   (promise)
        cluster {:leave (fn [_ _] (when (= 2 (swap! tries inc)) (deliver again true)) nil)}]
    (is (= {:value {"n2" [:server 2]}, :begun :leave} (membership/begin! state cluster nodes {:value ["n2" :leave]})))
    (is (deref again patience-ms false))
    (is (= {:value {}} (membership/continue! state cluster {})))
    (is (= {:value {}} (membership/begin! state cluster nodes {:value ["n3" :replace]})) "one change runs at a time")
    (membership/end! state)
    (is (nil? (deref (:task (:change @state)) patience-ms :still-asking)))))

(deftest a-server-is-gone-when-most-nodes-say-so
  (let [with {:servers #{1 2 6}}, without {:servers #{1 2}}]
    (is (membership/gone? 6 [without without without with nil]))
    (is (not (membership/gone? 6 [without without with nil nil])))
    (is (not (membership/gone? 6 [without without with with])))))
