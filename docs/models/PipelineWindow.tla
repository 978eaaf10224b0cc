---------------------------- MODULE PipelineWindow ----------------------------
(* Connections send pipelines through their nodes. Each key has its own leader, *)
(* which is another node. A node waits for each receipt, or reserves the rest   *)
(* of a pipeline and then sends it at once. Reservations may lapse at any time. *)
\* Each value of Bug breaks one rule:
\*  - SharesAcrossNodes: Only the windows of one node may share a key.
\*  - IgnoresReservation: Another node's request waits for a reserved key.
\*  - PlacesLapsed: A request whose reservation has lapsed fails.
\*  - PassesHeld: A node's request passes its own reservation only if no request is held.
EXTENDS Naturals, Sequences
CONSTANTS Bug

Keys == {"x", "y"}
Nodes == 1..2
Connections == 1..2
Program == <<(<<"x", "y">>), (<<"y", "x">>)>>
Requests == Connections \X (1..2)
Key(r) == Program[r[1]][r[2]]

VARIABLES
  node,      \* by connection
  state,     \* by request, at its node: "queued", "asked", "granted", "plain" or "window"
  reserved,  \* the requests that have a reservation at their leader
  link,      \* by node and key: the requests on their way
  held,      \* by key: the requests that wait at the leader
  log,       \* by key: the requests that have their place
  ended      \* the requests that have their place, or have failed
vars == <<node, state, reserved, link, held, log, ended>>

Init ==
  /\ node \in {<<1, 1>>, <<1, 2>>} /\ state = [r \in Requests |-> "queued"]
  /\ reserved = {} /\ ended = {} /\ link = [n \in Nodes |-> [k \in Keys |-> <<>>]]
  /\ held = [k \in Keys |-> <<>>] /\ log = [k \in Keys |-> <<>>]

Node(r) == node[r[1]]
Of(c) == {r \in Requests : r[1] = c}
Owners(k) == {Node(r) : r \in {r \in reserved : Key(r) = k}}
Set(rs, s) == state' = [r \in Requests |-> IF r \in rs THEN s ELSE state[r]]

\* No pipeline has a key twice, so each link gets at most one request.
Send(rs, s) ==
  /\ Set(rs, s) /\ UNCHANGED <<node, reserved, held, log, ended>>
  /\ link' = [n \in Nodes |-> [k \in Keys |->
       LET new == {r \in rs : Node(r) = n /\ Key(r) = k}
       IN IF new = {} THEN link[n][k] ELSE Append(link[n][k], CHOOSE r \in new : TRUE)]]

Ask(c) ==
  /\ \A r \in Of(c) : state[r] = "queued"
  /\ Set(Of(c), "asked") /\ UNCHANGED <<node, reserved, link, held, log, ended>>

Grant(r) ==
  /\ state[r] = "asked" /\ held[Key(r)] = <<>>
  /\ Owners(Key(r)) \subseteq {Node(r)} \/ Bug = "SharesAcrossNodes"
  /\ Set({r}, "granted") /\ reserved' = reserved \cup {r}
  /\ UNCHANGED <<node, link, held, log, ended>>

\* The node may stop after any granted request. Lapse also stands for its CANCEL.
SendWindow(c) ==
  \E last \in 1..2 :
    LET window == {r \in Of(c) : r[2] <= last}
    IN /\ \A r \in window : state[r] = "granted"
       /\ Send(window, "window")

SendPlain(r) ==
  /\ state[r] \notin {"plain", "window"}
  /\ r[2] = 1 \/ <<r[1], 1>> \in ended \/ state[<<r[1], 1>>] = "window"
  /\ Send({r}, "plain")

Lapse(r) ==
  /\ r \in reserved /\ reserved' = reserved \ {r}
  /\ UNCHANGED <<node, state, link, held, log, ended>>

End(r) ==
  /\ ended' = ended \cup {r} /\ reserved' = reserved \ {r}
  /\ IF state[r] = "plain" \/ r \in reserved \/ Bug = "PlacesLapsed"
       THEN log' = [log EXCEPT ![Key(r)] = Append(@, r)]
       ELSE UNCHANGED log

\* The reserved requests of one node keep their order.
MayGo(r, before) ==
  IF state[r] = "window"
    THEN \A i \in DOMAIN before : state[before[i]] # "window" \/ Node(before[i]) # Node(r)
    ELSE Owners(Key(r)) = {} \/ Bug = "IgnoresReservation"

\* A leader may hold any request, as for log capacity.
Arrive(n, k) ==
  /\ link[n][k] # <<>> /\ link' = [link EXCEPT ![n][k] = Tail(@)] /\ UNCHANGED <<node, state>>
  /\ LET r == Head(link[n][k])
         passes == state[r] = "plain" /\ Owners(k) = {n} /\ (held[k] = <<>> \/ Bug = "PassesHeld")
     IN \/ (MayGo(r, held[k]) \/ passes) /\ End(r) /\ UNCHANGED held
        \/ held' = [held EXCEPT ![k] = Append(@, r)] /\ UNCHANGED <<reserved, log, ended>>

Release(k) ==
  \E i \in DOMAIN held[k] :
    /\ MayGo(held[k][i], SubSeq(held[k], 1, i - 1)) /\ End(held[k][i])
    /\ held' = [held EXCEPT ![k] = SelectSeq(@, LAMBDA r : r # held[k][i])]
    /\ UNCHANGED <<node, state, link>>

Next ==
  \/ \E c \in Connections : Ask(c) \/ SendWindow(c)
  \/ \E r \in Requests : Grant(r) \/ SendPlain(r) \/ Lapse(r)
  \/ \E k \in Keys : Release(k) \/ \E n \in Nodes : Arrive(n, k)

Spec == Init /\ [][Next]_vars

\* Any request may be a read or a write. The only cycle is that both pipelines run backwards.
InOrder == ~(log["x"] = <<(<<2, 2>>), (<<1, 1>>)>> /\ log["y"] = <<(<<1, 2>>), (<<2, 1>>)>>)
===============================================================================
