(ns jepsen.apexkv.etcd-store
  "ApexKV's etcd endpoint as a store, by jetcd. No error of gRPC counts as definite."
  (:require [jepsen.apexkv [store :as store]
                           [txn :as txn]])
  (:import (io.etcd.jetcd ByteSequence Client KV KeyValue Watch)
           (io.etcd.jetcd.kv GetResponse PutResponse TxnResponse)
           (io.etcd.jetcd.op Cmp Cmp$Op CmpTarget Op)
           (io.etcd.jetcd.options GetOption PutOption WatchOption)
           (io.etcd.jetcd.watch WatchEvent WatchResponse)
           (java.nio.charset StandardCharsets)
           (java.util ArrayList)
           (java.util.concurrent Future LinkedBlockingQueue TimeUnit)
           (java.util.function Consumer)))

(defn- ->bytes ^ByteSequence [^String text] (ByteSequence/from text StandardCharsets/UTF_8))

(defn- text [^KeyValue found] (some-> found .getValue (.toString StandardCharsets/UTF_8)))

(defn- revision [^KeyValue found] (if found (.getModRevision found) 0))

(defn- only [^GetResponse answer] (first (.getKvs answer)))

(defn- equal [k target] (Cmp. (->bytes k) Cmp$Op/EQUAL target))

(defn- put-op [k text] (Op/put (->bytes k) (->bytes text) PutOption/DEFAULT))

(defn- keys-of ^KV [store] (.getKVClient ^Client (:client store)))

(defn- answer [store ^Future call] (.get call (:millis store) TimeUnit/MILLISECONDS))

(defmacro ^:private or-unknown [outcome]
  `(try ~outcome (catch Exception e# [:unknown (str (or (ex-cause e#) e#))])))

(defn- commit ^TxnResponse [store comparisons ops]
  (answer store (-> (.txn (keys-of store)) (.If (into-array Cmp comparisons)) (.Then (into-array Op ops)) .commit)))

(defn put-text
  "The outcome of a write. Its answer is the revision."
  [store k text]
  (or-unknown [:ok (-> ^PutResponse (answer store (.put (keys-of store) (->bytes k) (->bytes text))) .getHeader .getRevision)]))

(defn- read-then-write
  "etcd can't append. So one transaction reads all keys, and a second one writes if none of them has changed."
  [store steps]
  (let [ks             (distinct (map second steps))
        reads          (commit store [] (for [k ks] (Op/get (->bytes k) GetOption/DEFAULT)))
        found          (zipmap ks (map only (.getGetResponses reads)))
        [texts writes] (txn/applied (update-vals found text) steps)]
    (if (or (empty? writes)
            (.isSucceeded (commit store
                                  (for [[k version] found] (equal k (CmpTarget/modRevision (revision version))))
                                  (for [[k text] writes] (put-op k text)))))
      [:ok texts]
      [:failed "CONTENTION: another transaction came first"])))

(defrecord EtcdStore [^Client client millis watch]
  store/Store
  (get-value [this k]
    (store/decoded (or-unknown [:ok (text (only (answer this (.get (keys-of this) (->bytes k)))))])))
  (put-value [this k v]
    (let [[kind :as outcome] (put-text this k (store/encode v))]
      (if (= :ok kind) [:ok true] outcome)))
  (cas-value [this k old new]
    (let [target (if (nil? old) (CmpTarget/version 0) (CmpTarget/value (->bytes (store/encode old))))]
      (or-unknown [:ok (.isSucceeded (commit this [(equal k target)] [(put-op k (store/encode new))]))])))

  txn/Transactor
  (transact [this steps] (or-unknown (read-then-write this steps)))

  java.lang.AutoCloseable
  (close [_] (.close client)))

(defn open
  "A store on one endpoint. jetcd must not repeat requests, because it could apply a write twice."
  [address {:keys [client-timeout]}]
  (let [client (-> (Client/builder) (.endpoints ^String/1 (into-array [(str "http://" address)])) (.retryMaxAttempts 0) .build)]
    (->EtcdStore client client-timeout (atom nil))))

(defn- begin-watch
  "[id queue] of a watch from the first revision on. The queue gets [revision number]."
  [^Client client prefix]
  (let [queue (LinkedBlockingQueue.)]
    (.watch (.getWatchClient client) (->bytes prefix) (-> (WatchOption/builder) (.isPrefix true) (.withRevision 1) .build)
            (Watch/listener (reify Consumer
                              (accept [_ response]
                                (doseq [^WatchEvent event (.getEvents ^WatchResponse response)
                                        :let [version (.getKeyValue event)]]
                                  (.add queue [(revision version) (parse-long (text version))]))))))
    [(random-uuid) queue]))

(defn poll
  "The outcome of a poll of jepsen.apexkv.changes. The store's watch begins with the first one."
  [{:keys [client watch]} prefix]
  (or-unknown
    (let [[id ^LinkedBlockingQueue queue] (or @watch (reset! watch (begin-watch client prefix)))
          changes                         (ArrayList.)]
      (.drainTo queue changes)
      [:ok {:watch id, :changes (vec changes)}])))
