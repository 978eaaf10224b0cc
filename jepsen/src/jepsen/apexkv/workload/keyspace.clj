(ns jepsen.apexkv.workload.keyspace
  "Writes and deletions in a sloppy keyspace, on both sides of one long cut. jepsen.apexkv.convergence judges."
  (:require [jepsen [checker :as checker]
                    [client :as jepsen-client]
                    [generator :as gen]]
            [jepsen.apexkv [apex-keyspace :as apex-keyspace]
                           [client :as client]
                           [convergence :as convergence]
                           [hosts :as hosts]
                           [options :as options]
                           [outcomes :as outcomes]])
  (:import (java.net InetSocketAddress)))

(def ^:private old-keys "So many keys are written before the cut." 200)

(def ^:private survey-seconds "How long a round waits until nothing remains." 120)

(def ^:private read-seconds "How long a round may take to read all keys. A long cut leaves thousands, so all clients read." 240)

(defn- reach [test node]
  {:address (InetSocketAddress. ^String (client/address test node) (int hosts/port)), :timeout-ms (:client-timeout test)})

(defn- repeat-until
  "The first result of f that is good, or else the last one after so many seconds."
  [good? seconds f]
  (let [deadline (+ (System/nanoTime) (* seconds 1e9))]
    (loop []
      (let [result (f)]
        (if (or (good? result) (< deadline (System/nanoTime)))
          result
          (do (Thread/sleep 100) (recur)))))))

(defn- await-survey [test round]
  (repeat-until (fn [[kind survey]] (and (= :ok kind) (empty? (convergence/remains round survey))))
                survey-seconds
                #(apex-keyspace/survey (map (partial reach test) (:nodes test)))))

(defn- access
  "The completion of an operation on a key. A sloppy read proves nothing, so it fails."
  [test node {:keys [f key value] :as op}]
  (let [[kind answer :as outcome] (apex-keyspace/call (reach test node) f key value)
        op                        (cond-> (assoc op :node node) (= :ok kind) (merge (select-keys answer [:stamp :sloppy?])))]
    (outcomes/completion op
                         (if (and (= :read f) (:sloppy? op)) [:failed "SLOPPY: no quorum of copies"] outcome)
                         #(if (= :read f) (:text %) value))))

(defrecord KeyspaceClient [touched node]
  jepsen-client/Client
  (open! [this _ node] (assoc this :node node))

  (setup! [_ _])

  (invoke! [_ test op]
    (case (:f op)
      :create (let [tries (map #(apex-keyspace/create (reach test %)) (:nodes test))]
                (outcomes/completion op (or (some #(when (= :ok (first %)) %) tries) (last tries)) identity))
      :survey (outcomes/completion op (await-survey test (:round op)) identity)
      :read   (repeat-until #(= :ok (:type %)) 10 #(access test node op))
      (do (swap! touched conj (:key op))
          (access test node op))))

  (teardown! [_ _])

  (close! [_ _]))

(defn- put [k text] {:f :put, :key k, :value text})
(defn- delete [k] {:f :delete, :key k})

(defn- writes
  "Without end. Both sides fight for a few hot keys. A rare key gets at most three writes, so no later one hides a loss. And each old key
  is deleted at most once; these deletions are spread over the whole cut."
  [{:keys [keys rate time-limit]}]
  (let [period (max 5 (long (/ (* rate time-limit) old-keys)))]
    (for [n (range)
          :let [k (if (< (rand) 0.5) (str "hot-" (rand-int keys)) (str "rare-" (quot n 3)))]]
      (cond
        (and (zero? (mod n period)) (< (quot n period) old-keys)) (delete (str "old-" (quot n period)))
        (< (rand) 0.25)                                           (delete k)
        :else                                                     (put k (str n))))))

(defn workload [{:keys [nemesis-faults time-limit] :as opts}]
  (let [touched (atom #{})
        round   (fn [round]
                  (gen/phases {:f :survey, :round round, :final? true}
                              (gen/time-limit read-seconds (delay (for [k @touched] {:f :read, :key k, :round round, :final? true})))))]
    {:client          (->KeyspaceClient touched nil)
     :first-generator (gen/phases (gen/on-threads #{0} (gen/until-ok (gen/delay 1 (gen/repeat 30 {:f :create}))))
                                  {:f :survey, :round :created}
                                  (for [i (range old-keys)] (put (str "old-" i) (str "old-" i))))
     :generator       (writes opts)
     ;; One more second, because it takes a moment to make the cut.
     :time-limit      (+ options/calm-seconds 1 time-limit)
     :rest-seconds    0
     :final-generator (gen/phases (round :healed) (round :forgotten))
     :key-of          :key
     :checker         (reify checker/Checker
                        (check [_ _ history _] (convergence/verdict (= #{:partition} nemesis-faults) history)))}))
