(ns jepsen.apexkv.workload.batch
  "Registers of many keys each. A write is one MSET, and a read is an MGET or an atomic scan of the prefix. Knossos says of each register
  whether it is linearizable."
  (:require [clojure.string :as str]
            [jepsen [generator :as gen]
                    [independent :as independent]]
            [jepsen.apexkv [apex-store :as apex-store]
                           [batches :as batches]
                           [client :as client]
                           [hosts :as hosts]
                           [outcomes :as outcomes]
                           [store :as store]]
            [jepsen.apexkv.workload [counter :as counter]
                                    [finals :as finals]]
            [jepsen.tests.linearizable-register :as register])
  (:import (io.apexkv.client ApexClient)
           (io.apexkv.client.core KeyValue Scan)
           (redis.clients.jedis Jedis)
           (redis.clients.jedis.exceptions JedisConnectionException JedisDataException)))

(defn- redis
  "The outcome of (call connection words) at any node. It is unknown after an error that begins with UNKNOWN, or if the connection breaks.
  A node that does not answer a PING gets no call, because each unknown write doubles the work of Knossos."
  [test call words]
  (let [sent? (volatile! false)]
    (try
      (with-open [connection (Jedis. ^String (client/address test (rand-nth (:nodes test))) (int hosts/port) (int (:client-timeout test)))]
        (.ping connection)
        (vreset! sent? true)
        [:ok (call connection (into-array String words))])
      (catch JedisDataException e [(if (str/starts-with? (ex-message e) "UNKNOWN") :unknown :failed) (ex-message e)])
      (catch JedisConnectionException e [(if @sent? :unknown :failed) (ex-message e)]))))

(defn- mset [^Jedis connection ^String/1 words] (.mset connection words))

(defn- mget [^Jedis connection ^String/1 words] (remove nil? (.mget connection words)))

(defn- scan [^ApexClient client ^String prefix]
  (apex-store/outcome (mapv KeyValue/.text (.scanAtomic client (Scan/prefix prefix)))))

(defn- run [store k test {:keys [f value] :as op}]
  (let [prefix (str k ":")
        names  (batches/names prefix)]
    (if (= :write f)
      (outcomes/completion op (redis test mset (interleave names (repeat (store/encode value)))) (constantly value))
      (let [scan? (zero? (rand-int 2))
            read  (if scan? (scan (:client store) prefix) (redis test mget names))]
        (outcomes/completion (assoc op :by (if scan? :scan :mget)) (batches/value read) identity)))))

(defn workload [{:keys [nodes per-key-limit]}]
  (let [[keys run] (finals/touched client/key-of (client/keyed "batch-" run))]
    (-> (register/test {:nodes nodes, :per-key-limit per-key-limit, :process-limit 40})
        (update :generator (partial gen/map #(batches/without-cas independent/tuple %)))
        (assoc :client          (client/client run)
               :final-generator (counter/final-reads #(deref keys))
               :key-of          client/key-of))))
