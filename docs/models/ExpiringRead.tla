---------------------------- MODULE ExpiringRead ----------------------------
(* A wide read whose keys expire in every round. It collects, takes the     *)
(* expiries in one round, and validates the writes in the next. Each of two *)
(* partitions has a key that expires, and one that is written. Leaders and  *)
(* intents are as in CrossPartitionRead.tla, so they are left out.          *)
\* Each value of Bug breaks one rule:
\*  - NoLastRound, KeepsFirstExpiries: A wide read takes its expiries in a round between
\*    collection and validation.
EXTENDS Naturals
CONSTANTS MaxWrites, Bug

Parts == {1, 2}
VARIABLES
  truth,   \* by partition: its number of writes, and whether its other key is live
  seen,    \* the states since the read began
  result,  \* by partition
  steps    \* by partition: how many of the three steps it has answered
vars == <<truth, seen, result, steps>>

Init ==
  /\ truth = [p \in Parts |-> [writes |-> 0, live |-> TRUE]]
  /\ seen = {truth} /\ result = truth /\ steps = [p \in Parts |-> 0]

Change(new) == truth' = new /\ seen' = seen \cup {new} /\ UNCHANGED <<result, steps>>
Write(p) == truth[p].writes < MaxWrites /\ Change([truth EXCEPT ![p].writes = @ + 1])
Expire(p) == Change([truth EXCEPT ![p].live = FALSE])

\* A step that finds a write leads to further rounds, which are like a new read.
Step(p) ==
  /\ steps[p] < 3 /\ \A q \in Parts : steps[q] >= steps[p]
  /\ \/ steps[p] = 0 \/ truth[p].writes = result[p].writes
     \/ steps[p] = 2 /\ Bug = "NoLastRound"
  /\ result' = IF steps[p] = 0 \/ (steps[p] = 1 /\ Bug # "KeepsFirstExpiries")
               THEN [result EXCEPT ![p] = truth[p]] ELSE result
  /\ steps' = [steps EXCEPT ![p] = @ + 1]
  /\ UNCHANGED <<truth, seen>>

Next == \E p \in Parts : Write(p) \/ Expire(p) \/ Step(p)
Spec == Init /\ [][Next]_vars

\* Each partition's expiries held at some instant together with the writes of all partitions.
BetweenTheSameWrites ==
  (\A p \in Parts : steps[p] = 3) =>
    \A p \in Parts : \E state \in seen :
      state[p] = result[p] /\ \A q \in Parts : state[q].writes = result[q].writes
=============================================================================
