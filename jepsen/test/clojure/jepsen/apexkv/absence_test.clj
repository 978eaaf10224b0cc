(ns jepsen.apexkv.absence-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.absence :as absence]))

(defn- cluster
  "Notes kills, starts and acknowledged writes in `calls`. `outcome` is called for each write."
  [state calls outcome]
  {:kill!  (fn [node] (swap! calls conj [:kill node]) [:killed 17])
   :start! (fn [node] (if (absence/away? state node) [:away] (do (swap! calls conj [:start node]) [:started 18])))
   :put!   (fn [k text]
             (let [[kind :as answer] (outcome)]
               (when (= :ok kind) (swap! calls conj [:put k (count text)]))
               answer))})

(def ^:private patience-ms 60000)

(deftest a-node-is-down-until-enough-writes-are-acknowledged
  (let [state   (atom nil)
        calls   (atom [])
        tries   (atom 0)
        cluster (cluster state calls #(get {1 [:failed "no leader"], 5 [:unknown "timeout"]} (swap! tries inc) [:ok nil]))]
    (is (= {:value {"n2" [:killed 17]}} (absence/leave! state cluster {:value "n2"})))
    (is (true? (:log-gone? (absence/return! state cluster {:within-ms patience-ms}))))
    (let [[kills puts starts] (partition-by first @calls)]
      (is (= [[:kill "n2"]] kills))
      (is (= #{absence/filler-key} (set (map second puts))))
      (is (= absence/enough-bytes (reduce + (map last puts))))
      (is (= [[:start "n2"]] starts)))))

(deftest without-a-majority-the-node-stays-away-and-the-nemesis-goes-on
  (let [state    (atom nil)
        majority (promise)
        cluster  (cluster state (atom []) #(deref majority patience-ms [:ok nil]))]
    (absence/leave! state cluster {:value "n2"})
    (is (= {:value {"n2" [:away]}} (absence/return! state cluster {})))
    (is (= {:value {"n2" [:away]}} (absence/leave! state cluster {:value "n3"})) "only one node is away at a time")
    (is (= [true false] (map (partial absence/away? state) ["n2" "n3"])))
    (deliver majority [:ok nil])
    (deref (:filled @state) patience-ms nil)
    (is (= {:value {"n2" [:started 18]}, :log-gone? true} (absence/return! state cluster {})))
    (is (= {:value {}} (absence/return! state cluster {})))))

(deftest the-last-return-starts-the-node-and-ends-the-writes-in-any-case
  (let [state   (atom nil)
        cluster (cluster state (atom []) (constantly [:failed "no leader"]))]
    (absence/leave! state cluster {:value "n2"})
    (let [{:keys [filled]} @state]
      (is (= {:within-ms 1, :value {"n2" [:started 18]}, :log-gone? false} (absence/return! state cluster {:within-ms 1})))
      (is (false? (deref filled patience-ms :still-writing))))))
