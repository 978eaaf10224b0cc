(ns jepsen.apexkv.nemesis
  "Faults: partitions of several shapes, kills, pauses, clocks, absences, damaged files, servers that change; alone or together. Every operation's
  completion says what really happened on each node, for jepsen.apexkv.evidence."
  (:require [clojure.tools.logging :refer [info]]
            [jepsen [control :as c]
                    [generator :as gen]
                    [nemesis :as nemesis]
                    [net :as net]
                    [util :as util]]
            [jepsen.apexkv [absence :as absence]
                           [apex-store :as apex-store]
                           [client :as client]
                           [clocks :as clocks]
                           [corruption :as corruption]
                           [db :as apex-db]
                           [grudges :as grudges]
                           [hosts :as hosts]
                           [membership :as membership]
                           [preload :as preload]
                           [scripts :as scripts]]
            [jepsen.db :as db]
            [jepsen.nemesis.combined :as combined]))

(defn- flip-flop
  "A fault and its end by turns, each after about `interval` seconds."
  [interval fault end]
  (gen/stagger interval (gen/flip-flop fault (gen/repeat end))))

(defn- on-node
  "What f returns, with the commands that it runs going to one node."
  [test node f]
  (get (c/on-nodes test [node] (fn [_ _] (f))) node))

(defn- open-client ^java.lang.AutoCloseable [test]
  (let [addresses (map (partial client/address test) (:nodes test))]
    (apex-store/open (hosts/seeds (first addresses) addresses) test)))

;; Partitions

(defn- dropped
  "Packets that each node has dropped since the partition began."
  [test]
  (c/on-nodes test (fn [_ _] (parse-long (c/su (c/exec :bash :-c scripts/dropped-packets))))))

(defrecord Partitioner [db]
  nemesis/Reflection
  (fs [_] #{:start-partition :stop-partition})

  nemesis/Nemesis
  (setup! [this test] (net/heal! (:net test) test) this)
  (invoke! [_ test {:keys [f value] :as op}]
    (case f
      :start-partition (let [primaries (when (= :primaries value) (db/primaries db test))
                             grudge    (grudges/grudge value (shuffle (:nodes test)) primaries)]
                         (net/drop-all! test grudge)
                         ;; Who was found to lead: if nobody was, the shape falls back to any node.
                         (assoc op :value [value grudge] :primaries (vec primaries)))
      :stop-partition  (let [packets (dropped test)]
                         (net/heal! (:net test) test)
                         (assoc op :value packets))))
  (teardown! [_ test] (net/heal! (:net test) test)))

(defn- partition-package
  "Partitions that come and go; for the workload `keyspace`, one cut that lasts."
  [{:keys [db nemesis-interval partitions workload]}]
  (let [shapes (vec partitions)
        start  (fn [shape] {:type :info, :f :start-partition, :value shape})
        heal   {:type :info, :f :stop-partition, :value nil}]
    {:nemesis         (->Partitioner db)
     :generator       (if (= "keyspace" workload)
                        (start :halves)
                        (flip-flop nemesis-interval (fn [_ _] (start (rand-nth shapes))) heal))
     :final-generator heal
     :perf            #{{:name "partition", :start #{:start-partition}, :stop #{:stop-partition}, :color "#E9DCA0"}}}))

;; Clocks of the nodes' processes

(defrecord Clocks [seen]
  nemesis/Reflection
  (fs [_] #{:skew-clock :reset-clock})

  nemesis/Nemesis
  (setup! [this _] this)
  (invoke! [_ test {:keys [value] :as op}]
    (assoc op :value
           (c/on-nodes test (keys value)
                       (fn [test node]
                         (let [clock                   (value node)
                               now                     (apex-db/describe test node)
                               {:keys [rate described]} (get @seen node)]
                           (c/su (c/exec hosts/skew-tool (clocks/arguments hosts/skew-file clock)))
                           (swap! seen assoc node {:rate (:rate clock), :described (apex-db/describe test node)})
                           ;; The rate that was in force until now, and what it looked like.
                           {:set clock, :rate rate, :measured (clocks/measured described now)})))))
  (teardown! [_ test]
    (c/with-test-nodes test
      (c/su (c/exec hosts/skew-tool hosts/skew-file :reset)))))

(defn- clock-package [{:keys [nemesis-interval]}]
  (let [reset (fn [test _] {:type :info, :f :reset-clock, :value (zipmap (:nodes test) (repeat clocks/true-clock))})]
    {:nemesis         (->Clocks (atom {}))
     :generator       (flip-flop nemesis-interval
                                 (fn [test _]
                                   {:type :info, :f :skew-clock
                                    :value (zipmap (util/random-nonempty-subset (:nodes test)) (repeatedly #(clocks/skew rand)))})
                                 reset)
     :final-generator (gen/once reset)
     :perf            #{{:name "clock", :start #{:skew-clock}, :stop #{:reset-clock}, :color "#A0E9E3"}}}))

;; A node that returns after its log is gone

(defrecord Absences [db writer]
  nemesis/Reflection
  (fs [_] #{:leave :return})

  nemesis/Nemesis
  (setup! [this test] (assoc this :writer (open-client test)))
  (invoke! [_ test op]
    (let [on      (fn [f node] (on-node test node #(f db test node)))
          cluster {:kill! (partial on db/kill!), :start! (partial on db/start!), :put! (partial apex-store/put-text writer)}]
      (case (:f op)
        :leave  (absence/leave! (:absent db) cluster op)
        :return (absence/return! (:absent db) cluster op))))
  (teardown! [_ _]
    (absence/end! (:absent db))
    (when writer (.close ^java.lang.AutoCloseable writer))))

(defn- absence-package [{:keys [db nemesis-interval]}]
  (let [return {:type :info, :f :return, :value nil}]
    {:nemesis         (->Absences db nil)
     :generator       (flip-flop nemesis-interval
                                 (fn [test _] {:type :info, :f :leave, :value (rand-nth (:nodes test))})
                                 return)
     :final-generator (assoc return :within-ms 60000)
     :perf            #{{:name "absence", :start #{:leave}, :stop #{:return}, :color "#B5E9A0"}}}))

;; Damaged files

(defn- with-store [test f]
  (with-open [client (open-client test)]
    (f (apex-store/->ApexStore client) 60000)))

(defrecord Corruptions [state]
  nemesis/Reflection
  (fs [_] #{:corrupt :scrub :verify-preload})

  nemesis/Nemesis
  (setup! [this test] (with-store test preload/write!) this)
  (invoke! [_ test op]
    (let [cluster {:damage! (fn [node harm] (on-node test node #(apex-db/damage! harm)))
                   :scrub!  (fn [node]
                              (try (on-node test node #(apex-db/scrub! test node))
                                   true
                                   (catch Exception e (info node "is not whole yet:" (ex-message e)))))}]
      (case (:f op)
        :corrupt        (corruption/corrupt! state cluster op)
        :scrub          (corruption/scrub! state cluster op)
        :verify-preload (assoc op :value (with-store test preload/verify)))))
  (teardown! [_ _] (reset! state nil)))

(defn- corruption-package [{:keys [nemesis-interval]}]
  (let [state (atom nil)
        scrub {:type :info, :f :scrub, :value nil}]
    {:nemesis         (->Corruptions state)
     :generator       (flip-flop nemesis-interval
                                 (fn [test _] {:type :info, :f :corrupt, :value [(rand-nth (:nodes test)) (corruption/harm)]})
                                 scrub)
     :final-generator [(gen/time-limit 120 (gen/stagger 0.5 (fn [_ _] (when (:damaged @state) scrub))))
                       {:type :info, :f :verify-preload, :value nil}]
     :perf            #{{:name "corruption", :fs #{:corrupt}, :color "#E9B5A0"}}}))

;; Servers that leave or are lost, and join as new ones

(defn- ask!
  "Runs the command of a step on a node, and returns what it printed."
  [test step node id]
  (let [address (partial client/address test)]
    (on-node test node #(apex-db/apex! test (hosts/change-arguments step id (address node) (map address (:nodes test)))))))

(defn- try-to-ask!
  "The same, but nil if the command fails: other faults may be in its way."
  [test step node id]
  (try (ask! test step node id)
       (catch Exception e (info step "on" node "must be repeated:" (or (:err (ex-data e)) (ex-message e))))))

(defn- steps
  "The cluster, as jepsen.apexkv.membership needs it."
  [test]
  {:leave      (partial try-to-ask! test :leave)
   :replace    (partial try-to-ask! test :replace)
   :join       (fn [node id] (some-> (try-to-ask! test :join node id) hosts/joined-id))
   :await-gone (fn [_ id] (membership/gone? id (util/real-pmap (partial apex-db/describe test) (:nodes test))))
   :wipe       (fn [node _] (on-node test node apex-db/wipe!))
   :start      (fn [node _] (on-node test node #(apex-db/start-node! test node true)))})

(defrecord Changes [members]
  nemesis/Reflection
  (fs [_] #{:begin-change :continue-change})

  nemesis/Nemesis
  (setup! [this test]
    (ask! test :copies (first (:nodes test)) nil)
    this)
  (invoke! [_ test op]
    (case (:f op)
      :begin-change    (membership/begin! members (steps test) (:nodes test) op)
      :continue-change (membership/continue! members (steps test) op)))
  (teardown! [_ _] (membership/end! members)))

(defn- membership-package [{{:keys [members]} :db, :keys [nemesis-interval]}]
  (let [begin    (fn [test _]
                   {:type :info, :f :begin-change, :value [(rand-nth (:nodes test)) (rand-nth (keys membership/plans))]})
        continue {:type :info, :f :continue-change, :value nil}]
    {:nemesis         (->Changes members)
     :generator       (gen/any (gen/stagger (/ nemesis-interval 2) begin) (gen/stagger 0.5 (gen/repeat continue)))
     :final-generator (gen/time-limit 120 (gen/stagger 0.5 (fn [_ _] (when (membership/busy? members) continue))))
     :perf            #{{:name "membership", :fs #{:begin-change}, :color "#D2A0E9"}}}))

;; Processes, and the clocks of whole machines: Jepsen's own

(def ^:private process-targets
  {:kill  [:one :minority :majority :primaries :all]
   :pause [:one :minority :majority :primaries]})

(defn- process-packages
  "Jepsen 0.3.17 reads the targets of pauses from the option :kill too. So both options have the targets of the package's own fault."
  [{:keys [db nemesis-interval nemesis-faults]}]
  (for [[fault targets] process-targets :when (nemesis-faults fault)]
    (combined/db-package {:db       db
                          :faults   #{fault}
                          :interval nemesis-interval
                          :kill     {:targets targets}
                          :pause    {:targets targets}})))

(defn- one-db-nemesis
  "Kills and pauses come in packages of their own, so that neither waits for the other, but there is one nemesis for both."
  [packages]
  (map-indexed (fn [i package] (if (zero? i) package (dissoc package :nemesis))) packages))

(defn- host-clock-package [{:keys [db nemesis-interval nemesis-faults]}]
  (combined/clock-package {:db db, :interval nemesis-interval, :faults (if (:host-clock nemesis-faults) #{:clock} #{})}))

(defn package
  "The nemesis, generator, final generator and shades for plots of the faults that were asked for."
  [{:keys [nemesis-faults] :as opts}]
  (combined/compose-packages
    (concat (when (:partition nemesis-faults) [(partition-package opts)])
            (one-db-nemesis (process-packages opts))
            (when (:clock nemesis-faults) [(clock-package opts)])
            (when (:host-clock nemesis-faults) [(host-clock-package opts)])
            ;; Last, because their final operations wait for the cluster: the other faults must have ended.
            (when (:membership nemesis-faults) [(membership-package opts)])
            (when (:absence nemesis-faults) [(absence-package opts)])
            (when (:corruption nemesis-faults) [(corruption-package opts)]))))
