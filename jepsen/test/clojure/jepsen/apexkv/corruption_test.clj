(ns jepsen.apexkv.corruption-test
  (:require [clojure.test :refer [deftest is]]
            [jepsen.apexkv.corruption :as corruption]
            [jepsen.apexkv.evidence :as evidence]
            [jepsen.apexkv.preload :as preload]
            [jepsen.apexkv.store :as store]))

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

(deftest kinds-of-files-take-turns-and-a-missing-kind-catches-up
  (let [state (atom nil)
        hit   (fn [missing]
                (let [cluster {:damage! (fn [_ harm] (if (= missing (:kind harm)) [:none] [:damaged 0])), :scrub! any?}
                      op      (corruption/corrupt! state cluster {:value ["n1" (corruption/harm)]})]
                  (corruption/scrub! state cluster {})
                  (:kind (:harm op))))]
    (is (= ["snapshot" "table" "wal" "superblock" "table"] (mapv hit ["table" nil nil nil nil])))))

(deftest preloaded-keys-that-are-absent-altered-or-unreadable-are-lost
  (let [reads (atom {})
        store (reify store/Store
                (put-value [_ k v] (swap! reads assoc k (store/decoded [:ok (store/encode v)])) [:ok true])
                (get-value [_ k] (@reads k)))]
    (preload/write! store 0)
    (is (= {:intact 48, :lost []} (preload/verify store 0)))
    (swap! reads assoc "preload-1" [:ok nil], "preload-2" (@reads "preload-0"), "preload-3" [:failed "BUSY"])
    (is (= {:intact 45, :lost ["preload-1" "preload-2" "preload-3"]} (preload/verify store 0)))))

(defn- facts [& lines]
  {"n1" (evidence/log-facts (concat ["{\"message\":\"node starts\"}" "{\"message\":\"RECOVERED\",\"bootCounter\":1}"] lines))})

(deftest a-corruption-counts-if-it-was-repaired-and-none-may-be-left
  (let [damaged  (fn [kind] {:f :corrupt, :value {"n1" [:damaged 4096]}, :harm {:kind kind}})
        healed   {:f :scrub, :value {"n1" [:healed]}}
        ops      [(damaged "table") healed (damaged "snapshot") healed {:f :verify-preload, :value {:lost []}}]
        repaired "{\"message\":\"DAMAGE_REPAIRED: the damaged table is replaced\",\"file\":\"table-0000002f1c09a4e3\"}"
        cut-read "{\"level\":\"ERROR\",\"message\":\"a disk operation failed: it ends\",\"operation\":\"READ\"}"
        valid?   (fn [faults ops facts] (:valid? (evidence/verdict faults ops facts)))]
    (is (true? (valid? #{:corruption} ops (facts cut-read repaired))))
    (is (= [{:table 1, :snapshot 1, :wal 0, :superblock 0} {:table 1, :snapshot 0, :wal 0, :superblock 0}]
           ((juxt :damaged-by-kind :repaired-by-kind) (:corruption (evidence/effects ops (facts repaired))))))
    (is (false? (valid? #{:corruption} ops (facts))) "it missed all that matters")
    (is (false? (valid? #{:corruption} ops (facts "{\"message\":\"DAMAGE_REPAIRED\",\"file\":\"wal-1\"}"))) "no table was repaired")
    (is (false? (valid? #{:corruption} (assoc ops 0 (damaged "wal")) (facts repaired))) "no table was hit")
    (is (false? (valid? #{:corruption} (assoc ops 2 (damaged "wal")) (facts repaired))) "no snapshot was hit")
    (is (false? (valid? #{:corruption} (assoc-in ops [4 :value :lost] ["preload-1"]) (facts repaired))))
    (is (false? (valid? #{:corruption} (pop ops) (facts repaired))) "the preloaded keys were not verified")
    (is (false? (valid? #{:corruption} (conj ops (damaged "wal")) (facts repaired))))
    (is (false? (valid? #{:corruption} ops (facts repaired "{\"level\":\"ERROR\"}"))))
    (is (false? (valid? #{} [] (facts cut-read))) "only this fault excuses a failed read")))
