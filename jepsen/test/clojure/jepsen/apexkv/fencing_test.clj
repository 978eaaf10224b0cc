(ns jepsen.apexkv.fencing-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.fencing :as fencing]))

(defn- add [token wrote] {:f :add, :type :ok, :value {:token token, :wrote wrote}})
(def ^:private fenced {:f :add, :type :fail, :late? true, :error "FENCED: the token is old"})
(defn- valid? [final & ops]
  (:valid? (fencing/verdict (conj (vec ops) {:f :read, :type :ok, :final? true, :value final}))))

(deftest holders-in-order-pass
  (is (true? (valid? 2 (add 9 2) fenced (add 5 1))))
  (is (true? (valid? 3 (add 5 1) {:f :add, :type :info} fenced (add 9 3)))))

(deftest too-few-operations-give-no-verdict
  (is (= :unknown (valid? 1 (add 5 1) fenced)) "one holder")
  (is (= :unknown (valid? 2 (add 5 1) (add 9 2))) "no write was refused"))

(deftest each-fault-is-found
  (is (not (valid? 2 (add 5 1) (add 9 1))) "two holders")
  (is (not (valid? 2 (add 9 1) (add 5 2))) "a token that goes back")
  (is (not (valid? 2 (add 5 1) (assoc (add 9 2) :late? true))) "a write after the lock")
  (is (not (valid? 1 (add 5 1) (add 9 2))) "a lost increment")
  (is (not (valid? 3 (add 5 1) (add 9 2))) "a refused write that was applied")
  (is (not (valid? 0)) "nobody got the lock"))
