(ns jepsen.apexkv.changes-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.changes :as changes]))

(def ^:private writes
  (concat (for [n (range 5)] {:f :write, :type :invoke, :value n})
          (for [n (range 3)] {:f :write, :type :ok, :value [(+ 10 n) n]})
          [{:f :write, :type :info, :value 3} {:f :write, :type :fail, :value 4}]))

(defn- poll [watch & changes] {:f :poll, :type :ok, :value {:watch watch, :changes changes}})
(defn- valid? [& polls] (:valid? (changes/verdict (concat writes polls))))

(deftest watches-may-begin-and-end-anywhere
  (is (valid? (poll :a [10 0]) (poll :b [12 2] [13 3]) (poll :a) (poll :a [11 1]))))

(deftest each-fault-is-found
  (is (not (valid? (poll :a [10 0]) (poll :a [12 2]))) "a gap")
  (is (not (valid? (poll :a [10 0] [11 1]) (poll :a [11 1]))) "twice")
  (is (not (valid? (poll :a [11 1] [10 0]))) "out of order")
  (is (not (valid? (poll :a [10 3]))) "another value")
  (is (not (valid? (poll :a [13 4]))) "a write that failed")
  (is (not (valid? (poll :a))) "nothing at all"))
