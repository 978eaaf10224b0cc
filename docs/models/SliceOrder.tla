------------------------------ MODULE SliceOrder ------------------------------
(* Progress within one partition. Writers lock slices in ascending order, and *)
(* queue. A waiter reserves its keys, and a reader holds its own. All repeat  *)
(* forever, and there are no timeouts.                                        *)
\* Each value of Bug breaks one rule:
\*  - HoldNeverYields, HoldAlwaysYields: A hold yields only to a later slice that begins above
\*    the read's lowest locked key.
\*  - NeverPassesWaiters, AlwaysPassesWaiters: A later slice passes the waiters only if one of
\*    them waits for a key below it.
\*  - Descends: Slices ascend.
EXTENDS Naturals, Sequences
CONSTANTS Bug

\* The keys of the third writer: in a first and a later slice, or in two later ones.
Wanted == {{1, 3}, {3, 4}}
Writers == 1..3

VARIABLES
  wanted,     \* one of Wanted
  read,       \* the reader's keys: the same, or none
  locks,      \* by writer: how many of its slices it has locked
  queue,      \* the writers that wait
  senior,     \* those that pass the current hold
  holds,      \* whether the reader holds its keys
  lockedKeys  \* the keys on which its last step met an intent
vars == <<wanted, read, locks, queue, senior, holds, lockedKeys>>

Slices == <<(<<{1}, {3}>>),
            (IF Bug = "Descends" THEN <<{3}, {1}>> ELSE <<{2}, {4}>>),
            (<<wanted>>)>>

Init ==
  /\ wanted \in Wanted /\ read \in {wanted, {}}
  /\ locks = [w \in Writers |-> 0] /\ queue = <<>>
  /\ senior = {} /\ holds = FALSE /\ lockedKeys = {}

Range(s) == {s[i] : i \in DOMAIN s}
Locked == UNION {UNION {Slices[w][i] : i \in 1..locks[w]} : w \in Writers}
NextSlice(w) == Slices[w][locks[w] + 1]
IsBelow(keys, w) == \E k \in keys : \A own \in NextSlice(w) : k < own

Yields(w, keys, never, always) ==
  locks[w] > 0 /\ Bug # never /\ (Bug = always \/ IsBelow(keys, w))

RECURSIVE Waits(_)
Waits(i) ==
  LET w == queue[i]
      reserved == UNION {NextSlice(queue[j]) : j \in {j \in 1..(i - 1) : Waits(j)}}
  IN \/ NextSlice(w) \intersect Locked # {}
     \/ /\ NextSlice(w) \intersect reserved # {}
        /\ ~Yields(w, reserved \intersect Locked, "NeverPassesWaiters", "AlwaysPassesWaiters")

IsHeld(w) ==
  /\ holds /\ NextSlice(w) \intersect read # {} /\ w \notin senior
  /\ ~Yields(w, lockedKeys, "HoldNeverYields", "HoldAlwaysYields")

MayGo(i) == ~Waits(i) /\ ~IsHeld(queue[i])

Arrive(w) ==
  /\ locks[w] < Len(Slices[w]) /\ w \notin Range(queue) /\ queue' = Append(queue, w)
  /\ UNCHANGED <<wanted, read, locks, senior, holds, lockedKeys>>

Lock ==
  \E i \in DOMAIN queue :
    /\ MayGo(i) /\ \A j \in 1..(i - 1) : ~MayGo(j)
    /\ locks' = [locks EXCEPT ![queue[i]] = @ + 1]
    /\ queue' = SelectSeq(queue, LAMBDA w : w # queue[i])
    /\ senior' = senior \ {queue[i]}
    /\ UNCHANGED <<wanted, read, holds, lockedKeys>>

Commit(w) ==
  /\ locks[w] = Len(Slices[w]) /\ locks' = [locks EXCEPT ![w] = 0]
  /\ UNCHANGED <<wanted, read, queue, senior, holds, lockedKeys>>

Collect ==
  /\ holds' = TRUE /\ lockedKeys' = read \intersect Locked
  /\ UNCHANGED <<wanted, read, locks, queue, senior>>

Validate ==
  /\ holds /\ lockedKeys = {} /\ read \intersect Locked = {}
  /\ holds' = FALSE /\ senior' = Range(queue)
  /\ UNCHANGED <<wanted, read, locks, queue, lockedKeys>>

Next == Lock \/ Collect \/ Validate \/ \E w \in Writers : Arrive(w) \/ Commit(w)

Spec ==
  /\ Init /\ [][Next]_vars /\ WF_vars(Lock) /\ WF_vars(Collect) /\ WF_vars(Validate)
  /\ \A w \in Writers : WF_vars(Arrive(w) \/ Commit(w))

NobodyStarves == []<><<Validate>>_vars /\ \A w \in Writers : []<><<Commit(w)>>_vars
===============================================================================
