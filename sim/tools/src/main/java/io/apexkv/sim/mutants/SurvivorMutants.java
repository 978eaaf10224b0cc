package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Classes of bugs that survived, until random mutants or uncovered branches showed the gap. */
final class SurvivorMutants {
  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              350,
              "write-never-answered",
              "A deposed leader drops its pending writes without an answer.",
              "Each admitted request is answered, and releases its share of the node's limits.",
              List.of(
                  new Edit(
                      "io.apexkv.kernel.replica.GroupWrites",
                      "fail(\"UNKNOWN: leadership was lost before",
                      "String.valueOf(\"UNKNOWN: leadership was lost before")),
              Set.of(),
              Checker.LEAKS),
          new Mutant(
                  351,
                  "snapshot-before-log",
                  "A snapshot's header does not wait until the log is durable up to its index.",
                  "Only a snapshot that is marked as fetched may be ahead of the log"
                      + " (disk-format.md).",
                  List.of(
                      new Edit(
                          "io.apexkv.kernel.store.snapshot.SnapshotSave",
                          "return state.durableIndex() >= begun.index();",
                          "return true;")),
                  Set.of(),
                  Checker.SNAPSHOT_IMAGE)
              .alsoIn("entries-overtake-a-snapshot"),
          new Mutant(
              352,
              "owner-locked-out",
              "A node treats a user's own session as another user's.",
              "A recently opened session accepts its owner's commands.",
              List.of(
                  new Edit("io.apexkv.kernel.Principal", "quotaKeyOf(session) == user;", "false;")),
              Set.of(),
              Checker.SESSIONS_IN_USE),
          new Mutant(
              354,
              "short-append-parsed",
              "A node reads the fields of an APPEND frame without checking its length.",
              "A malformed frame is dropped (peer-protocol.md).",
              List.of(new Edit("io.apexkv.kernel.wire.Append", "length >= FIXED_BYTES", "true")),
              Set.of(),
              Checker.DECODERS),
          new Mutant(
              355,
              "other-founders-accepted",
              "A node accepts a founder that has another list of servers.",
              "Founders have equal lists (peer-protocol.md).",
              List.of(
                  new Edit("io.apexkv.kernel.wire.Layout", "if (areFounders &&", "if (false &&")),
              Set.of(),
              Checker.DECODERS));

  private SurvivorMutants() {}
}
