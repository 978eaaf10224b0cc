package io.apexkv.sim.mutants;

import java.util.List;

/**
 * Bugs that golden scenarios and single seeds find, beside the {@link Mutants}: each breaks what a
 * story is about.
 */
final class PlantedBugs {

  private static final String KERNEL = "io.apexkv.kernel.";

  private PlantedBugs() {}

  /** The edits of a mutant of the kill matrix. */
  static List<Edit> ofMutant(int number) {
    return Mutants.find(Integer.toString(number)).orElseThrow().edits();
  }

  private static List<Edit> edit(String type, String fragment, String replacement) {
    return List.of(new Edit(KERNEL + type, fragment, replacement));
  }

  // Elections.

  static final List<Edit> HALF_IS_A_MAJORITY =
      edit("raft.VoterSet", "return count > kind.length / 2;", "return 2 * count >= kind.length;");

  static final List<Edit> MAJORITY_IS_TWO_THIRDS =
      edit(
          "raft.VoterSet",
          "return count > kind.length / 2;",
          "return 3 * count > 2 * kind.length;");

  static final List<Edit> VOTES_FOR_ANY_LOG =
      edit(
          "raft.LogOrder",
          "static boolean upToDate(",
          """
          static boolean upToDate(long one, long two, long three, long four) {
            return true;
          }

          static boolean strictly(\
          """);

  static final List<Edit> CAMPAIGNS_WITHOUT_ASKING =
      edit(
          "raft.Elections",
          "    grantItself();\n    voteIfWouldWin(nowNanos);",
          "    standing.becomeCandidate(nowNanos, log.lastIndex());");

  static final List<Edit> PRE_VOTES_AGAINST_A_LEADER =
      edit(
          "raft.Elections",
          "            && !standing.attendsLeader(nowNanos)\n            && LogOrder",
          "            && LogOrder");

  static final List<Edit> LEADS_WITHOUT_A_MAJORITY = List.of(ofMutant(27).getFirst());

  static final List<Edit> NEW_LEADER_BEGINS_AT_ITS_COMMIT_INDEX =
      edit(
          "raft.Leadership",
          "    replication.lead(nowNanos, hardState.term());",
          """
              if (log.lastIndex() > log.commitIndex()) {
                log.truncateFrom(log.commitIndex() + 1);
              }
              replication.lead(nowNanos, hardState.term());\
          """);

  static final List<Edit> WAITS_FOR_A_DEAD_LEADER =
      edit("raft.Standing", "if (other != leader || draining) {", "if (true) {");

  static final List<Edit> HAND_OVER_HOLDS_NOTHING =
      edit("raft.LeadershipTransfer", "target != null && holdsRequests && !isReserved;", "false;");

  static final List<Edit> TAKES_OVER_WITHOUT_CONSENT =
      edit("raft.Takeover", "count.hasGranted(leader)", "true");

  static final List<Edit> GIVES_UP_WITHOUT_A_SUCCESSOR =
      edit(
          "raft.Group",
          "standing.reconsider(nowNanos);",
          "if (room.hangs()) { standing.becomeFollower(nowNanos, null); }");

  // Replication.

  static final List<Edit> KEEPS_WHAT_CONFLICTS =
      edit(
          "raft.AppendReceiver",
          "if (log.matches(index, EntryCodec.term(buffer, at))) {",
          "if (index > 0) {");

  static final List<Edit> CUTS_BEHIND_EVERY_APPEND =
      edit(
          "raft.AppendReceiver",
          "    verifiedIndex = Math.max(verifiedIndex, index);",
          """
              if (index < log.lastIndex()) {
                listener.trace(Trace.TRUNCATED, group, index + 1, log.lastIndex());
              }
              verifiedIndex = Math.max(verifiedIndex, index);
          """);

  /** What the kernel did until seed 1070 was looked at. */
  static final List<Edit> FORGETS_WHAT_WAS_PROVED =
      edit(
          "raft.AppendReceiver", "    if (term == hardState.term()) {\n      return;\n    }\n", "");

  static final List<Edit> REFUSALS_ARE_IGNORED =
      edit("raft.Group", "      replication.refused(from, index, hintTerm);\n", "");

  static final List<Edit> NOTHING_IS_SENT_AGAIN =
      edit(
          "raft.Progress", "    probe(assumedIndex() + 1);", "    retryAtNanos = TimerQueue.NONE;");

  static final List<Edit> WAITS_FOR_ITS_OWN_DISK =
      edit("raft.CommitRule", "durability == DurabilityMode.STRICT", "true");

  static final List<Edit> READS_NOTHING_BACK =
      edit("raft.Progress", "return readingTerm == NO_READ", "return false");

  static final List<Edit> GIVES_NO_PIECES =
      edit(
          "transfer.SnapshotSource",
          "    if (knobs.allows(Knob.SNAPSHOT_FETCH_QUEUE, waiting.size())) {",
          "    if (!knobs.allows(Knob.SNAPSHOT_FETCH_QUEUE, waiting.size())) {");

  static final List<Edit> DAMAGED_SNAPSHOT_COUNTS =
      edit("store.snapshot.SnapshotLoad", "? Progress.DAMAGED :", "? Progress.LOADED :");

  static final List<Edit> TAKES_DAMAGED_FRAMES =
      edit("wire.PeerFrame", "return FrameError.CHECKSUM;", "return null;");

  // Memory that is full.

  private static final String GATE = KERNEL + "replica.ProposalGate";
  private static final String ROOM = "return hasMemoryFor(growth) ?";

  /** Who refused one write has no room for values any more, whatever is deleted. */
  static final List<Edit> NEVER_TAKES_A_WRITE_AGAIN =
      onceFull(
          "!(full && growth.kind() == MemoryDemand.Kind.VALUE) && (hasMemoryFor(growth) || !(full ="
              + " true))");

  /** So nothing ever makes room. */
  static final List<Edit> DELETES_NOTHING_ONCE_FULL =
      onceFull("!full && !(full = !hasMemoryFor(growth))");

  /** For two seconds after each refusal; when clients rest it serves again. */
  static final List<Edit> SERVES_NOBODY_WHILE_FULL =
      List.of(
          new Edit(
              GATE,
              "  private final long group;",
              """
              private final long group;
              private long fullUntilNanos = Long.MIN_VALUE;
              boolean wasFull() { return clock.nowNanos() < fullUntilNanos; }
              boolean rests() { fullUntilNanos = clock.nowNanos() + 2_000_000_000L; return false; }
              """),
          new Edit(GATE, ROOM, "return !wasFull() && (hasMemoryFor(growth) || rests()) ?"),
          new Edit(
              KERNEL + "replica.ExpiryTicks",
              "private final ProposalGate gate;",
              "final ProposalGate gate;"),
          new Edit(
              KERNEL + "replica.GroupReads",
              "    int slot = keep(request, buffer,",
              """
                  if (ticks.gate.wasFull()) {
                    answers.error(request, "BUSY: memory was full");
                    return;
                  }
                  int slot = keep(request, buffer,\
              """));

  // Keys that clients choose.

  /** What the kernel did when 1,022 PUTs could stop it. */
  static final List<Edit> CHOSEN_KEYS_FILL_A_PAGE =
      List.of(
          new Edit(
              KERNEL + "store.HashTable",
              "overflow(page, hash, slabs.allocatePage());",
              "throw new io.apexkv.kernel.base.InvariantViolation(\"a page is full\");"),
          new Edit(
              KERNEL + "store.MemoryEngine",
              "this(slabs, maxValueBytes, SipHash.of(secret), secret);",
              """
              this(
                      slabs,
                      maxValueBytes,
                      (key, offset, length) ->
                          io.apexkv.kernel.base.Bytes.hash64(key, offset, length, secret));\
              """));

  // Clients.

  static final List<Edit> CONFIRMS_READS_LATE =
      edit("raft.ReadIndex", "if (replicas.isAlone())", "if (false)");

  static final List<Edit> FORWARDS_NOTHING = ofMutant(41);

  static final List<Edit> TIMES_ONLY_WRITES = edit("node.DiskWatch", "!wal.idle()", "false");

  static final List<Edit> LOG_HAS_NO_BUDGET =
      List.of(
          new Edit(
              KERNEL + "replica.WriteBudgets",
              "full = usedBytes >= budgetBytes &&",
              "full = false &&"),
          new Edit(KERNEL + "replica.LogThrottle", "nowNanos < nextWriteNanos &&", "false &&"),
          new Edit(KERNEL + "node.DiskWatch", "wal.usedBytes() >= plan.fullLogBytes()", "false"));

  /** A hand-over waits for the answers too, so both waits must go. */
  static final List<Edit> ENDS_WITHOUT_ANSWERING =
      List.of(
          new Edit(KERNEL + "node.Kernel", " && clients.isIdle();", ";"),
          new Edit(KERNEL + "node.Kernel", " && !groups.isAnyHandingOver()", ""));

  // The disk.

  static final List<Edit> ANSWERS_BEFORE_ANY_DISK =
      List.of(
          ofMutant(10).getFirst(), // a follower's acknowledgement
          ofMutant(11).getFirst()); // and a leader's own

  static final List<Edit> ALONE_IT_WAITS_FOR_NO_DISK =
      edit(
          "raft.Group",
          "    stepped();\n    return log.lastIndex();",
          """
              if (replicas.voters().size() == 1) {
                log.commitTo(log.lastIndex());
              }
              stepped();
              return log.lastIndex();\
          """);

  static final List<Edit> CUTS_WHAT_IS_DAMAGED =
      edit(
          "store.wal.TailRule",
          "case INVALID -> Verdict.DAMAGED;",
          "case INVALID -> Verdict.NEVER_WRITTEN;");

  static final List<Edit> KEEPS_NO_POSITION =
      edit("store.wal.LogTruncation", "skipping(skippedBlocks)", "skipping(0)");

  static final List<Edit> STAYS_IN_A_SPOILED_FILE =
      edit("repair.LogRepair", "wal.leaveSpoiledFile();", "");

  static final List<Edit> ASKS_NO_GOSSIP =
      edit("cluster.ServerLiveness", " && !gossip.mayBeAlive(server)", "");

  static final List<Edit> NOBODY_IS_DEAD =
      edit("swim.Belief", "? State.DEAD : State.SUSPECT", "? State.SUSPECT : State.SUSPECT");

  static final List<Edit> FORGETS_NOTHING =
      edit("store.wal.LogFront", "if (begin > segments.begin()) {", "if (begin < 0) {");

  static final List<Edit> REFUSES_DELETIONS_TOO =
      edit(
          "raft.Group",
          "int most = hasValue ? RoomLevel.ENOUGH : RoomLevel.SHORT;",
          "int most = RoomLevel.ENOUGH;");

  static final List<Edit> ONE_FULL_DISK_IS_ENOUGH =
      edit("raft.Replication", "return hasRoom ? List.of() : full;", "return full;");

  static final List<Edit> HAS_NO_OVERFLOW =
      edit(
          "store.Blocks",
          "memory.takeOverflow()",
          "java.util.Objects.<ByteBuffer>requireNonNull(null, \"a committed entry found no"
              + " memory\")");

  /** Each leader accepts all that is free, as if it were alone. */
  static final List<Edit> LEAVES_NO_RESERVE =
      List.of(
          HAS_NO_OVERFLOW.getFirst(),
          new Edit(
              KERNEL + "MemoryPools", "(long) (reserveChunks + sharedChunks) * chunkBytes;", "0;"));

  static final List<Edit> COUNTS_ONLY_WHAT_IS_APPLIED =
      List.of(
          HAS_NO_OVERFLOW.getFirst(),
          new Edit(KERNEL + "store.Slabs", " - acceptedBytes - ", " - "));

  static final List<Edit> STORES_NOTHING_BEYOND_ITS_MEMORY =
      edit(
          "store.MemoryEngine",
          "    checkLengths(keyLength, valueLength, spareBytes);",
          "    if (slabs.isOverdrawn()) { return; }");

  static final List<Edit> ONLY_NEW_VOTERS_CAMPAIGN =
      List.of(new Edit(KERNEL + "raft.Standing", "newest > log.commitIndex()", "false"));

  static final List<Edit> DROPS_WITH_AN_UNSAVED_TERM =
      List.of(new Edit(KERNEL + "cluster.Hosting", "isSaved && ", ""));

  static final List<Edit> HEARS_GONE_SERVERS =
      List.of(
          new Edit(
              KERNEL + "cluster.RollbackGuard",
              "map.isGone(peer) || (known != null && known.isGone)",
              "false"));

  /** What the kernel did until seed 6921 was looked at. */
  static final List<Edit> APPLIES_WHATEVER_IT_READ_BACK =
      edit(
          "replica.EntryRun",
          "asking(Math.min(group.view().commitIndex(), group.view().durableIndex()));",
          "asking(Long.MAX_VALUE);");

  /** What the kernel did until seed 8720 was looked at. */
  static final List<Edit> TAKES_ANY_REFUSAL_FOR_ITS_OWN =
      edit(
          "cluster.PeerRejectionHandler",
          "PeerFrame.term(buffer, offset) != life.bootId()",
          "false");

  static final List<Edit> KEEPS_PINS_WHILE_WAITING =
      edit("replica.Applier", "if (entryRun.asked()) {", "if (false) {");

  /** A scan that waits for the disk never resumes, and holds up the other connections. */
  static final List<Edit> BLOCKED_SCAN_STOPS_ALL_READS =
      List.of(
          new Edit(KERNEL + "replica.FairReadScheduler", "ticket == awaitedTicket", "false"),
          new Edit(
              KERNEL + "replica.FairReadScheduler",
              "order.size() > blocked.size()",
              "!order.isEmpty() && blocked.size() == 0"));

  /** A group that remembers that it was full, and takes writes under a condition that knows it. */
  private static List<Edit> onceFull(String takes) {
    return List.of(
        new Edit(GATE, "  private final long group;", "private final long group; boolean full;"),
        new Edit(GATE, ROOM, "return " + takes + " ?"));
  }
}
