package io.apexkv.sim.mutants;

import static io.apexkv.sim.mutants.PlantedBugs.*;
import static io.apexkv.sim.mutants.PlantedBugs.GIVES_UP_WITHOUT_A_SUCCESSOR;
import static io.apexkv.sim.mutants.PlantedBugs.HAND_OVER_HOLDS_NOTHING;
import static io.apexkv.sim.mutants.PlantedBugs.STAYS_IN_A_SPOILED_FILE;
import static io.apexkv.sim.mutants.PlantedBugs.TAKES_OVER_WITHOUT_CONSENT;
import static io.apexkv.sim.mutants.PlantedBugs.WAITS_FOR_A_DEAD_LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.cli.ScenarioFiles;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.Scenarios;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A kernel that breaks the rule that a golden scenario is about fails in that scenario: else the
 * scenario could not fail, and would prove nothing. (That the kernel as it is passes all of them is
 * another test's business.)
 */
@Tag("full")
@Tag("long")
class ScenarioTeethTest {

  /**
   * A scenario, a bug, and who finds it there.
   *
   * @param check the only judge: a check, or the scenario's own expectations
   * @param saying part of what it says
   */
  record Tooth(String scenario, List<Edit> bug, String check, String saying) {
    @Override
    public String toString() {
      return scenario;
    }
  }

  private static Tooth told(String scenario, List<Edit> bug, String objection) {
    return new Tooth(scenario, bug, Scenarios.EXPECTATIONS, objection);
  }

  private static Tooth checked(String scenario, List<Edit> bug, String check) {
    return new Tooth(scenario, bug, check, "");
  }

  static List<Tooth> teeth() {
    return List.of(
        told(
            "holes-on-all-nodes",
            List.of(
                new Edit(
                    "io.apexkv.kernel.store.wal.BatchWriter",
                    "previousDirectory.isPlain();",
                    "false;")),
            "nobody leads"),
        told("split-vote", HALF_IS_A_MAJORITY, "leads"),
        checked("vote-waits-for-the-disk", ofMutant(1), "one-leader-a-term"),
        told("vote-survives-power-loss", ofMutant(104), "node 2 voted for 3"),
        checked("log-behind-cannot-lead", VOTES_FOR_ANY_LOG, "leader-completeness"),
        told("longer-log-is-not-newer", ofMutant(4), "node 1 leads"),
        told("follower-log-is-repaired", KEEPS_WHAT_CONFLICTS, "differ"),
        told("repeated-appends-change-nothing", CUTS_BEHIND_EVERY_APPEND, "reported truncated"),
        checked("unmatched-tail-is-not-acknowledged", ofMutant(8), "canonical-history"),
        told("appends-overtake-each-other", REFUSALS_ARE_IGNORED, "never reported conflict"),
        checked("entries-count-once-durable", ofMutant(10), "durability"),
        checked("frames-are-damaged", TAKES_DAMAGED_FRAMES, "canonical-history"),
        told("figure-7-logs", KEEPS_WHAT_CONFLICTS, "differ"),
        checked("figure-8-older-entry-overwritten", ofMutant(5), "leader-completeness"),
        told("figure-8-own-entry-commits", VOTES_FOR_ANY_LOG, "node 5 leads"),
        told("unreplicated-write-vanishes", ofMutant(101), "client b was told ok"),
        told(
            "replicated-write-survives-its-leader",
            NEW_LEADER_BEGINS_AT_ITS_COMMIT_INDEX,
            "client a was told 1, expected 2"),
        told("reads-wait-for-the-first-commit", ofMutant(28), "client b was told"),
        checked("deposed-leader-serves-no-reads", ofMutant(27), "linearizable"),
        checked("late-answers-confirm-no-read", ofMutant(29), "linearizable"),
        told("paused-leader-wakes-up-deposed", ofMutant(102), "client b was told 1"),
        told("retried-write-is-applied-once", ofMutant(36), "was told not-swapped"),
        told("write-without-majority-is-unknown", ofMutant(37), "was told failed"),
        told("leader-in-the-minority", ofMutant(101), "client b was told ok"),
        told("two-of-five-cut-off", MAJORITY_IS_TWO_THIRDS, "client a was told"),
        told("large-write-crosses-slow-links", ofMutant(890), "client a was told"),
        told("partial-partition", PRE_VOTES_AGAINST_A_LEADER, "leads"),
        told("isolated-node-comes-back", CAMPAIGNS_WITHOUT_ASKING, "node 3 is candidate"),
        told("leader-that-hears-nobody", LEADS_WITHOUT_A_MAJORITY, "never reported quorum-lost"),
        told("follower-that-hears-nobody", CAMPAIGNS_WITHOUT_ASKING, "node 3 is candidate"),
        told("follower-asks-in-vain", FORGETS_WHAT_WAS_PROVED, "node 3 has applied"),
        told("client-reaches-followers-only", FORWARDS_NOTHING, "was told redirect (to node 1)"),
        told("slow-disk-of-a-follower", ofMutant(48), "the logs of nodes 2 and 3 differ"),
        told("slow-disk-of-the-leader", WAITS_FOR_ITS_OWN_DISK, "has committed up to"),
        told("hanging-disk-of-the-leader", ofMutant(49), "node 1 leads"),
        told(
            "hanging-disk-grants-no-pre-vote",
            List.of(
                new Edit(
                    "io.apexkv.kernel.raft.Elections",
                    "!standing.reluctance().diskHangs()",
                    "true")),
            "term"),
        told("disk-hangs-before-a-segment", TIMES_ONLY_WRITES, "node 1 leads"),
        told("torn-write-is-cut", ofMutant(103), "node 3 reported damage-found"),
        told("damaged-log-is-not-served", CUTS_WHAT_IS_DAMAGED, "never reported in-doubt"),
        told("damaged-log-heals", KEEPS_NO_POSITION, "never reported"),
        checked("damaged-replicas-do-not-vote", ofMutant(230), "leader-completeness"),
        checked("altered-leader-is-outvoted", ofMutant(220), "linearizable"),
        checked("doubt-outlives-the-cut", ofMutant(231), "leader-completeness"),
        checked("refusal-is-for-one-process", TAKES_ANY_REFUSAL_FOR_ITS_OWN, "kernel-halt"),
        checked("copy-of-a-running-node-is-refused", ofMutant(71), "leader-completeness"),
        told("unsafe-cluster-loses-power", ofMutant(72), "leads"),
        checked("read-does-not-see-a-later-write", CONFIRMS_READS_LATE, "connection-order"),
        checked("one-group-commits-nothing", ofMutant(211), "log-moves"),
        checked("parked-entries-are-cut", ofMutant(210), "durability"),
        told("full-log-refuses-writes", LOG_HAS_NO_BUDGET, "never reported writes-wait"),
        told("full-disk-refuses-writes", ofMutant(47), "was told failed (LOG_FULL), expected ok"),
        told("full-disk-refuses-writes", REFUSES_DELETIONS_TOO, "was told failed (LOG_FULL)"),
        told("full-disks-take-writes", FORGETS_NOTHING, "was told failed (LOG_FULL)"),
        told(
            "full-log-without-heads",
            List.of(new Edit("io.apexkv.kernel.store.wal.LogFront", "!mayLackHeads &&", "")),
            "reported repair-stuck"),
        told("full-disk-of-a-follower", ONE_FULL_DISK_IS_ENOUGH, "was told failed"),
        told("follower-catches-up-from-disk", READS_NOTHING_BACK, "node 3 has applied 0"),
        checked("damaged-snapshot-is-fetched", DAMAGED_SNAPSHOT_COUNTS, "linearizable"),
        told("follower-fetches-a-snapshot", GIVES_NO_PIECES, "node 3 has applied 0"),
        checked("read-back-entries-are-replaced", APPLIES_WHATEVER_IT_READ_BACK, "state-digest"),
        // Its own bug needs luck in a plan; TransferTest finds that one.
        checked("dropped-fetch-keeps-its-file", ofMutant(63), "snapshot-image"),
        checked("full-memory-stops-nobody", LEAVES_NO_RESERVE, "kernel-exception"),
        checked("value-finds-room-in-pieces", HAS_NO_OVERFLOW, "kernel-exception"),
        checked("reserve-is-not-spent-on-one-slab", HAS_NO_OVERFLOW, "kernel-exception"),
        checked(
            "promise-holds-while-a-key-is-fetched",
            COUNTS_ONLY_WHAT_IS_APPLIED,
            "kernel-exception"),
        checked("replica-without-memory-waits", HAS_NO_OVERFLOW, "kernel-exception"),
        checked("replica-without-memory-waits", STORES_NOTHING_BEYOND_ITS_MEMORY, "state-digest"),
        checked("log-is-replayed-in-order", HAS_NO_OVERFLOW, "kernel-exception"),
        told("one-node-loses-power", ALONE_IT_WAITS_FOR_NO_DISK, "client b was told ok"),
        told("whole-cluster-loses-power", ANSWERS_BEFORE_ANY_DISK, "client b was told ok"),
        told("leader-is-stopped-in-good-order", ENDS_WITHOUT_ANSWERING, "client b was told"),
        told("killed-leader-is-replaced-quickly", WAITS_FOR_A_DEAD_LEADER, "within 50ms"),
        told("leader-hands-over", HAND_OVER_HOLDS_NOTHING, "client b was told"),
        told(
            "hand-over-is-seen-from-outside",
            List.of(
                new Edit("io.apexkv.kernel.raft.Standing", "leaderGaveWayNanos = nowNanos;", "")),
            "client b was told unknown"),
        told("late-transfer-does-nothing", TAKES_OVER_WITHOUT_CONSENT, "node 2 leads"),
        told("all-disks-hang", GIVES_UP_WITHOUT_A_SUCCESSOR, "client c was told"),
        told("gossip-and-leader-must-agree", ASKS_NO_GOSSIP, "node 1 has voters 1,2,4"),
        told("rolling-restart", NOTHING_IS_SENT_AGAIN, "node 2 has applied 0"),
        told("voter-on-its-way-out-campaigns", ONLY_NEW_VOTERS_CAMPAIGN, "nobody leads"),
        told("term-outlives-its-replica", DROPS_WITH_AN_UNSAVED_TERM, "node 3 is in term 1"),
        told("majority-is-lost-for-good", HEARS_GONE_SERVERS, "node 1 is not down"),
        checked("ttl-reset-in-steps", ofMutant(460), "time-to-live"),
        checked("deletions-free-a-shrunken-disk", ofMutant(325), "room"),
        checked("keys-expire-in-a-downtime", ofMutant(200), "time-to-live"),
        told("scrub-heals-a-running-node", STAYS_IN_A_SPOILED_FILE, "never reported"),
        checked("pins-and-log-reader-deadlock", KEEPS_PINS_WHILE_WAITING, "convergence"),
        checked("scans-wait-for-a-slow-disk", BLOCKED_SCAN_STOPS_ALL_READS, "convergence"),
        told(
            "parity-repairs-all-snapshots",
            List.of(
                new Edit(
                    "io.apexkv.kernel.store.snapshot.SnapshotWriter", "hasParity = true;", "")),
            "never reported"),
        checked("everything-at-once", ofMutant(101), "durability"));
  }

  private static final MutantInjector PLANTER =
      new MutantInjector(new MutantCompiler(Sources.packaged()));

  /** Assertions are off, because they would find many bugs before the scenario does. */
  private static SeedRunner mutant(List<Edit> bug) {
    return PLANTER.prepare(bug, true).get().runner();
  }

  @ParameterizedTest
  @MethodSource("teeth")
  void findsItsBug(Tooth tooth) {
    String text = ScenarioFiles.golden(tooth.scenario).orElseThrow();
    SeedResult found =
        mutant(tooth.bug).runScenario(tooth.scenario + ".scenario", text, allBut(tooth.check));
    assertEquals(tooth.check, found.failedCheck(), found::message);
    assertTrue(found.message().contains(tooth.saying), found::message);
  }

  /** Scripts do not run this check, so it gets a plan. */
  @Test
  void deathSeenFindsGossipThatTakesNobodyForDead() {
    String plan = "# A quiet cluster.\n\nnodes 3\ngossip 50ms\nsafety 100ms\nliveness 100ms\n";
    SeedResult found = mutant(NOBODY_IS_DEAD).runScenario("plan", plan, allBut("death-seen"));
    assertEquals("death-seen", found.failedCheck(), found::message);
  }

  private static Set<String> allBut(String check) {
    Set<String> off = new TreeSet<>(Features.CHECKS);
    off.add(Scenarios.EXPECTATIONS);
    off.remove(check);
    if (check.equals("convergence")) {
      off.remove("new-numbers"); // which waits for the backup
    }
    if (!check.equals(Scenarios.EXPECTATIONS)) {
      off.remove("canonical-history"); // which tells others what is committed
    }
    return off;
  }

  /** A mutant's own directed scenario is hunted elsewhere. */
  @Test
  @Tag("check")
  void everyGoldenScenarioHasATooth() {
    Set<String> biting = new TreeSet<>();
    teeth().forEach(tooth -> biting.add(tooth.scenario));
    Mutants.ALL.forEach(mutant -> mutant.scenario().ifPresent(biting::add));
    assertEquals(new TreeSet<>(ScenarioFiles.names()), biting);
  }
}
