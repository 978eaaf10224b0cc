(ns jepsen.apexkv.txn-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.outcomes :as outcomes]
            [jepsen.apexkv.txn :as txn]))

(deftest a-transaction-has-a-first-key
  (is (= 3 (txn/key-of {:f :txn, :value [[:r 3 nil] [:append 4 2]]}))))

(deftest a-reader-only-reads
  (is (= [[:r 3 nil] [:r 3 nil]] (txn/reads-only [[:append 3 1] [:r 3 nil]]))))

(deftest all-lists-share-a-group
  (is (= [[:get "{list}-3"] [:append "{list}-4" " 9"]] (txn/steps {} [[:r 3 nil] [:append 4 9]]))))

(deftest with-groups-keys-have-no-hash-tag
  (is (= [[:get "list-3"]] (txn/steps {:groups 4} [[:r 3 nil]]))))

(def ^:private wide-write (vec (for [k (range 8)] [:append k 1])))
(def ^:private wide-read (txn/reads-only wide-write))
(def ^:private local-write [[:append 3 1] [:append 3 2]])
(def ^:private wide-read-with-one-write (conj wide-read [:append 3 1]))

(defn- history
  "The invocations and completions of each [count type transaction]."
  [& batches]
  (for [[n type value] batches, _ (range n), type [:invoke type]]
    {:f :txn, :type type, :value value}))

(deftest with-groups-a-cross-partition-write-and-read-must-commit
  (let [verdict #(txn/cross-partition-verdict {:groups 4} (apply history %&))]
    (is (= {:valid? true, :commits 2, :reads 3} (verdict [2 :ok wide-write] [3 :ok wide-read] [1 :ok wide-read-with-one-write])))
    (is (not (:valid? (verdict [1 :fail wide-write] [1 :ok wide-read]))))
    (is (not (:valid? (verdict [1 :ok local-write] [1 :ok wide-read]))))
    (is (not (:valid? (verdict [1 :ok wide-write] [1 :fail wide-read]))))
    (is (not (:valid? (verdict [1 :ok wide-write] [1 :ok (txn/reads-only local-write)]))))))

(def ^:private no-faults {:groups 4, :nemesis-faults #{}})

(deftest without-faults-nine-tenths-must-commit
  (doseq [opts [no-faults (dissoc no-faults :groups)], failure [:fail :info]]
    (is (true? (:valid? (txn/progress-verdict opts (history [90 :ok wide-write] [10 failure wide-write])))))
    (is (false? (:valid? (txn/progress-verdict opts (history [89 :ok wide-write] [11 failure wide-write])))))))

(deftest one-kind-of-transaction-does-not-hide-another
  (is (= {:valid?                 false
          :starved                #{:cross-partition-writes}
          :single-partition       {:attempted 5000, :committed 5000}
          :cross-partition-reads  {:attempted 100, :committed 100}
          :cross-partition-writes {:attempted 312, :committed 25}}
         (txn/progress-verdict no-faults (history [5000 :ok local-write] [100 :ok wide-read]
                                                  [25 :ok wide-write] [287 :fail wide-read-with-one-write]))))
  (is (= #{:cross-partition-reads}
         (:starved (txn/progress-verdict no-faults (history [100 :ok wide-write] [1 :fail wide-read]))))))

(deftest with-faults-or-etcd-commits-are-only-counted
  (let [ops (history [1 :ok local-write] [9 :fail local-write])]
    (doseq [opts [{:nemesis-faults #{:kill}} {:nemesis-faults #{}, :etcd true}]]
      (is (= {:valid? true, :starved #{}, :single-partition {:attempted 10, :committed 1}} (txn/progress-verdict opts ops))))))

(deftest final-reads-are-no-progress
  (let [final-reads (map #(assoc % :final? true) (history [100 :ok [[:r 3 nil]]]))]
    (is (false? (:valid? (txn/progress-verdict no-faults (concat (history [1 :fail local-write]) final-reads)))))))

(defn- run [outcome value]
  (txn/txn-op (reify txn/Transactor (transact [_ _] outcome)) {} {:f :txn, :value value}))

(deftest reads-are-filled-in
  (is (= {:f :txn, :type :ok, :value [[:r 3 [1 20]] [:append 4 9] [:r 5 nil]]}
         (run [:ok [" 1 20" nil nil]] [[:r 3 nil] [:append 4 9] [:r 5 nil]]))))

(deftest a-transaction-without-an-answer-may-have-happened
  (is (= :info (:type (run [:unknown "TIMEOUT: no answer"] [[:append 3 1]])))))

(deftest a-text-that-is-no-list-is-found
  (is (outcomes/corrupt? (run [:ok ["1 x"]] [[:r 3 nil]]))))

(deftest steps-see-the-appends-before-them
  (is (= [[" 1" nil " 1 2" nil nil nil] {"a" " 1 2 4", "b" " 3"}]
         (txn/applied {"a" " 1"} [[:get "a"] [:append "a" " 2"] [:get "a"] [:get "b"] [:append "b" " 3"] [:append "a" " 4"]]))))
