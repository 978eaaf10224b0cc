(ns jepsen.apexkv.batches-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.batches :as batches]))

(deftest a-read-shows-one-write-or-none
  (is (= [:ok nil] (batches/value [:ok []])))
  (is (= [:ok 3] (batches/value [:ok (repeat batches/size "3")])))
  (is (= [:unknown "TIMEOUT"] (batches/value [:unknown "TIMEOUT"]))))

(deftest a-torn-read-is-found
  (is (= :corrupt (first (batches/value [:ok (cons "2" (repeat (dec batches/size) "3"))]))))
  (is (= :corrupt (first (batches/value [:ok (repeat (dec batches/size) "3")])))))

(deftest a-compare-and-set-becomes-a-write
  (is (= {:f :write, :value [7 2]} (batches/without-cas vector {:f :cas, :value [7 [1 2]]})))
  (is (= {:f :read, :value [7 nil]} (batches/without-cas vector {:f :read, :value [7 nil]}))))
