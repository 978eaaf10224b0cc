----------------------------- MODULE RangeRepair -----------------------------
(* One replica repairs a corrupt table block with the items of a peer.      *)
(*                                                                          *)
(* Keys are repaired independently, so the model has one key. A peer is an  *)
(* index into the committed history: it may lag, be stuck, or be ahead.     *)
(* An expiring value stays stored until an entry deletes it. So expiry is a *)
(* value that is due, and then a deletion.                                  *)
\* Each value of Bug breaks one rule:
\*  - PeerBehindRun, PeerAhead: The peer's index is between the run's flush and the applied
\*    index.
\*  - CompactionKeepsOldIndex: A compaction's output has the highest flush index of its inputs.
\*  - RewriteKeepsOldIndexes: After a repair, older runs have the flush index of the repaired
\*    run.
\*  - NoTombstone: A key that the peer lacks gets a tombstone.
\*  - PeerOmitsDueKeys: A page has the expired keys that no entry has deleted yet.
\*  - EvictionIsForgotten: A key is absent if its tombstone was evicted after the peer's index.
\*  - StaysEvictable: The tombstone of a key in a patched range is never evicted.
EXTENDS Integers, Sequences

CONSTANTS MaxLog, MaxRuns, Bug

Values == {"live", "due", "absent"}   \* stored, "absent" is a tombstone
None == "none"                        \* a layer without the key

VARIABLES
  history,    \* the key's value after each committed entry
  applied,
  memtable,
  unflushed,  \* the runs do not yield the key, so its tombstone may be evicted
  runs,       \* newest first: an item or "corrupt", and the index of its flush
  evictedAt,  \* the applied index at the last eviction of a tombstone
  patch       \* "unknown", or what will replace the corrupt item

vars == <<history, applied, memtable, unflushed, runs, evictedAt, patch>>

ValueAt(index) == IF index = 0 THEN "absent" ELSE history[index]

RECURSIVE Lookup(_)
Lookup(layers) ==
  IF layers = <<>> THEN "absent"
  ELSE IF Head(layers).item = None THEN Lookup(Tail(layers))
  ELSE Head(layers).item

View(layers) == IF memtable = None THEN Lookup(layers) ELSE memtable
Corrupt == {r \in DOMAIN runs : runs[r].item = "corrupt"}

Init ==
  /\ history \in [1..MaxLog -> Values]
  /\ applied = 0 /\ evictedAt = 0
  /\ memtable = None /\ unflushed = FALSE
  /\ runs = <<>> /\ patch = "unknown"

(* An entry may know the old item from the block cache, so it need not wait. *)
Apply ==
  /\ applied < MaxLog
  /\ applied' = applied + 1
  /\ IF ValueAt(applied + 1) = ValueAt(applied)
     THEN UNCHANGED <<memtable, unflushed>>
     ELSE /\ memtable' = ValueAt(applied + 1)
          /\ unflushed' = IF memtable = None THEN ValueAt(applied) = "absent" ELSE unflushed
  /\ UNCHANGED <<history, runs, evictedAt, patch>>

Flush ==
  /\ Len(runs) < MaxRuns
  /\ runs' = <<[item |-> memtable, index |-> applied]>> \o runs
  /\ memtable' = None /\ unflushed' = FALSE
  /\ UNCHANGED <<history, applied, evictedAt, patch>>

Evict ==
  /\ memtable = "absent" /\ unflushed
  /\ memtable' = None /\ unflushed' = FALSE /\ evictedAt' = applied
  /\ UNCHANGED <<history, applied, runs, patch>>

Compact(r) ==
  LET newest == IF runs[r].item = None THEN runs[r + 1].item ELSE runs[r].item
      item == IF newest = "absent" /\ r + 1 = Len(runs) THEN None ELSE newest
      index == IF Bug = "CompactionKeepsOldIndex" THEN runs[r + 1].index ELSE runs[r].index
  IN /\ \A c \in Corrupt : c > r + 1
     /\ runs' = SubSeq(runs, 1, r - 1) \o <<[item |-> item, index |-> index]>>
                  \o SubSeq(runs, r + 2, Len(runs))
     /\ UNCHANGED <<history, applied, memtable, unflushed, evictedAt, patch>>

Damage(r) ==
  /\ Corrupt = {}
  /\ runs' = [runs EXCEPT ![r].item = "corrupt"]
  /\ UNCHANGED <<history, applied, memtable, unflushed, evictedAt, patch>>

Fetch(r, peer) ==
  LET sent == IF ValueAt(peer) = "due" /\ Bug = "PeerOmitsDueKeys" THEN "absent" ELSE ValueAt(peer)
      theirs == IF evictedAt > peer /\ Bug # "EvictionIsForgotten" THEN "absent" ELSE sent
      ours == View([runs EXCEPT ![r].item = None])
  IN /\ patch = "unknown"
     /\ peer >= runs[r].index \/ Bug = "PeerBehindRun"
     /\ peer <= applied \/ Bug = "PeerAhead"
     /\ patch' = IF theirs = ours \/ (theirs = "absent" /\ Bug = "NoTombstone") THEN None ELSE theirs
     /\ unflushed' = (unflushed /\ Bug = "StaysEvictable")
     /\ UNCHANGED <<history, applied, memtable, runs, evictedAt>>

Rewrite(r) ==
  /\ patch # "unknown"
  /\ runs' = [o \in DOMAIN runs |->
               IF o = r THEN [runs[o] EXCEPT !.item = patch]
               ELSE IF o > r /\ Bug # "RewriteKeepsOldIndexes"
               THEN [runs[o] EXCEPT !.index = runs[r].index] ELSE runs[o]]
  /\ patch' = "unknown"
  /\ UNCHANGED <<history, applied, memtable, unflushed, evictedAt>>

Next ==
  \/ Apply \/ Flush \/ Evict
  \/ \E r \in DOMAIN runs : Damage(r) \/ (r < Len(runs) /\ Compact(r))
  \/ \E r \in Corrupt : Rewrite(r) \/ \E peer \in 0..MaxLog : Fetch(r, peer)

Spec == Init /\ [][Next]_vars

ReadsAreRightOrFail == View(runs) \in {ValueAt(applied), "corrupt"}
=============================================================================
