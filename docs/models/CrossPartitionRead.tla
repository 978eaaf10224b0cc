------------------------- MODULE CrossPartitionRead -------------------------
(* One read of two partitions, each with one key and two replicas. Readers  *)
(* change nothing, so one stands for many. Holds only remove schedules, so  *)
(* ReadHolds.tla has them.                                                  *)
(*                                                                          *)
(* The leader's replica has the committed state. A deposed leader keeps its *)
(* old state and read set, and still answers COLLECT. To lead again, it     *)
(* applies the entries that it missed, or installs a snapshot.              *)
(*                                                                          *)
(* With IsCut, the read set is a span around the key. It ignores expiry,    *)
(* and the result is the state at each VALIDATE.                            *)
\* Each value of Bug breaks one rule:
\*  - NoBarrier (with four writes): Validation begins after all partitions are collected.
\*  - ComparesValues (with four writes), ValidateIgnoresIntent, IgnoresExpiry: Any write, intent
\*    or expiry invalidates a read set.
\*  - SkipsReadIndex: Only a confirmed leader validates.
\*  - IgnoresEpoch: A snapshot ends all read sets.
\*  - IgnoresRound: A read set validates only the pages that it returned.
\*  - SpanIgnoresInserts, SpanIgnoresDeletes (in a cut): Any write invalidates a span.
EXTENDS Naturals
CONSTANTS MaxWrites, MaxElections, IsCut, Bug

Parts == {1, 2}
Nodes == {1, 2}
Absent == 0
Expiring == 1  \* the first value of each key; later values have no TTL
Written == 2
None == 3
NoSet == [open |-> FALSE, changed |-> FALSE, mine |-> FALSE]

VARIABLES
  value,   \* by partition and node
  leader,  \* by partition
  missed,  \* by partition: whether the other replica lacks a write of the key
  intent,  \* the partitions in which the transaction has locked the key
  txn,     \* "none", "open", "committed" or "aborted"
  truth,   \* the abstract store
  seen,    \* its states since the read began
  set,     \* by partition and node; mine: its last page is the coordinator's
  result,  \* by partition
  valid,   \* the partitions that this round has validated
  writes, elections
vars == <<value, leader, missed, intent, txn, truth, seen, set, result, valid, writes, elections>>

Init ==
  /\ truth \in {<<Absent, Absent>>, <<Expiring, Absent>>}
  /\ value = [p \in Parts |-> [n \in Nodes |-> truth[p]]]
  /\ leader = [p \in Parts |-> 1]
  /\ missed = [p \in Parts |-> FALSE]
  /\ intent = {} /\ txn = "none" /\ seen = {} /\ valid = {}
  /\ set = [p \in Parts |-> [n \in Nodes |-> NoSet]]
  /\ result = [p \in Parts |-> None]
  /\ writes = 0 /\ elections = 0

TakeEffect(new) == truth' = new /\ seen' = IF seen = {} THEN {} ELSE seen \cup {new}

Misses(p, v) ==
  \/ Bug = "SpanIgnoresInserts" /\ value[p][leader[p]] = Absent
  \/ Bug = "SpanIgnoresDeletes" /\ v = Absent

Store(p, v) ==
  /\ value' = [value EXCEPT ![p][leader[p]] = v]
  /\ set' = [set EXCEPT ![p][leader[p]].changed = @ \/ (set[p][leader[p]].open /\ ~Misses(p, v))]
  /\ missed' = [missed EXCEPT ![p] = p = 1]

Write(p) ==
  LET v == IF truth[p] = Written THEN Absent ELSE Written IN
  /\ writes < MaxWrites /\ p \notin intent /\ writes' = writes + 1
  /\ Store(p, v) /\ TakeEffect([truth EXCEPT ![p] = v])
  /\ UNCHANGED <<leader, intent, txn, result, valid, elections>>

\* Log time passes. No write names the key.
Expire(p) ==
  /\ truth[p] = Expiring /\ p \notin intent
  /\ value' = [value EXCEPT ![p][leader[p]] = Absent]
  /\ TakeEffect([truth EXCEPT ![p] = Absent])
  /\ UNCHANGED <<leader, missed, intent, txn, set, result, valid, writes, elections>>

Prepare(p) ==
  /\ txn \in {"none", "open"} /\ txn' = "open" /\ intent' = intent \cup {p}
  /\ UNCHANGED <<value, leader, missed, truth, seen, set, result, valid, writes, elections>>

Decide ==
  /\ txn = "open"
  /\ \/ intent = Parts /\ txn' = "committed" /\ TakeEffect([p \in Parts |-> Written])
     \/ txn' = "aborted" /\ UNCHANGED <<truth, seen>>
  /\ UNCHANGED <<value, leader, missed, intent, set, result, valid, writes, elections>>

\* COMMIT or RELEASE, at any time and under any leader, as in recovery.
Finish(p) ==
  /\ p \in intent /\ txn # "open" /\ intent' = intent \ {p}
  /\ IF txn = "committed" THEN Store(p, Written) ELSE UNCHANGED <<value, set, missed>>
  /\ UNCHANGED <<leader, txn, truth, seen, result, valid, writes, elections>>

Elect(p) ==
  LET n == 3 - leader[p]
      afterEntries == [set[p][n] EXCEPT !.changed = set[p][n].open /\ (@ \/ missed[p])]
      afterSnapshot == IF Bug = "IgnoresEpoch" THEN set[p][n] ELSE NoSet
  IN /\ elections < MaxElections /\ elections' = elections + 1
     /\ leader' = [leader EXCEPT ![p] = n]
     /\ value' = [value EXCEPT ![p][n] = value[p][leader[p]]]
     /\ missed' = [missed EXCEPT ![p] = FALSE]
     /\ \E s \in {afterEntries, afterSnapshot} : set' = [set EXCEPT ![p][n] = s]
     /\ UNCHANGED <<intent, txn, truth, seen, result, valid, writes>>

\* A page, despite an intent. Its answer may be lost, or its step may be a late one.
Collect(p, n, arrives) ==
  /\ n = leader[p] \/ (p = 1 /\ elections > 0)
  /\ arrives \/ p = 1
  /\ set' = [set EXCEPT ![p] = [m \in Nodes |->
       IF m = n THEN [open |-> TRUE, changed |-> FALSE, mine |-> arrives]
       ELSE [set[p][m] EXCEPT !.mine = @ /\ ~arrives]]]
  /\ result' = IF arrives THEN [result EXCEPT ![p] = value[p][n]] ELSE result
  /\ valid' = IF ~arrives THEN valid ELSE IF Bug = "NoBarrier" THEN valid \ {p} ELSE {}
  /\ seen' = IF arrives THEN {truth} \cup (IF Bug = "none" THEN {} ELSE seen) ELSE seen
  /\ UNCHANGED <<value, leader, missed, intent, txn, truth, writes, elections>>

Validate(p, n) ==
  /\ \A q \in (IF Bug = "NoBarrier" THEN {p} ELSE Parts) : result[q] # None
  /\ n = leader[p] \/ Bug = "SkipsReadIndex"
  /\ set[p][n].open
  /\ set[p][n].mine \/ Bug = "IgnoresRound"
  /\ IF Bug = "ComparesValues" THEN result[p] = value[p][n] ELSE ~set[p][n].changed
  /\ p \notin intent \/ Bug = "ValidateIgnoresIntent"
  /\ ~(result[p] = Expiring /\ value[p][n] = Absent) \/ IsCut \/ Bug = "IgnoresExpiry"
  /\ valid' = valid \cup {p}
  /\ result' = IF IsCut THEN [result EXCEPT ![p] = value[p][n]] ELSE result
  /\ UNCHANGED <<value, leader, missed, intent, txn, truth, seen, set, writes, elections>>

Next ==
  /\ valid # Parts
  /\ \/ Decide \/ Elect(1)
     \/ \E p \in Parts :
          \/ Write(p) \/ Expire(p) \/ Prepare(p) \/ Finish(p)
          \/ \E n \in Nodes : Validate(p, n) \/ \E arrives \in BOOLEAN : Collect(p, n, arrives)

Spec == Init /\ [][Next]_vars

Shown(state) == [p \in Parts |-> IF IsCut /\ state[p] = Expiring THEN Absent ELSE state[p]]

\* Without a bug, seen begins only at the last COLLECT, which is stricter and saves states.
OneInstant == valid = Parts => Shown(result) \in {Shown(state) : state \in seen}
=============================================================================
