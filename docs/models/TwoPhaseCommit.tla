--------------------------- MODULE TwoPhaseCommit ---------------------------
(***************************************************************************)
(* Cross-partition transactions. One client command increments two keys,   *)
(* each in its own participant group. Its retries are separate attempts.   *)
(* Plain writes and expiry change the keys too.                            *)
(*                                                                         *)
(* A participant's entry is one step. The coordinator group has a tail of  *)
(* unapplied entries, of which an election keeps any prefix. A deposed     *)
(* leader does not notice, and continues its attempts. Messages are late   *)
(* or lost, and all but PREPARE may arrive repeatedly.                     *)
(*                                                                         *)
(* Key "a" is in the coordinator's group. So an attempt may prepare only   *)
(* "b", and then append FUSED: PREPARE, DECIDE and COMMIT in one entry.    *)
(*                                                                         *)
(* If Key also has "c", that is a later slice of the coordinator's group:  *)
(* a participant whose record has an id of its own.                        *)
(***************************************************************************)
\* Each value of Bug breaks one rule:
\*  - ReadIgnoresIntent, WriteIgnoresIntent, LockedKeyExpires: Nothing reads, changes or expires
\*    a key that has an intent.
\*  - IntentTimesOut: Only the coordinator ends an intent.
\*  - PrepareIsResent: An attempt sends each PREPARE once.
\*  - DecidesInLaterTerm: DECIDE is appended in the term in which its attempt began.
\*  - ReleasesInDoubt: A leader releases nothing while its DECIDE may still commit.
\*  - ResolvesWhileRunning, DeposedLeaderResolves, ResolvesFromAppliedState: RESOLVE is a log
\*    entry, appended after the attempt has stopped.
\*  - FusesBeforeVotes, FusesInLaterTerm: FUSED is appended after all other votes, in the term
\*    in which its attempt began.
\*  - FusedIgnoresIntent, FusedHasNoReceipt: FUSED respects locks as PREPARE does, and leaves a
\*    receipt as COMMIT does.
\*  - CompletesEarly: A decision stays until all participants have committed.
\*  - RetryDecidesAgain: A command has at most one decision.
\*  - ResolvesBySlice: RESOLVE asks for the attempt, and not for a slice's record.
\*  - FusedCoversSlices: FUSED commits only the first slice of the coordinator's group.
EXTENDS Integers, Sequences

CONSTANTS Key, MaxAttempts, MaxTerm, MaxChanges, Bug

Attempt == 1..MaxAttempts
None == -1
Absent == 0

VARIABLES
  term, tail, decisions, isAnswered,  \* the coordinator group and its session
  phase, begunIn, fuses,              \* in the memory of an attempt's leader
  vote, released, committed,          \* the messages that were sent
  value, intent, receipts,            \* the participants
  serial, changes, isStale            \* a serial execution, for comparison

coordinator == <<term, tail, decisions, isAnswered>>
leader == <<phase, begunIn, fuses>>
messages == <<vote, released, committed>>
participants == <<value, intent, receipts>>
ghost == <<serial, changes, isStale>>

Init ==
  /\ term = 1 /\ tail = <<>> /\ decisions = {} /\ isAnswered = FALSE
  /\ phase = [t \in Attempt |-> "new"] /\ begunIn = [t \in Attempt |-> 0]
  /\ fuses = {}
  /\ vote = [t \in Attempt |-> [k \in Key |-> None]]
  /\ released = {} /\ committed = {}
  /\ value = [k \in Key |-> 1] /\ intent = [k \in Key |-> None]
  /\ receipts = [k \in Key |-> {}]
  /\ serial = value /\ changes = 0 /\ isStale = FALSE

IsRunning(t) == phase[t] \in {"preparing", "deciding"} /\ begunIn[t] = term
Record(t, k) == IF k = "c" THEN t + MaxAttempts ELSE t
HasRecord(t, k) == intent[k] = t \/ t \in receipts[k]

Elect ==
  /\ term < MaxTerm /\ term' = term + 1
  /\ \E n \in 0..Len(tail) : tail' = SubSeq(tail, 1, n)
  /\ UNCHANGED <<decisions, isAnswered, leader, messages, participants, ghost>>

(* Any leader, also a deposed one, sends PREPARE to one or both keys. *)
Begin(t) ==
  /\ phase[t] = "new" /\ \A u \in 1..(t - 1) : phase[u] # "new"
  /\ phase' = [phase EXCEPT ![t] = "preparing"]
  /\ \E n \in 1..term : begunIn' = [begunIn EXCEPT ![t] = n]
  /\ fuses' \in {fuses, fuses \union {t}}
  /\ UNCHANGED <<coordinator, messages, participants, ghost>>

Prepare(t, k) ==
  /\ phase[t] # "new" /\ intent[k] = None /\ (k # "a" \/ t \notin fuses)
  /\ vote[t][k] = None \/ Bug = "PrepareIsResent"
  /\ intent' = [intent EXCEPT ![k] = t]
  /\ vote' = [vote EXCEPT ![t][k] = value[k]]
  /\ UNCHANGED <<coordinator, leader, released, committed, value, receipts, ghost>>

AppendDecide(t) ==
  /\ phase[t] = "preparing" /\ \A k \in Key : vote[t][k] # None
  /\ IsRunning(t) \/ Bug = "DecidesInLaterTerm"
  /\ phase' = [phase EXCEPT ![t] = "deciding"]
  /\ tail' = Append(tail, <<"DECIDE", t>>)
  /\ UNCHANGED <<term, decisions, isAnswered, begunIn, fuses, messages, participants, ghost>>

AppendFused(t) ==
  /\ phase[t] = "preparing" /\ t \in fuses /\ vote[t]["a"] = None
  /\ (\A k \in Key \ {"a"} : vote[t][k] # None) \/ Bug = "FusesBeforeVotes"
  /\ IsRunning(t) \/ Bug = "FusesInLaterTerm"
  /\ phase' = [phase EXCEPT ![t] = "deciding"]
  /\ tail' = Append(tail, <<"FUSED", t>>)
  /\ UNCHANGED <<term, decisions, isAnswered, begunIn, fuses, messages, participants, ghost>>

(* A timeout. While DECIDE or FUSED may be in the log, no RELEASE is sent. *)
GiveUp(t) ==
  /\ phase[t] \in {"preparing", "deciding"}
  /\ phase' = [phase EXCEPT ![t] = "ended"]
  /\ released' = IF phase[t] = "preparing" \/ Bug = "ReleasesInDoubt"
                 THEN released \union {t} ELSE released
  /\ UNCHANGED <<coordinator, begunIn, fuses, vote, committed, participants, ghost>>

(* A participant asks about an old record. Only the log may say "release". *)
AppendResolve(t, k) ==
  LET id == IF Bug = "ResolvesBySlice" THEN Record(t, k) ELSE t IN
  /\ id \notin released /\ HasRecord(t, k)
  /\ id \notin Attempt \/ ~IsRunning(t) \/ Bug = "ResolvesWhileRunning"
  /\ \A i \in 1..Len(tail) : tail[i] # <<"RESOLVE", id>>
  /\ tail' = Append(tail, <<"RESOLVE", id>>)
  /\ UNCHANGED <<term, decisions, isAnswered, leader, messages, participants, ghost>>

ResolveWithoutLog(t) ==
  /\ \E k \in Key : HasRecord(t, k)
  /\ \/ Bug = "DeposedLeaderResolves" /\ begunIn[t] > 1
     \/ Bug = "ResolvesFromAppliedState" /\ ~IsRunning(t) /\ t \notin decisions
  /\ released' = released \union {t}
  /\ UNCHANGED <<coordinator, leader, vote, committed, participants, ghost>>

(* The serialization point of an attempt that has read these values. *)
Decide(t, read) ==
  /\ decisions' = decisions \union {t}
  /\ committed' = committed \union {t}
  /\ serial' = [k \in Key |-> serial[k] + 1]
  /\ isStale' = (isStale \/ read # serial)
  /\ UNCHANGED <<phase, vote, released>>

CommitFused(t) ==
  /\ Decide(t, [vote[t] EXCEPT !["a"] = value["a"]])
  /\ value' = [value EXCEPT !["a"] = @ + 1]
  /\ receipts' = [receipts EXCEPT !["a"] = IF Bug = "FusedHasNoReceipt" THEN @ ELSE @ \union {t}]
  /\ UNCHANGED intent

(* If its own clauses contradict its decision, FUSED is only a PREPARE. *)
VoteFused(t) ==
  /\ intent' = [intent EXCEPT !["a"] = t]
  /\ vote' = [vote EXCEPT ![t]["a"] = value["a"]]
  /\ phase' = [phase EXCEPT ![t] = IF @ = "deciding" THEN "preparing" ELSE @]
  /\ UNCHANGED <<decisions, committed, released, value, receipts, serial, isStale>>

ApplyNext ==
  /\ tail # <<>> /\ tail' = Tail(tail)
  /\ LET step == Head(tail)[1]
         t == Head(tail)[2]
         isNew == ~isAnswered /\ (decisions = {} \/ Bug = "RetryDecidesAgain")
         isFree == intent["a"] = None \/ Bug = "FusedIgnoresIntent"
     IN IF step = "DECIDE" /\ isNew THEN Decide(t, vote[t]) /\ UNCHANGED participants
        ELSE \/ step = "FUSED" /\ isFree /\ VoteFused(t)
             \/ IF step = "FUSED" /\ isFree /\ isNew THEN CommitFused(t)
                ELSE /\ released' = released \union ({t} \ decisions)
                     /\ UNCHANGED <<decisions, phase, vote, committed, participants, serial, isStale>>
  /\ UNCHANGED <<term, isAnswered, begunIn, fuses, changes>>

Commit(t, k) ==
  /\ t \in committed /\ intent[k] = t
  /\ value' = [value EXCEPT ![k] = @ + 1]
  /\ intent' = [intent EXCEPT ![k] = None]
  /\ receipts' = [receipts EXCEPT ![k] = @ \union {t}]
  /\ UNCHANGED <<coordinator, leader, messages, ghost>>

Complete(t) ==
  /\ t \in decisions
  /\ \A k \in Key : \/ t \in receipts[k] \/ Bug = "CompletesEarly"
                    \/ Bug = "FusedCoversSlices" /\ k = "c" /\ t \in fuses
  /\ decisions' = decisions \ {t} /\ isAnswered' = TRUE
  /\ released' = released \union {t}
  /\ UNCHANGED <<term, tail, leader, vote, committed, participants, ghost>>

Release(t, k) ==
  /\ HasRecord(t, k) /\ ({t, Record(t, k)} \intersect released # {} \/ Bug = "IntentTimesOut")
  /\ intent' = [intent EXCEPT ![k] = IF @ = t THEN None ELSE @]
  /\ receipts' = [receipts EXCEPT ![k] = @ \ {t}]
  /\ UNCHANGED <<coordinator, leader, messages, value, ghost>>

Change(k, new, bug) ==
  /\ changes < MaxChanges /\ changes' = changes + 1
  /\ intent[k] = None \/ Bug = bug
  /\ value' = [value EXCEPT ![k] = new] /\ serial' = [serial EXCEPT ![k] = new]
  /\ UNCHANGED <<coordinator, leader, messages, intent, receipts, isStale>>

Put(k) == Change(k, 5, "WriteIgnoresIntent")
Expire(k) == Change(k, Absent, "LockedKeyExpires")

Next ==
  \/ Elect \/ ApplyNext \/ Put("a") \/ Expire("b")
  \/ \E t \in Attempt :
       \/ Begin(t) \/ AppendDecide(t) \/ AppendFused(t) \/ GiveUp(t) \/ Complete(t)
       \/ ResolveWithoutLog(t)
       \/ \E k \in Key : Prepare(t, k) \/ Commit(t, k) \/ Release(t, k) \/ AppendResolve(t, k)

Spec == Init /\ [][Next]_<<coordinator, leader, messages, participants, ghost>>

(* The transaction and every plain read see the serial execution. *)
Serializable ==
  /\ ~isStale
  /\ \A k \in Key : (intent[k] = None \/ Bug = "ReadIgnoresIntent") => value[k] = serial[k]

AtMostOnce == \A t, u \in committed : t = u

(* Any later leader can finish a decision, and collect its results. *)
Recoverable == \A t \in decisions, k \in Key : HasRecord(t, k)
=============================================================================
