package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of Raft's handling of log holes: entries lost to disk corruption. */
final class HoleMutants {

  private static final String RAFT = "io.apexkv.kernel.raft.";
  private static final String OWN_END = "log.lastTerm(), log.lastIndex())";
  private static final String WHOLE_TO = "Math.min(log.lastIndex(), log.holes().intactTo())";
  private static final String INTACT_END = "log.termAt(" + WHOLE_TO + "), " + WHOLE_TO + ")";

  private static final Mutant FILLED_BY_INDEX =
      new Mutant(
              205,
              "hole-filled-by-index",
              "Any entry with the index of a hole fills it, whatever its term.",
              "Only index and term together name an entry (healing.md).",
              List.of(
                  new Edit(RAFT + "LogHoleResponder", "log.termAt(index) == term", "true"),
                  new Edit(
                      RAFT + "LogHoleFiller",
                      "log.termAt(firstIndex + count) == EntryCodec.term(buffer, entries + bytes)",
                      "true")),
              Set.of(FaultFamily.DAMAGE),
              Checker.STATE_DIGEST)
          .alsoIn("hole-needs-the-same-term")
          .rareSince("Damage must hit a committed entry whose index a deposed leader still has.");

  private static final Mutant VOTE_BY_INTACT_PART =
      new Mutant(
              206,
              "vote-by-intact-part",
              "A replica votes as if its log ended before its first hole.",
              "A replica with holes votes by its true last entry (healing.md).",
              List.of(
                  new Edit(RAFT + "Elections", OWN_END + ";", INTACT_END + ";"),
                  new Edit(RAFT + "Elections", OWN_END + ") {", INTACT_END + ") {")),
              Set.of(FaultFamily.DAMAGE),
              Checker.LEADER_COMPLETENESS)
          .alsoIn("hole-does-not-shorten-the-log");

  static final List<Mutant> ALL = List.of(FILLED_BY_INDEX, VOTE_BY_INTACT_PART);

  private HoleMutants() {}
}
