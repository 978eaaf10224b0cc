(ns jepsen.apexkv.apex-store
  "ApexKV as a store, by its Java client."
  (:require [jepsen.apexkv [store :as store]
                           [txn :as txn]])
  (:import (io.apexkv.client ApexClient FailedException Lock UnknownOutcomeException)
           (io.apexkv.client.core ClusterDescription ClusterDescription$GroupStatus ClusterDescription$Member ClusterDescription$Role
                                  OperationResult Transaction TransactionResult)
           (java.time Duration)))

(defn open
  "A client with a session of its own, which it opens with its first write."
  ^ApexClient [seeds {:keys [client-timeout attempt-timeout]}]
  (-> (ApexClient/builder seeds)
      (.timeout (Duration/ofMillis client-timeout))
      (.attemptTimeout (Duration/ofMillis (min attempt-timeout client-timeout)))
      (.build)))

(defmacro outcome
  "How a call ended, as jepsen.apexkv.outcomes says. The client promises that FAILED is definite; of any other exception nobody knows."
  [call]
  `(try [:ok ~call]
        (catch FailedException e# [:failed (ex-message e#)])
        (catch UnknownOutcomeException e# [:unknown (ex-message e#)])
        (catch Exception e# [:unknown (str e#)])))

(defn put-text
  "Writes a text as it is, and returns the outcome."
  [^ApexClient client ^String k ^String text]
  (outcome (do (.put client k text) true)))

(defn unlock
  "Gives a lock up, and returns the outcome."
  [^ApexClient client ^Lock lock]
  (outcome (.transact client (.dropTicket (Transaction.) (.name lock) (.token lock)))))

(defn- with-steps ^Transaction [^Transaction transaction steps]
  (doseq [[f ^String k ^String text] steps]
    (if (= :get f) (.get transaction k) (.append transaction k text)))
  transaction)

(defn- texts [^TransactionResult result]
  (mapv #(.orElse (.text ^OperationResult %) nil) (.results result)))

(defn- run-plain [^ApexClient client steps]
  (texts (.transact client (with-steps (Transaction.) steps))))

(defn- run-guarded
  "Reads the keys, and overwrites the lists if no key has changed. Otherwise the same transaction runs the steps, so it never aborts.
  A partition compares when it prepares, and writes when it commits. So a write that passes its lock is lost, which Elle sees."
  [^ApexClient client steps]
  (let [ks              (distinct (map second steps))
        seen            (zipmap ks (run-plain client (for [k ks] [:get k])))
        [answer writes] (txn/applied seen steps)
        transaction     (Transaction.)]
    (doseq [^String k ks :let [^String text (seen k)]]
      (if text (.ifValue transaction k text) (.ifAbsent transaction k)))
    (doseq [[^String k ^String text] writes]
      (.put transaction k text))
    (let [result (.transact client (with-steps (.otherwise transaction) steps))]
      (if (.succeeded result) answer (texts result)))))

(defrecord ApexStore [^ApexClient client]
  store/Store
  (get-value [_ k]
    ;; Decoded outside: a text that nobody wrote is an answer, not a call that went wrong.
    (store/decoded (outcome (.orElse (.get client ^String k) nil))))
  (put-value [_ k v]
    (put-text client k (store/encode v)))
  (cas-value [_ k old new]
    (outcome (.compareAndSet client ^String k ^String (store/encode old) ^String (store/encode new))))

  txn/Transactor
  (transact [_ steps]
    (let [guarded? (and (some #(= :append (first %)) steps) (zero? (rand-int 2)))]
      (outcome (if guarded? (run-guarded client steps) (run-plain client steps)))))

  java.lang.AutoCloseable
  (close [_] (.close client)))

(defn describe
  "What the node at an address says of itself: its boot counter, for how long it has been up by its own clock, whether it leads, whether it
  follows somebody, and the ids of the cluster's servers. Nil if it does not answer."
  [address millis]
  (with-open [client (open address {:client-timeout millis, :attempt-timeout millis})]
    (try
      (let [^ClusterDescription d (.describe client ^String address)
            groups                (.groups d)]
        {:boot-counter (.bootCounter d)
         :up-nanos     (.upNanos d)
         :at-nanos     (System/nanoTime)
         :servers      (into #{} (map #(long (.node ^ClusterDescription$Member %))) (.members d))
         :leads?       (boolean (some #(= ClusterDescription$Role/LEADER (.role ^ClusterDescription$GroupStatus %)) groups))
         :follows?     (every? #(pos? (.leader ^ClusterDescription$GroupStatus %)) groups)})
      (catch io.apexkv.client.ApexException _ nil))))
