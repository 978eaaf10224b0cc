(ns jepsen.apexkv.apex-keyspace
  "A sloppy keyspace of ApexKV, by single frames to one node. The Java client would find the other nodes, and so would cross the cut: Jepsen's
  machine is on neither side of it. Calls return outcomes, as jepsen.apexkv.outcomes says."
  (:require [jepsen.apexkv.outcomes :as outcomes])
  (:import (io.apexkv.kernel.map KeyspaceCodec KeyspaceSettings MapChange$CreateKeyspace MapCodec)
           (io.apexkv.kernel.wire ClientAnswer ClientCommand ClientFrame KeyspaceFrames)
           (java.io ByteArrayOutputStream DataInputStream DataOutputStream IOException)
           (java.net ConnectException InetSocketAddress Socket)
           (java.nio ByteBuffer)))

(def ^:private ^String keyspace "jepsen")

(def ^:private settings "Three copies, R = W = 2, and a grace time of one second." (KeyspaceSettings. keyspace 3 2 2 true 1000))

(def ^:private no-payload (ByteBuffer/allocate 0))

(defn- receive ^ByteBuffer [^Socket socket length]
  (let [bytes (byte-array length)]
    (.readFully (DataInputStream. (.getInputStream socket)) bytes)
    (ByteBuffer/wrap bytes)))

(defn- exchange
  "[code payload] of the answer to one frame, on a connection of its own. A node is {:address, :timeout-ms}."
  [{:keys [^InetSocketAddress address timeout-ms]} command ^ByteBuffer payload]
  (with-open [socket (Socket.)]
    (let [header-bytes ClientFrame/HEADER_BYTES
          request      (ByteBuffer/allocate (+ header-bytes (.remaining payload)))]
      (ClientFrame/header request 0 command 0 0 (.remaining payload) 1)
      (.put request header-bytes payload (.position payload) (.remaining payload))
      (doto socket (.setSoTimeout timeout-ms) (.connect address timeout-ms))
      (.write (.getOutputStream socket) (.array request))
      (let [header (receive socket header-bytes)]
        [(ClientFrame/command header 0) (receive socket (- (ClientFrame/lengthOf header 0 header-bytes) header-bytes))]))))

(defn- text-from [^ByteBuffer payload offset]
  (String. (.array payload) (int offset) (int (- (.limit payload) offset)) "US-ASCII"))

(defn- ask
  "The outcome of a command; `decode` makes its value of the answer's payload."
  [node command payload decode]
  (try (let [[code body] (exchange node command payload)]
         (if (#{ClientAnswer/ERROR ClientAnswer/REDIRECT} code)
           (let [message (text-from body Integer/BYTES)]
             [(if (= "UNKNOWN" (outcomes/word message)) :unknown :failed) message])
           [:ok (decode body)]))
       (catch ConnectException e [:failed (str e)])
       (catch IOException e [:unknown (str e)])))

(defn- in-keyspace [operation strings]
  (let [bytes  (ByteArrayOutputStream.)
        out    (DataOutputStream. bytes)
        string (fn [^String text] (doto out (.writeInt (count text)) (.writeBytes text)))]
    (string keyspace)
    (.writeByte out operation)
    (run! string strings)
    (ByteBuffer/wrap (.toByteArray bytes))))

(defn- stamped [^ByteBuffer body]
  (let [flag? #(pos? (bit-and % (.get body KeyspaceFrames/FLAGS_AT)))]
    {:text    (when (flag? KeyspaceFrames/FOUND) (text-from body KeyspaceFrames/VALUE_AT))
     :stamp   [(.getLong body KeyspaceFrames/TIME_AT) (Integer/toUnsignedLong (.getInt body KeyspaceFrames/ORIGIN_AT))]
     :sloppy? (flag? KeyspaceFrames/SLOPPY)}))

(defn call
  "Carries out a :put, :delete or :read of ASCII texts. Its value is {:text, :stamp, :sloppy?}."
  [node f k text]
  (ask node
       ClientCommand/IN_KEYSPACE
       (case f
         :put    (in-keyspace ClientCommand/PUT [k text])
         :delete (in-keyspace ClientCommand/DEL [k])
         :read   (in-keyspace ClientCommand/GET [k]))
       stamped))

(defn create
  "Makes the keyspace, if the node leads group 0."
  [node]
  (ask node ClientCommand/CHANGE_MAP (MapCodec/encode (MapChange$CreateKeyspace. settings)) (constantly nil)))

(defn- holding
  "What a node has of the keyspace; nil if it does not tell."
  [node id]
  (let [[kind report] (ask node ClientCommand/GET_KEYSPACES no-payload #(KeyspaceCodec/decodeReport % 0 (.limit ^ByteBuffer %)))]
    (when-let [held (when (= :ok kind) (.holding report id))]
      {:tombstones (.tombstones held), :hints (.hints held), :digests (vec (.digests held))})))

(defn survey
  "What the nodes have of the keyspace, as jepsen.apexkv.convergence describes it. The first node is server 1."
  [nodes]
  (ask (first nodes)
       ClientCommand/GET_MAP
       no-payload
       (fn [^ByteBuffer body]
         (when-let [row (-> (MapCodec/decodeReport body 0 (.limit body)) .map .keyspaces (.named keyspace))]
           {:copies   (mapv #(mapv long %) (.copies row))
            :holdings (into {} (map-indexed (fn [i node] [(inc i) (holding node (.id row))])) nodes)}))))
