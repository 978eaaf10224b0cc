------------------------------ MODULE ReadHolds ------------------------------
(* Progress of a reader beside writers, which all repeat forever. Each       *)
(* partition has one key. Writers lock in ascending order, and queue. The    *)
(* reader has had a conflict, so it holds its keys. There are no timeouts.   *)
(* As a cut must, it holds them only in its turn, and then rests.            *)
\* Each value of Bug breaks one rule:
\*  - NoHolds, NeverYields, AlwaysYields: A read holds its keys, and yields only above an
\*    intent.
\*  - WaitsForLaterHolds: A delayed writer passes later holds.
\*  - TurnsOfLeaders: One coordinator begins and ends the turn in all partitions.
EXTENDS Naturals, Sequences
CONSTANTS Bug

Parts == {1, 2}
\* The second writer begins in a partition that the reader does not read.
Keys == <<(<<1, 2>>), (<<0, 2>>)>>
Writers == DOMAIN Keys

VARIABLES
  locks,    \* by writer: how many of its keys it has locked
  queue,    \* by partition: the writers that wait
  senior,   \* the waiting writers that pass the current hold
  hold,     \* by partition: "none", "yielding" or "firm"
  turn,     \* the partitions in which the reader may hold its key
  fresh,    \* the partitions whose collected key is unchanged
  locked    \* the partitions in which the reader's last step met an intent
vars == <<locks, queue, senior, hold, turn, fresh, locked>>

Init ==
  /\ locks = [w \in Writers |-> 0]
  /\ queue = [p \in 0..2 |-> <<>>]
  /\ hold = [p \in 0..2 |-> "none"]
  /\ senior = {} /\ turn = {} /\ fresh = {} /\ locked = {}

Range(s) == {s[i] : i \in DOMAIN s}
IsLocked(p) == \E w \in Writers : \E i \in 1..locks[w] : Keys[w][i] = p
NextKey(w) == Keys[w][locks[w] + 1]

Arrive(w) ==
  /\ locks[w] < 2 /\ w \notin Range(queue[NextKey(w)])
  /\ queue' = [queue EXCEPT ![NextKey(w)] = Append(@, w)]
  /\ UNCHANGED <<locks, senior, hold, turn, fresh, locked>>

Passes(w, p) ==
  \/ hold[p] = "none"
  \/ hold[p] = "yielding" /\ locks[w] > 0
  \/ w \in senior /\ Bug # "WaitsForLaterHolds"

Lock(p) ==
  LET w == Head(queue[p]) IN
  /\ queue[p] # <<>> /\ ~IsLocked(p) /\ Passes(w, p)
  /\ locks' = [locks EXCEPT ![w] = @ + 1]
  /\ queue' = [queue EXCEPT ![p] = Tail(@)]
  /\ senior' = senior \ {w} /\ fresh' = fresh \ {p}
  /\ UNCHANGED <<hold, turn, locked>>

Commit(w) ==
  /\ locks[w] = 2 /\ locks' = [locks EXCEPT ![w] = 0]
  /\ UNCHANGED <<queue, senior, hold, turn, fresh, locked>>

Mode(p) ==
  CASE Bug = "NoHolds" \/ p \notin turn -> "none"
    [] Bug = "NeverYields" -> "firm"
    [] Bug = "AlwaysYields" -> "yielding"
    [] OTHER -> IF \E q \in locked : q < p THEN "yielding" ELSE "firm"

Collect(p) ==
  /\ hold' = [hold EXCEPT ![p] = Mode(p)]
  /\ locked' = IF IsLocked(p) THEN locked \cup {p} ELSE locked \ {p}
  /\ fresh' = IF IsLocked(p) THEN fresh ELSE fresh \cup {p}
  /\ UNCHANGED <<locks, queue, senior, turn>>

\* A leader with its own turns may have to rest before another leader's turn begins.
BeginTurn(p) ==
  /\ p \notin turn
  /\ turn' = IF Bug = "TurnsOfLeaders" THEN {p} ELSE Parts
  /\ hold' = [q \in 0..2 |-> "none"]
  /\ UNCHANGED <<locks, queue, senior, fresh, locked>>

\* The writers that this read has delayed pass the next one, which may begin at once.
Validate ==
  /\ fresh = Parts /\ fresh' = {} /\ turn' = {}
  /\ hold' = [p \in 0..2 |-> "none"]
  /\ senior' = UNION {Range(queue[p]) : p \in Parts}
  /\ UNCHANGED <<locks, queue, locked>>

Next ==
  \/ Validate
  \/ \E w \in Writers : Arrive(w) \/ Commit(w)
  \/ \E p \in 0..2 : Lock(p) \/ (p \in Parts /\ (Collect(p) \/ BeginTurn(p)))

Spec ==
  /\ Init /\ [][Next]_vars /\ WF_vars(Validate)
  /\ \A w \in Writers : WF_vars(Arrive(w) \/ Commit(w))
  /\ \A p \in 0..2 : WF_vars(Lock(p))
  /\ \A p \in Parts : WF_vars(Collect(p)) /\ WF_vars(BeginTurn(p))

NobodyStarves == []<><<Validate>>_vars /\ \A w \in Writers : []<><<Commit(w)>>_vars
==============================================================================
