(ns jepsen.apexkv.membership
  "The fault `membership`: a server leaves or is lost, and its host joins again as a new server with an empty disk. Needs no Jepsen.

  One change runs at a time, in the steps of `plans`. It ends when the old server is gone from the cluster's map. Only then no group
  needs that server, and the next disk may be wiped.

  The nemesis is one thread, and other faults may leave no majority. So another thread repeats each step that needs the cluster, and
  the other faults go on meanwhile. The nemesis itself kills and starts, so that the history has these in their true order.

  `state` is an atom with the current :change, and by node the :ids of servers that joined. `cluster` is a map from each step to a
  function of the node and the old server's id. :wipe and :start answer like jepsen.apexkv.scripts. The others answer nil or false if
  they must be repeated, and :join answers the new id."
  (:require [jepsen.apexkv.hosts :as hosts]))

(def plans
  "The steps of each kind of change."
  {:leave   [:leave :await-gone :wipe :join :start]
   :replace [:wipe :replace :join :start :await-gone]})

(def ^:private needs-the-cluster? #{:leave :replace :join :await-gone})

(def ^:private retry-ms 500)

(defn joined?
  "Whether a node's server is no founder."
  [state node]
  (contains? (:ids @state) node))

(defn busy?
  "Whether a change is under way."
  [state]
  (some? (:change @state)))

(defn away?
  "Whether a node is between its wipe and its new server's first start. The end of another fault must not start it."
  [state node]
  (let [{:keys [steps] :as change} (:change @state)]
    (boolean (and (= node (:node change)) (some #{:start} steps) (not-any? #{:wipe} steps)))))

(defn gone?
  "Whether most nodes describe a cluster without a server. One node is not enough: its map may be older than that server's join.
  `descriptions` has nil for each node that does not answer."
  [id descriptions]
  (< (count descriptions) (* 2 (count (filter #(and % (not (contains? (:servers %) id))) descriptions)))))

(defn- repeat!
  "Calls f until it answers something, or until the promise `ended` is delivered."
  [f ended]
  (or (f)
      (when-not (deref ended retry-ms false)
        (recur f ended))))

(defn- go-on!
  "Makes these the remaining steps, and begins the first if it needs the cluster."
  [state cluster {:keys [node id ended] :as change} [step :as steps]]
  (swap! state assoc :change
         (when step
           (assoc change
                  :steps steps
                  :task  (when (needs-the-cluster? step) (future (repeat! #((cluster step) node id) ended)))))))

(defn begin!
  "Begins the change that is the operation's value, [node plan]. Does nothing if one is under way. Returns the completion."
  [state cluster nodes {[node plan] :value, :as op}]
  (if (busy? state)
    (assoc op :value {})
    (let [id (get-in @state [:ids node] (hosts/node-id nodes node))]
      (go-on! state cluster {:node node, :id id, :plan plan, :ended (promise)} (plans plan))
      (assoc op :value {node [:server id]}, :begun plan))))

(defn continue!
  "Ends the current step, if it can end now. Returns the completion; it has that :step, and the plan as :finished after the last one."
  [state cluster op]
  (let [{:keys [node id plan task], [step & more] :steps, :as change} (:change @state)]
    (if (or (nil? change) (and task (not (realized? task))))
      (assoc op :value {})
      (let [answer (if task @task ((cluster step) node id))]
        (when (= :join step) (swap! state assoc-in [:ids node] answer))
        (go-on! state cluster change more)
        (cond-> (assoc op :step step, :value {node (cond (= :join step) [:server answer], task [:server id], :else answer)})
          (nil? more) (assoc :finished plan))))))

(defn end!
  "Gives up the current change, if there is one."
  [state]
  (some-> (:ended (:change @state)) (deliver true)))
