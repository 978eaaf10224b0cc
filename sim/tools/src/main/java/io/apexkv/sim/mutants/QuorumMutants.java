package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of quorum keyspaces. */
final class QuorumMutants {

  private static final Mutant STRICT_TAKES_HINTS =
      new Mutant(
          150,
          "strict-takes-hints",
          "Other servers stand in for copies, though the keyspace is not sloppy.",
          "Only a sloppy keyspace gives sloppy answers (keyspaces.md).",
          List.of(edit("CallPlan", "lists.keyspace.settings().isSloppy()", "true")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant SLOPPY_UNSAID =
      new Mutant(
          151,
          "sloppy-unsaid",
          "An answer that has counted a stand-in does not say so.",
          "A read that is not sloppy returns the newest write that was not sloppy "
              + "(keyspaces.md).",
          List.of(
              edit(
                  "Coordinator",
                  "isSloppy = !lists.isMet(call.partition, answered, 0, needed)",
                  "isSloppy = false")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant ONE_COPY_SHORT =
      new Mutant(
          152,
          "one-copy-short",
          "A write is acknowledged by one copy less than W.",
          "A write and a read have a copy in common (keyspaces.md).",
          List.of(edit("QuorumCall", ": settings.write()", ": Math.max(1, settings.write() - 1)")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant COPY_ACKS_BEFORE_DISK =
      new Mutant(
          153,
          "copy-acks-before-disk",
          "A copy acknowledges a write before its disk has it.",
          "A write is acknowledged when W copies have it on disk (keyspaces.md).",
          List.of(
              edit(
                  "Copies",
                  "waiting.addLast(id);\n    return null;",
                  "waiting.addLast(id);\n    return CopyAnswer.HAS;")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant LAST_ARRIVAL_WINS =
      new Mutant(
          154,
          "last-arrival-wins",
          "A copy keeps the write that came last, also if its stamp is lower.",
          "A copy keeps the write with the higher stamp (keyspaces.md).",
          List.of(edit("Registers", "item) <= 0) {", "item) == 0) {")),
          Set.of(),
          Checker.NEWEST);

  private static final Mutant ANY_EPOCH =
      new Mutant(
          155,
          "any-epoch",
          "A copy answers requests of any epoch.",
          "A server takes only requests of the epoch that is in its own log (keyspaces.md).",
          List.of(edit("Note", "opEpoch != epoch &&", "false &&")),
          Set.of(FaultFamily.SERVERS),
          Checker.NEWEST);

  private static final Mutant MOVE_WITHOUT_FILL =
      new Mutant(
          156,
          "move-without-fill",
          "A new copy says at once that it is filled.",
          "A new copy takes the data from R old ones (keyspaces.md).",
          List.of(edit("AntiEntropy", "pulled < needed &&", "false &&")),
          Set.of(FaultFamily.SERVERS),
          Checker.NEWEST);

  private static final Mutant NO_READ_REPAIR =
      new Mutant(
          157,
          "no-read-repair",
          "A read returns a write that fewer than R copies have, and does not write it back.",
          "Reads never go back (keyspaces.md).",
          List.of(
              edit("Coordinator", "lists.isMet(call.partition, call.holders, 0, needed)", "true")),
          Set.of(),
          Checker.NO_GOING_BACK);

  private static final Mutant HINT_STAMPED_ANEW =
      new Mutant(
          158,
          "hint-stamped-anew",
          "A stand-in gives a hint a new stamp when it delivers it.",
          "A hint goes to the copies with its old stamp (keyspaces.md).",
          List.of(
              edit("Coordinator", "private final StampClock stamps;", "final StampClock stamps;"),
              edit(
                  "Handoff",
                  "if (!coordinator.begin(",
                  "RegisterOp.putStamp(scratch, 0, "
                      + "coordinator.stamps.next(), RegisterOp.origin(item)); if "
                      + "(!coordinator.begin(")),
          Set.of(),
          Checker.WRITTEN);

  private static final Mutant UNKNOWN_CALLED_FAILED =
      new Mutant(
          159,
          "unknown-called-failed",
          "A write that too few copies have answered is called failed.",
          "A write that has FAILED never takes effect (keyspaces.md).",
          List.of(edit("CallErrors", "call.unrefused > 0 && !call.isRead()", "false")),
          Set.of(), // a copy with a full memory is enough
          Checker.WRITTEN);

  private static final Mutant STAMPS_REPEAT =
      new Mutant(
          160,
          "stamps-repeat",
          "A node gives the same stamp to all writes of one millisecond.",
          "Each stamp is above all that its node has given (keyspaces.md).",
          List.of(edit("StampClock", "last + 1", "last")),
          Set.of(),
          Checker.WRITTEN);

  private static final Mutant CLOSES_OVER_HINTS =
      new Mutant(
          161,
          "closes-over-hints",
          "A time is closed although servers still have hints from before it.",
          "A time is closed when no server has a hint (keyspaces.md).",
          List.of(edit("Forgetting", "drained >= now.sealed()", "true")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.EQUAL_COPIES);

  private static final Mutant COMPARES_ONLY_VALUES =
      new Mutant(
          162,
          "compares-only-values",
          "A copy that compares takes no tombstones.",
          "A copy takes all that it lacks (keyspaces.md).",
          List.of(
              edit(
                  "Pull",
                  "if (Registers.isForgotten(",
                  "if (Stamp.isTombstone(RegisterOp.origin(buffer, op)) || "
                      + "Registers.isForgotten(")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.EQUAL_COPIES);

  private static final Mutant FORGETS_WITHOUT_CATCHING_UP =
      new Mutant(
          163,
          "forgets-without-catching-up",
          "Tombstones are forgotten before each copy has compared with the others.",
          "A tombstone is never removed because of its age alone (keyspaces.md).",
          List.of(
              edit("Forgetting", "caughtUp = Math.min(caughtUp, holding.steps().caughtUp());", "")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.EQUAL_COPIES);

  /**
   * Three guards go: each server must report, each copy must compare, and no copy takes a forgotten
   * repair.
   */
  private static final Mutant FORGETS_BY_AGE =
      new Mutant(
          164,
          "forgets-by-age",
          "Tombstones are forgotten by age while a server is away, and copies take what"
              + " it brings back.",
          "A deleted key does not come back (keyspaces.md).",
          List.of(
              edit(
                  "Forgetting",
                  "holding.epoch() != keyspace.epoch()) {\n        return now;",
                  "holding.epoch() != keyspace.epoch()) {\n        continue;"),
              edit("Forgetting", "caughtUp = Math.min(caughtUp, holding.steps().caughtUp());", ""),
              edit("Registers", "return mayBeGone &&", "return false &&")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.NO_RETURN);

  private static final Mutant OLD_QUORUM_ONLY =
      new Mutant(
          165,
          "old-quorum-only",
          "During a move, a quorum of the old copies is enough.",
          "During a move, requests need a quorum of the old copies and of the new ones "
              + "(keyspaces.md).",
          List.of(
              edit("QuorumRule", "&& Long.bitCount((next & answered) | standIns) >= needed", "")),
          Set.of(FaultFamily.SERVERS),
          Checker.NEWEST);

  private static final Mutant NO_LANES =
      new Mutant(
          166,
          "no-lanes",
          "Pipelined requests for one key run side by side.",
          "On one connection, the requests for one key take effect in their order "
              + "(keyspaces.md).",
          List.of(edit("QuorumNode", "cookie, lane)", "cookie, 0)")),
          Set.of(),
          Checker.KEY_ORDER);

  private static final Mutant DROPPED_KEYSPACE_STAYS =
      new Mutant(
          167,
          "dropped-keyspace-stays",
          "The writes of a dropped keyspace are never removed.",
          "A dropped keyspace leaves nothing (keyspaces.md).",
          List.of(edit("Cleaner", "(isDropped || (lists", "(false || (lists")),
          Set.of(),
          Checker.FORGOTTEN);

  private static final Mutant FILLS_FROM_ONE =
      new Mutant(
          168,
          "fills-from-one",
          "A new copy takes the data from one old copy.",
          "A new copy takes the data from R old ones (keyspaces.md).",
          List.of(
              edit(
                  "QuorumRule",
                  "Math.max(settings.read(), settings.copies() - settings.read() + 1)",
                  "1")),
          Set.of(FaultFamily.SERVERS),
          Checker.NEWEST);

  private static final Mutant LISTS_ONE_COPY =
      new Mutant(
          169,
          "lists-one-copy",
          "A scan takes the keys of a partition from one copy.",
          "A scan needs a read quorum of every partition (scan.md).",
          List.of(
              edit(
                  "ScanKeyCollector",
                  "servers, 0, lists.keyspace.settings().read())",
                  "servers, 0, 1)")),
          Set.of(),
          Checker.SCANNED_KEYS);

  private static final Mutant STALE_WINDOW =
      new Mutant(
          170,
          "stale-window",
          "The sorted keys that a server keeps for scans do not get new keys.",
          "A scan sees every write that was acknowledged before it began (scan.md).",
          List.of(
              edit("SortedKeyCache", "walk.window.add(clientKey(buffer, key, keyLength));", "")),
          Set.of(),
          Checker.SCANNED_KEYS);

  private static final Mutant TAKES_SEALED_WRITE =
      new Mutant(
          171,
          "takes-sealed-write",
          "A copy takes a write whose time is sealed.",
          "Nobody takes a new write or hint up to the sealed time (features.md).",
          List.of(edit("Note", "WRITE, HINT -> time", "WRITE -> false; case HINT -> time")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.EQUAL_COPIES);

  private static final Mutant STORES_FORGOTTEN_REPAIR =
      new Mutant(
          172,
          "stores-forgotten-repair",
          "A copy stores a repair that is older than the forgotten tombstones.",
          "A repair of a forgotten time is acknowledged, but not stored (peer-protocol.md).",
          List.of(edit("Registers", "else if (!isForgotten(note, buffer, op)) {", "else {")),
          ElectionMutants.WHAT_CHANGES_LEADERS,
          Checker.EQUAL_COPIES);

  private static final Mutant REFILLING_COPY_ANSWERS =
      new Mutant(
              215,
              "refilling-copy-answers",
              "A server that has lost its copies answers reads before it has got them back.",
              "A refilling server counts as away (healing.md).",
              List.of(
                  edit(
                      "Registers",
                      "isReady.getAsBoolean() && !isRefilling;",
                      "isReady.getAsBoolean();")),
              Set.of(FaultFamily.DAMAGE),
              Checker.NEWEST)
          .alsoIn("damaged-copy-is-refilled")
          .rareSince(
              "A read must reach the empty copy in the moment before it has pulled that key.");

  private static final String CORRUPT_BLOCKS = "corrupt-blocks-in-all-copies";

  private static final Mutant LOST_KEY_IS_ABSENT =
      new Mutant(
              450,
              "lost-key-is-absent",
              "A copy answers reads of the keys that it has lost in a corrupt block.",
              "A damaged leaf refuses reads of absent keys (healing.md).",
              List.of(edit("Copies", "return CopyAnswer.CORRUPT;", "")),
              Set.of(FaultFamily.DAMAGE),
              Checker.NEWEST)
          .alsoIn(CORRUPT_BLOCKS);

  private static final Mutant LEAF_REFILLED_FROM_NOBODY =
      new Mutant(
              451,
              "leaf-refilled-from-nobody",
              "The repair of a damaged leaf ends before any pull.",
              "A leaf is refilled from N - min(R, W) + 1 intact copies (healing.md).",
              List.of(edit("LeafRepair", "antiEntropy.isRefilled(lists, leaf)", "true")),
              Set.of(FaultFamily.DAMAGE),
              Checker.EQUAL_COPIES)
          .alsoIn(CORRUPT_BLOCKS);

  private static final Mutant BLOCK_REBUILDS_SERVER =
      new Mutant(
              452,
              "block-rebuilds-server",
              "A corrupt block costs a server all its quorum copies.",
              "Servers with corrupt blocks in different leaves repair each other (healing.md).",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.repair.QuorumBlockRepair",
                      "repair.dropGaps(leaves().digests())",
                      "false")),
              Set.of(FaultFamily.DAMAGE),
              Checker.HEALED)
          .alsoIn(CORRUPT_BLOCKS)
          .rareSince(
              "Few plain plans flush quorum copies, and then corrupt nothing but their tables.");

  static final List<Mutant> ALL =
      List.of(
          STRICT_TAKES_HINTS,
          SLOPPY_UNSAID,
          ONE_COPY_SHORT,
          COPY_ACKS_BEFORE_DISK,
          LAST_ARRIVAL_WINS,
          ANY_EPOCH,
          MOVE_WITHOUT_FILL,
          NO_READ_REPAIR,
          HINT_STAMPED_ANEW,
          UNKNOWN_CALLED_FAILED,
          STAMPS_REPEAT,
          CLOSES_OVER_HINTS,
          COMPARES_ONLY_VALUES,
          FORGETS_WITHOUT_CATCHING_UP,
          FORGETS_BY_AGE,
          OLD_QUORUM_ONLY,
          NO_LANES,
          DROPPED_KEYSPACE_STAYS,
          FILLS_FROM_ONE,
          LISTS_ONE_COPY,
          STALE_WINDOW,
          TAKES_SEALED_WRITE,
          STORES_FORGOTTEN_REPAIR,
          REFILLING_COPY_ANSWERS,
          LOST_KEY_IS_ABSENT,
          LEAF_REFILLED_FROM_NOBODY,
          BLOCK_REBUILDS_SERVER);

  private QuorumMutants() {}

  private static Edit edit(String simpleName, String fragment, String replacement) {
    return new Edit("io.apexkv.kernel.quorum." + simpleName, fragment, replacement);
  }
}
