------------------------------- MODULE Doubt -------------------------------
(***************************************************************************)
(* Raft with replicas that may lose a part of their log, by a crash or by  *)
(* damage. The model answers: when may such a replica vote again, and what *)
(* must its leader forget?                                                 *)
(*                                                                         *)
(* Five rules make it safe:                                                *)
(*                                                                         *)
(*  InDoubt   A replica that lost a part of its log is in doubt. It        *)
(*            follows and acknowledges, but its vote does not count toward *)
(*            a majority. Doubt ends when the replica durably has all      *)
(*            entries up to the commit index of an append that it          *)
(*            received after the crash, and also an entry of the           *)
(*            leader's own term.                                           *)
(*                                                                         *)
(*  Forget    When a leader hears that a peer has booted again, it         *)
(*            forgets what this peer had acknowledged.                     *)
(*                                                                         *)
(*  AllVote   With Unsafe, entries count when a majority has them in       *)
(*            memory, and every crash leaves a replica in doubt. If no     *)
(*            majority is left without doubt, all voters together may      *)
(*            elect a leader, including those in doubt.                    *)
(*                                                                         *)
(*  Abstain   A replica in doubt from damage neither votes nor campaigns.  *)
(*            Else all voters together could elect a leader after two of   *)
(*            them have lost an entry that was durable.                    *)
(*                                                                         *)
(*  NoteFirst The damage itself tells each boot of the loss, until the log *)
(*            is cut. So the doubt must be durable before the cut.         *)
(*                                                                         *)
(* Set one of the constants to FALSE, and TLC finds a leader that lacks a  *)
(* committed entry.                                                        *)
(*                                                                         *)
(* Messages are not modelled as such. A message arrives on the connection  *)
(* on which it was sent, or never. During a term the leader's log and      *)
(* commit index only grow, so a late append carries what an earlier one    *)
(* could have carried: a shorter prefix of the log and a lower commit      *)
(* index. So Replicate chooses both freely, but the commit index not below *)
(* the one that the leader knew when the connection was made.              *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Server,      \* the voters
  MaxTerm,     \* bounds of the model
  MaxLog,
  MaxCrashes,
  MaxDamages,
  InDoubt,     \* the rules, see above
  Forget,
  Abstain,
  NoteFirst,
  Unsafe

ASSUME {InDoubt, Forget, Abstain, NoteFirst, Unsafe} \subseteq BOOLEAN

VARIABLES
  term,        \* term and vote are always durable
  votedFor,    \* a server or None
  log,         \* the terms of the entries
  durable,     \* the last durable index
  role,        \* "follower", "candidate", "leader"
  votes,       \* of a candidate: who voted for it
  match,       \* of a leader: the last index that each server has acknowledged
  commit,      \* of a leader: the last index that it knows to be committed
  sentFrom,    \* of a leader: the commit index from which on its connection to a server can carry it
  checked,     \* of a follower: the last index that equals the leader's
  connected,   \* pairs that know of each other's last boot
  doubt,       \* the servers in doubt
  uncut,       \* the servers whose log still shows its damage
  noted,       \* the servers whose superblock says that they are in doubt from damage
  committed,   \* history: all entries that ever were committed, as <<index, term>>
  crashes,
  damages

losses == <<uncut, noted, crashes, damages>>

raft == <<term, votedFor, log, durable, role, votes, match, commit, sentFrom, checked, connected, doubt, committed>>

vars == <<raft, losses>>

None == "none"

Symmetry == Permutations(Server)

(* What TLC tells states apart by. Some variables are read in one role only, and set anew when a server *)
(* takes that role. And no action asks for whom a server has voted, only whether it has.                *)
View ==
  <<term, log, durable, role, checked, connected, doubt, committed, losses,
    [s \in Server |-> votedFor[s] = None],
    [s \in Server |-> CASE role[s] = "leader" -> <<match[s], commit[s], sentFrom[s]>>
                        [] role[s] = "candidate" -> <<votes[s]>>
                        [] OTHER -> <<>>]>>

Min(a, b) == IF a < b THEN a ELSE b

TermAt(l, i) == IF i = 0 THEN 0 ELSE IF i <= Len(l) THEN l[i] ELSE MaxTerm + 1

LastTerm(l) == TermAt(l, Len(l))

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

(* What a server may acknowledge. With Unsafe that is all, once the first entry of its last term is durable. *)
HeldOf(l, synced) == IF Unsafe /\ TermAt(l, synced) = LastTerm(l) THEN Len(l) ELSE synced

Held(s) == HeldOf(log[s], durable[s])

(* One server leads in term 1, and its first entry is committed and durable everywhere. *)
Init ==
  \E leader \in Server :
    /\ term = [s \in Server |-> 1]
    /\ votedFor = [s \in Server |-> leader]
    /\ log = [s \in Server |-> <<1>>]
    /\ durable = [s \in Server |-> 1]
    /\ role = [s \in Server |-> IF s = leader THEN "leader" ELSE "follower"]
    /\ votes = [s \in Server |-> {}]
    /\ match = [s \in Server |-> [p \in Server |-> IF s = leader THEN 1 ELSE 0]]
    /\ commit = [s \in Server |-> IF s = leader THEN 1 ELSE 0]
    /\ sentFrom = [s \in Server |-> [p \in Server |-> 0]]
    /\ checked = [s \in Server |-> IF s = leader THEN 0 ELSE 1]
    /\ connected = {{s, p} : s, p \in Server}
    /\ doubt = {}
    /\ committed = {<<1, 1>>}
    /\ uncut = {}
    /\ noted = {}
    /\ crashes = 0
    /\ damages = 0

(* ------------------------------ elections ------------------------------ *)

InRepair(s) == s \in uncut \union noted

TakesPart(s) == ~(InDoubt /\ Abstain /\ InRepair(s))

Campaign(s) ==
  /\ role[s] # "leader"
  /\ term[s] < MaxTerm
  /\ TakesPart(s)
  /\ term' = [term EXCEPT ![s] = @ + 1]
  /\ votedFor' = [votedFor EXCEPT ![s] = s]
  /\ role' = [role EXCEPT ![s] = "candidate"]
  /\ votes' = [votes EXCEPT ![s] = {s}]
  /\ checked' = [checked EXCEPT ![s] = 0]
  /\ UNCHANGED <<log, durable, match, commit, sentFrom, connected, doubt, committed, losses>>

IsUpToDate(candidate, voter) ==
  \/ LastTerm(log[candidate]) > LastTerm(log[voter])
  \/ /\ LastTerm(log[candidate]) = LastTerm(log[voter])
     /\ Len(log[candidate]) >= Len(log[voter])

Vote(s, candidate) ==
  /\ role[candidate] = "candidate"
  /\ s # candidate
  /\ {s, candidate} \in connected
  /\ term[s] < term[candidate] \/ (term[s] = term[candidate] /\ votedFor[s] = None)
  /\ IsUpToDate(candidate, s)
  /\ TakesPart(s)
  /\ term' = [term EXCEPT ![s] = term[candidate]]
  /\ votedFor' = [votedFor EXCEPT ![s] = candidate]
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ checked' = [checked EXCEPT ![s] = 0]
  /\ votes' = [votes EXCEPT ![candidate] = @ \union {s}]
  /\ UNCHANGED <<log, durable, match, commit, sentFrom, connected, doubt, committed, losses>>

(* A majority without doubt elects, or all voters together. *)
Elects(voters) ==
  \/ IsMajority(IF InDoubt THEN voters \ doubt ELSE voters)
  \/ voters = Server

Win(s) ==
  /\ role[s] = "candidate"
  /\ Elects(votes[s])
  /\ role' = [role EXCEPT ![s] = "leader"]
  /\ match' = [match EXCEPT ![s] = [p \in Server |-> 0]]
  /\ commit' = [commit EXCEPT ![s] = 0]
  /\ sentFrom' = [sentFrom EXCEPT ![s] = [p \in Server |-> 0]]
  /\ votes' = [votes EXCEPT ![s] = {}]
  /\ doubt' = doubt \ {s}
  /\ UNCHANGED <<term, votedFor, log, durable, checked, connected, committed, losses>>

(* ----------------------------- replication ----------------------------- *)

Propose(s) ==
  /\ role[s] = "leader"
  /\ Len(log[s]) < MaxLog
  /\ log' = [log EXCEPT ![s] = Append(@, term[s])]
  /\ UNCHANGED <<term, votedFor, durable, role, votes, match, commit, sentFrom, checked, connected, doubt, committed, losses>>

Sync(s) ==
  /\ durable[s] < Len(log[s])
  /\ durable' = [durable EXCEPT ![s] = Len(log[s])]
  /\ UNCHANGED <<term, votedFor, log, role, votes, match, commit, sentFrom, checked, connected, doubt, committed, losses>>

(* The follower's log after an append that ends at an index: only a conflict drops entries. *)
Merged(follower, leader, last) ==
  IF \E i \in 1..last : TermAt(log[follower], i) # log[leader][i]
  THEN SubSeq(log[leader], 1, last)
  ELSE log[follower]

Replicate(s, p) ==
  /\ role[s] = "leader"
  /\ s # p
  /\ {s, p} \in connected
  /\ term[p] <= term[s]
  /\ \E last \in 0..Len(log[s]), known \in sentFrom[s][p]..commit[s] :
       LET merged == Merged(p, s, last)
           kept == CHOOSE i \in 0..Len(merged) :
                     /\ SubSeq(merged, 1, i) = SubSeq(log[p], 1, Min(i, Len(log[p])))
                     /\ i = Len(merged) \/ TermAt(log[p], i + 1) # merged[i + 1]
           synced == Min(durable[p], kept)
           isNewTerm == term[p] < term[s]
           equal == IF isNewTerm \/ last > checked[p] THEN last ELSE checked[p]
           held == HeldOf(merged, synced)
           sure == IF p \in noted THEN synced ELSE held
           isWhole == known <= sure /\ TermAt(merged, sure) = term[s]
       IN /\ log' = [log EXCEPT ![p] = merged]
          /\ durable' = [durable EXCEPT ![p] = synced]
          /\ checked' = [checked EXCEPT ![p] = equal]
          /\ doubt' = IF isWhole THEN doubt \ {p} ELSE doubt
          /\ noted' = IF isWhole THEN noted \ {p} ELSE noted
          /\ votedFor' = [votedFor EXCEPT ![p] = IF isNewTerm THEN None ELSE @]
  /\ term' = [term EXCEPT ![p] = term[s]]
  /\ role' = [role EXCEPT ![p] = "follower"]
  /\ votes' = [votes EXCEPT ![p] = {}]
  /\ UNCHANGED <<match, commit, sentFrom, connected, uncut, committed, crashes, damages>>

Acknowledge(p, s) ==
  /\ role[s] = "leader"
  /\ role[p] = "follower"
  /\ {s, p} \in connected
  /\ term[p] = term[s]
  /\ Min(checked[p], Held(p)) > match[s][p]
  /\ match' = [match EXCEPT ![s][p] = Min(checked[p], Held(p))]
  /\ UNCHANGED <<term, votedFor, log, durable, role, votes, commit, sentFrom, checked, connected, doubt, committed, losses>>

Commit(s) ==
  /\ role[s] = "leader"
  /\ \E i \in (commit[s] + 1)..Len(log[s]) :
       /\ log[s][i] = term[s]
       /\ IsMajority({p \in Server \ {s} : match[s][p] >= i} \union (IF Held(s) >= i THEN {s} ELSE {}))
       /\ commit' = [commit EXCEPT ![s] = i]
       /\ committed' = committed \union {<<j, log[s][j]>> : j \in 1..i}
  /\ UNCHANGED <<term, votedFor, log, durable, role, votes, match, sentFrom, checked, connected, doubt, losses>>

(* ------------------------------- crashes ------------------------------- *)

(* A server boots with the first entries of its log. Term and vote are also in its superblock. *)
Boot(s, kept) ==
  /\ log' = [log EXCEPT ![s] = SubSeq(@, 1, kept)]
  /\ durable' = [durable EXCEPT ![s] = kept]
  /\ role' = [role EXCEPT ![s] = "follower"]
  /\ votes' = [p \in Server |-> IF p = s THEN {} ELSE votes[p]]
  /\ match' = [match EXCEPT ![s] = [p \in Server |-> 0]]
  /\ commit' = [commit EXCEPT ![s] = 0]
  /\ sentFrom' = [sentFrom EXCEPT ![s] = [p \in Server |-> 0]]
  /\ checked' = [checked EXCEPT ![s] = 0]
  /\ connected' = {pair \in connected : s \notin pair \/ pair = {s}}
  /\ UNCHANGED <<term, votedFor, noted, committed>>

(* What was not durable is lost. Doubt remains only if the disk shows a reason for it. *)
Crash(s) ==
  /\ crashes < MaxCrashes
  /\ crashes' = crashes + 1
  /\ Boot(s, durable[s])
  /\ doubt' = IF Unsafe \/ InRepair(s) THEN doubt \union {s} ELSE doubt \ {s}
  /\ UNCHANGED <<uncut, damages>>

(* The log can be read only up to a damaged batch. *)
Damage(s) ==
  /\ damages < MaxDamages
  /\ damages' = damages + 1
  /\ \E kept \in 0..(durable[s] - 1) : Boot(s, kept)
  /\ doubt' = doubt \union {s}
  /\ uncut' = uncut \union {s}
  /\ UNCHANGED crashes

(* The two steps of a repair. Without NoteFirst, a crash may come between them in the wrong order. *)
Note(s) ==
  /\ s \in uncut \ noted
  /\ noted' = noted \union {s}
  /\ UNCHANGED <<raft, uncut, crashes, damages>>

Cut(s) ==
  /\ s \in uncut
  /\ uncut' = uncut \ {s}
  /\ \/ s \in noted /\ UNCHANGED <<raft, noted>>
     \/ ~NoteFirst /\ s \notin noted /\ Boot(s, durable[s]) /\ doubt' = doubt \ {s}
  /\ UNCHANGED <<crashes, damages>>

(* A server takes no entry before its cut, so the model lets it connect only afterwards. *)
Connect(s, p) ==
  /\ {s, p} \notin connected
  /\ {s, p} \intersect uncut = {}
  /\ connected' = connected \union {{s, p}}
  /\ match' = IF Forget THEN [match EXCEPT ![s][p] = 0, ![p][s] = 0] ELSE match
  /\ sentFrom' = [sentFrom EXCEPT ![s][p] = commit[s], ![p][s] = commit[p]]
  /\ UNCHANGED <<term, votedFor, log, durable, role, votes, commit, checked, doubt, committed, losses>>

Next ==
  \E s \in Server :
    \/ Campaign(s) \/ Win(s) \/ Propose(s) \/ Sync(s) \/ Commit(s)
    \/ Crash(s) \/ Damage(s) \/ Note(s) \/ Cut(s)
    \/ \E p \in Server \ {s} : Vote(s, p) \/ Replicate(s, p) \/ Acknowledge(s, p) \/ Connect(s, p)

Spec == Init /\ [][Next]_vars

(* ------------------------------ what holds ------------------------------ *)

Has(s, entry) == TermAt(log[s], entry[1]) = entry[2]

(* A leader has every committed entry. With Unsafe: every one that any server still has. *)
LeaderCompleteness ==
  \A s \in Server :
    role[s] = "leader" =>
      \A entry \in committed :
        \/ Has(s, entry)
        \/ \E p \in Server : term[p] > term[s]
        \/ Unsafe /\ \A p \in Server : ~Has(p, entry)

OneLeaderATerm ==
  \A s, p \in Server : role[s] = "leader" /\ role[p] = "leader" /\ term[s] = term[p] => s = p

=============================================================================
