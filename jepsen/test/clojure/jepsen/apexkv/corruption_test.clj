(ns jepsen.apexkv.corruption-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.corruption :as corruption]
            [jepsen.apexkv.evidence :as evidence]))

(deftest the-next-node-is-damaged-only-when-the-last-has-healed
  (let [state   (atom nil)
        whole?  (atom false)
        cluster {:damage! (fn [node _] (if (= "n3" node) [:none] [:damaged 4096])), :scrub! (fn [_] @whole?)}
        corrupt (fn [node] (:value (corruption/corrupt! state cluster {:value [node (corruption/harm)]})))
        scrub   (fn [] (:value (corruption/scrub! state cluster {})))]
    (is (= {"n3" [:none]} (corrupt "n3")))
    (is (= {} (scrub)))
    (is (= {"n1" [:damaged 4096]} (corrupt "n1")))
    (is (= {"n1" [:not-healed]} (scrub)))
    (is (= {"n1" [:not-healed]} (corrupt "n2")))
    (reset! whole? true)
    (is (= {"n1" [:healed]} (scrub)))
    (is (= {"n2" [:damaged 4096]} (corrupt "n2")))))

(defn- facts [& lines]
  {"n1" (evidence/log-facts (concat ["{\"message\":\"node starts\"}" "{\"message\":\"RECOVERED\",\"bootCounter\":1}"] lines))})

(deftest a-corruption-counts-if-it-was-repaired-and-none-may-be-left
  (let [damaged  {:f :corrupt, :value {"n1" [:damaged 4096]}}
        healed   {:f :scrub, :value {"n1" [:healed]}}
        repaired "{\"message\":\"DAMAGE_REPAIRED: the log lacks no committed entry\"}"
        cut-read "{\"level\":\"ERROR\",\"message\":\"a disk operation failed: it ends\",\"operation\":\"READ\"}"
        valid?   (fn [faults ops facts] (:valid? (evidence/verdict faults ops facts)))]
    (is (true? (valid? #{:corruption} [damaged healed] (facts cut-read repaired))))
    (is (false? (valid? #{:corruption} [damaged healed] (facts))) "it missed all that matters")
    (is (false? (valid? #{:corruption} [damaged healed damaged] (facts repaired))))
    (is (false? (valid? #{:corruption} [damaged healed] (facts repaired "{\"level\":\"ERROR\"}"))))
    (is (false? (valid? #{} [] (facts cut-read))) "only this fault excuses a failed read")))
