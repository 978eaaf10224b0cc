----------------------------- MODULE Membership -----------------------------
(***************************************************************************)
(* Elections, replication and joint changes in one group (Raft, sections 5 *)
(* and 6). The model answers: who may campaign, who must vote, who counts, *)
(* and when may a replica be dropped?                                      *)
(*                                                                         *)
(* Set the constant Bug to one of the names that it is compared with       *)
(* below. That breaks one rule, and TLC finds a violation.                 *)
(*                                                                         *)
(* Three simplifications keep the model small:                             *)
(*                                                                         *)
(*  - There are no messages. An election is one step, elections come in    *)
(*    the order of their terms, and an entry is committed as soon as a     *)
(*    quorum has it. A replica refuses what comes from an older term, so a *)
(*    late answer does only what it could have done at once. Any replica   *)
(*    may be silent for any time: this covers crashes and lost messages.   *)
(*    Doubt.tla is about disks that lose entries.                          *)
(*  - Each entry carries the votes that hold at its index. The first entry *)
(*    of a leader repeats them. It also stands for writes, and for         *)
(*    learners that come or go.                                            *)
(*  - Each replica without a vote is a learner, until it is dropped.       *)
(***************************************************************************)
\* Each value of Bug breaks one rule:
\*  - JointCountsTheUnion: A joint configuration needs a majority of the old voters and a
\*    majority of the new ones.
\*  - NoJointStep: Votes change only through a joint configuration.
\*  - ChangesBeforeCommit: A leader appends a configuration only when the one before is
\*    committed, and an entry of its own term.
\*  - SurvivesTruncation: A replica goes back to the configuration before, if the newest is
\*    truncated.
\*  - DroppedReplicaReturns: A dropped replica never returns under its id.
\*  - OnlyVotersCampaign: A replica that lost its vote campaigns until it knows that this is
\*    committed.
\*  - LearnerRefusesToVote: A replica answers a candidate even if it has no vote in its own
\*    configuration.
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Replica,     \* all replicas that the group ever has
  MaxTerm,     \* bounds of the model
  MaxChanges,
  Bug          \* "none", or the name of a bug

VARIABLES
  term,        \* of each replica
  log,         \* of each replica: entries [term, config]
  config,      \* of each replica: the configuration that it goes by
  elected,     \* history: <<term, replica>> of each leader
  committed,   \* history: the entries that are committed
  changes      \* history: how many configurations leaders have appended

vars == <<term, log, config, elected, committed, changes>>

Symmetry == Permutations(Replica)

Last(l) == l[Len(l)]

IsPrefix(k, l) == Len(k) <= Len(l) /\ k = SubSeq(l, 1, Len(k))

Leads(r) == <<term[r], r>> \in elected /\ Last(log[r]).term = term[r]

(* ---------------------------- configurations ---------------------------- *)

(* `new` vote from now on. `old` voted before; if there are any, the configuration is joint. *)
Simple(voters) == [new |-> voters, old |-> {}]

Voters(c) == c.new \union c.old

IsMajority(some, all) == 2 * Cardinality(some \intersect all) > Cardinality(all)

IsQuorum(some, c) ==
  IF Bug = "JointCountsTheUnion" THEN IsMajority(some, Voters(c))
  ELSE IsMajority(some, c.new) /\ (c.old = {} \/ IsMajority(some, c.old))

(* The indexes of a log at which the votes change. *)
ChangesIn(l) == {i \in 2..Len(l) : l[i].config # l[i - 1].config}

(* Who has lost its vote by a committed entry. Such a replica may be dropped: then it is silent for ever. *)
Retired == UNION {Voters(committed[i].config) : i \in DOMAIN committed} \ Voters(Last(committed).config)

(* Configuration.mayFollow: a simple one becomes joint, and a joint one loses its old votes. *)
Successors(c) ==
  IF c.old # {} THEN {Simple(c.new)}
  ELSE {[new |-> target, old |-> IF Bug = "NoJointStep" THEN {} ELSE c.new] :
          target \in (SUBSET (Replica \ Retired)) \ {{}, c.new}}

(* Some replicas are the founders. One of them leads in term 1, and all have its first entry. *)
Init ==
  \E founders \in SUBSET Replica : \E leader \in founders :
    /\ committed = <<[term |-> 1, config |-> Simple(founders)]>>
    /\ term = [r \in Replica |-> 1]
    /\ log = [r \in Replica |-> committed]
    /\ config = [r \in Replica |-> Simple(founders)]
    /\ elected = {<<1, leader>>}
    /\ changes = 0

(* -------------------------------- commits -------------------------------- *)

(* A leader's log up to an entry of its own term that a quorum has. It counts by its own *)
(* configuration, so it counts itself only if it votes.                                  *)
CommittedBy(r) ==
  {l \in {SubSeq(log[r], 1, i) : i \in DOMAIN log[r]} :
     /\ Last(l).term = term[r]
     /\ IsQuorum({p \in Replica : term[p] = term[r] /\ IsPrefix(l, log[p])}, config[r])}

(* Ends each step of a replica. If the leader contradicts the history, CommitsOnlyGrow fails. *)
Commit(r) ==
  LET all == {committed} \union (IF Leads(r) THEN CommittedBy(r) ELSE {})'
  IN committed' \in {l \in all : \A k \in all \ {l} : ~IsPrefix(l, k)}

(* ------------------------------- elections ------------------------------- *)

(* A replica campaigns if it votes. It also does if it voted before its newest configuration, and *)
(* does not know that this one is committed. `known` is its commit index.                         *)
MayCampaign(r, known) ==
  \/ r \in Voters(config[r])
  \/ /\ Bug # "OnlyVotersCampaign"
     /\ \E i \in ChangesIn(log[r]) :
          i > known /\ log[r][i].config = config[r] /\ r \in Voters(log[r][i - 1].config)

(* A replica votes whatever its own configuration says. Only the logs matter. *)
WouldVote(r, candidate) ==
  /\ \/ Last(log[candidate]).term > Last(log[r]).term
     \/ Last(log[candidate]).term = Last(log[r]).term /\ Len(log[candidate]) >= Len(log[r])
  /\ Bug = "LearnerRefusesToVote" => r = candidate \/ r \in Voters(config[r])

(* The candidate counts by its own configuration, and asks no more voters than it needs. *)
(* After a restart it may know of no commit.                                            *)
Elect(r, t) ==
  /\ term[r] < t /\ (\A p \in Replica : term[p] <= t) /\ (\E p \in Replica : term[p] >= t - 1)
  /\ MayCampaign(r, 0)
  /\ \E others \in SUBSET {p \in Voters(config[r]) \ {r} : term[p] < t /\ WouldVote(p, r)} :
       /\ IsQuorum(others \union {r}, config[r])
       /\ \A p \in others : ~IsQuorum((others \ {p}) \union {r}, config[r])
       /\ term' = [p \in Replica |-> IF p \in others \union {r} THEN t ELSE term[p]]
  /\ elected' = elected \union {<<t, r>>}
  /\ log' = [log EXCEPT ![r] = Append(@, [term |-> t, config |-> Last(@).config])]
  /\ UNCHANGED <<config, changes>>
  /\ Commit(r)

(* ------------------------------ replication ------------------------------ *)

(* The leader has committed an entry of its own term, and the newest configuration. *)
(* The new one counts at once, even if the leader has no vote in it.                *)
Change(r) ==
  /\ Leads(r) /\ changes < MaxChanges
  /\ \/ Last(committed).term = term[r] /\ \A i \in ChangesIn(log[r]) : i <= Len(committed)
     \/ Bug = "ChangesBeforeCommit"
  /\ \E c \in Successors(config[r]) :
       /\ log' = [log EXCEPT ![r] = Append(@, [term |-> term[r], config |-> c])]
       /\ config' = [config EXCEPT ![r] = c]
  /\ changes' = changes + 1
  /\ UNCHANGED <<term, elected>>
  /\ Commit(r)

(* A replica takes entries of any leader. It goes by the newest configuration in its log, *)
(* committed or not, and so it goes back if that one is cut off.                          *)
Replicate(r, p) ==
  /\ Leads(r) /\ term[p] <= term[r]
  /\ \E last \in DOMAIN log[r] :
       LET sent == SubSeq(log[r], 1, last)
           bringsNoChange == \A i \in ChangesIn(sent) : IsPrefix(SubSeq(sent, 1, i), log[p])
       IN /\ ~IsPrefix(sent, log[p])
          /\ log' = [log EXCEPT ![p] = sent]
          /\ config' = IF Bug = "SurvivesTruncation" /\ bringsNoChange THEN config
                       ELSE [config EXCEPT ![p] = Last(sent).config]
  /\ term' = [term EXCEPT ![p] = term[r]]
  /\ UNCHANGED <<elected, changes>>
  /\ Commit(r)

(* Only as a bug: a dropped replica is made anew under its old id. It keeps its term, as a server does. *)
Return(r) ==
  /\ Bug = "DroppedReplicaReturns"
  /\ r \in Retired
  /\ log' = [log EXCEPT ![r] = SubSeq(@, 1, 1)]
  /\ config' = [config EXCEPT ![r] = log[r][1].config]
  /\ UNCHANGED <<term, elected, changes>>
  /\ Commit(r)

Next ==
  \E r \in Replica :
    \/ \E t \in 2..MaxTerm : Elect(r, t)
    \/ \E p \in Replica \ {r} : Replicate(r, p)
    \/ Change(r) \/ Return(r)

Spec == Init /\ [][Next]_vars

(* ------------------------------- what holds ------------------------------- *)

OneLeaderATerm == \A e, f \in elected : e[1] = f[1] => e = f

LeaderCompleteness == \A r \in Replica : Leads(r) /\ term[r] >= Last(committed).term => IsPrefix(committed, log[r])

(* Whether some replicas would elect r in a later term. This looks one election beyond MaxTerm. *)
CanWin(r, known, some) == IsQuorum({p \in some : WouldVote(p, r)}, config[r]) /\ MayCampaign(r, known)

(* Nobody can win who would cut off a committed entry. *)
CommittedEntriesStay == \A r \in Replica : IsPrefix(committed, log[r]) \/ ~CanWin(r, 0, Replica)

(* No leader commits other entries than an earlier one. *)
CommitsOnlyGrow == [][IsPrefix(committed, committed')]_vars

(* The group is never stuck, even if all retired replicas are dropped and the others know of each commit. *)
SomebodyCanBeElected == LET alive == Replica \ Retired IN \E r \in alive : CanWin(r, Len(committed), alive)

=============================================================================
