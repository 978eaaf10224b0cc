package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of watches: a change is lost or wrong, or a node is wrong about its history. */
final class WatchMutants {
  private static final String SERVICE = "io.apexkv.kernel.commands.WatchService";
  private static final String CURSOR = "io.apexkv.kernel.watch.WatchCursor";
  private static final String HISTORY = "io.apexkv.kernel.watch.GroupHistory";

  private static final Mutant RESUMES_ONE_LATE =
      new Mutant(
          130,
          "resumes-one-late",
          "A watch that goes on after a version also leaves out the next one.",
          "A watch goes on without a gap (watches.md).",
          List.of(
              new Edit(
                  SERVICE,
                  "history.watch(reader, key, isPrefix, after)",
                  "history.watch(reader, key, isPrefix,"
                      + " after + ((options & WatchFrames.FROM_NOW) == 0 ? 1 : 0))")),
          Set.of(),
          Checker.WATCHES);

  private static final Mutant PROGRESS_BEFORE_COMMIT =
      new Mutant(
          131,
          "progress-before-commit",
          "A watch counts the entries in its node's log as seen, before they are committed.",
          "A watch goes by applied entries alone (watches.md).",
          List.of(
              new Edit(
                  CURSOR,
                  "complete = Math.max(complete, history.applied());",
                  "complete = Math.max(complete, history.applied() + history.ahead.getAsLong());"),
              new Edit(
                  HISTORY,
                  "private long floor;",
                  "private long floor; public java.util.function.LongSupplier ahead = () -> 0;"),
              new Edit(
                  SERVICE,
                  "histories.wantedHere(number);",
                  "histories.wantedHere(number); histories.of(number).ahead ="
                      + " () -> group.raft().view().lastIndex() - group.applied();")),
          Set.of(),
          Checker.WATCHES);

  private static final Mutant ENTRY_ENDS_WITH_FIRST_CHANGE =
      new Mutant(
          132,
          "entry-ends-with-first-change",
          "A watch takes a version for complete when it has sent one change of it.",
          "All changes of a transaction come, with one version (watches.md).",
          List.of(
              new Edit(
                  CURSOR,
                  "link = history.ring.next(link);",
                  "complete = Math.max(complete, ChangeRow.version(buffer, row));"
                      + " link = history.ring.next(link);")),
          Set.of(),
          Checker.WATCHES);

  private static final Mutant GAP_NOT_TOLD =
      new Mutant(
          133,
          "gap-not-told",
          "A history does not notice that its oldest changes were overwritten.",
          "A watch goes on without a gap, or says that the history is gone (watches.md).",
          List.of(
              new Edit(
                  HISTORY,
                  "floor = Math.max(floor, spans.removeFirst());",
                  "spans.removeFirst();")),
          Set.of(),
          Checker.WATCHES);

  private static final Mutant GONE_TOO_SOON =
      new Mutant(
          134,
          "gone-too-soon",
          "A node refuses a watch that begins before its last entry, although it has the changes.",
          "A history is gone only if changes are missing (watches.md).",
          List.of(
              new Edit(
                  SERVICE, "    if (after < history.floor()) {", "if (after < group.version()) {")),
          Set.of(),
          Checker.WATCHES);

  static final List<Mutant> ALL =
      List.of(
          RESUMES_ONE_LATE,
          PROGRESS_BEFORE_COMMIT,
          ENTRY_ENDS_WITH_FIRST_CHANGE,
          GAP_NOT_TOLD,
          GONE_TOO_SOON);

  private WatchMutants() {}
}
