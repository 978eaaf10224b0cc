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

(deftest with-groups-a-cross-partition-write-must-commit
  (let [valid? (fn [type f keys]
                 (:valid? (txn/cross-partition-verdict {:groups 4} [{:type type, :value (for [k keys] [f k 1])}])))]
    (is (valid? :ok :append (range 8)))
    (is (not (valid? :fail :append (range 8))))
    (is (not (valid? :ok :r (range 8))))
    (is (not (valid? :ok :append [3 3])))))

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
