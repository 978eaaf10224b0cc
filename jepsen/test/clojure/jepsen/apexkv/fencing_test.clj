(ns jepsen.apexkv.fencing-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.fencing :as fencing]))

(defn- add [token wrote] {:f :add, :type :ok, :value {:token token, :wrote wrote}})
(defn- valid? [final & ops]
  (:valid? (fencing/verdict (conj (vec ops) {:f :read, :type :ok, :final? true, :value final}))))

(deftest holders-in-order-pass
  (is (valid? 2 (add 9 2) (add 5 1)))
  (is (valid? 3 (add 5 1) {:f :add, :type :info} (add 9 3))))

(deftest each-fault-is-found
  (is (not (valid? 2 (add 5 1) (add 9 1))) "two holders")
  (is (not (valid? 2 (add 9 1) (add 5 2))) "a token that goes back")
  (is (not (valid? 2 (add 5 1) (assoc (add 9 2) :late? true))) "a write after the lock")
  (is (not (valid? 1 (add 5 1) (add 9 2))) "a lost increment")
  (is (not (valid? 3 (add 5 1) (add 9 2))) "a refused write that was applied")
  (is (not (valid? 0)) "nobody got the lock"))
