package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.event.EndlessRun;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunTest {

  /** A short plan: the seed's cluster, and a few seconds. */
  private static Plan shortPlan(long seed) {
    Plan plan = Features.plan(SwarmConfig.of(seed));
    List<Fault> early =
        plan.faults().stream().filter(fault -> fault.untilNanos() < 2_000_000_000L).toList();
    return plan.withFaults(early).withPhases(2_000_000_000L, plan.livenessNanos());
  }

  private static RunResult run(Plan plan) {
    return new Run(plan, KernelSubject.FACTORY, Set.of()).run();
  }

  @Test
  void theSameSeedGivesTheSameRunAndAnotherSeedAnother() {
    RunResult one = run(shortPlan(3));
    RunResult two = run(shortPlan(3));
    assertNull(one.failure());
    assertEquals(one, two);
    assertNotEquals(one.traceHash(), run(shortPlan(4)).traceHash());
  }

  @Test
  void fiveNodesThatDrewShortValuesGetTheirMap() {
    Plan plan =
        PathSearch.plans(
                "options=,faults=,nodes=5",
                drawn -> drawn.cluster().limits().maxValueBytes() <= 512)
            .findFirst()
            .orElseThrow();
    World world = new World(plan, KernelSubject.FACTORY);
    world.runUntil(1_500_000_000L);
    assertTrue(world.hasIdentity());
  }

  @Test
  void aClusterWithoutFaultsServesEveryone() {
    Plan plan = shortPlan(9).without(List.of(FaultKind.values()));
    RunResult result = run(plan);
    assertNull(result.failure());
    assertTrue(result.acknowledgedWrites() > 100);
    assertTrue(result.acknowledgedReads() > 50);
    assertEquals(0, result.unknown());
    assertEquals(result.livenessOperations(), result.livenessOk());
    int withGroupZero = plan.cluster().groups() + 1;
    assertEquals(withGroupZero, result.leaderTerms(), "nobody had a reason to campaign");
  }

  /**
   * Two clients without sessions, who never ask a server to forward, and eight groups that four
   * nodes lead. Two requests of three were sent on, each to whoever led truly, and the check of the
   * liveness phase took that for a lack of service.
   */
  @Test
  void clientsThatAreSentToTheLeaderAreServed() {
    RunResult result = SavedPlans.assertPasses("sent-to-the-leader");
    assertTrue(result.livenessOk() > 100 && 2 * result.livenessOk() > result.livenessOperations());
  }

  /** Three gave an older disk to the only voter of a group; in one learners were far behind. */
  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"only-voter-1", "only-voter-2", "only-voter-3", "learners-behind"})
  void aServerThatVotesAloneRaisesNoFalseAlarm(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot-of-deleted-tables",
        "table-half-fetched-again",
        "cold-reads-of-one-key",
        "small-state-has-more-tables",
        "many-runs-fill-a-disk",
        "deletions-outrun-a-due-compaction",
        "fetch-keeps-merged-tables",
        "scrub-outruns-a-follower",
        "state-lost-inside-an-entry",
        "lease-gone-before-its-keys",
        "tombstones-are-no-leak",
        "refused-watch-keeps-its-feed"
      })
  void tablesKeepEveryPromise(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"clocks-are-set-in-a-downtime", "clocks-of-spares-are-set"})
  void clocksThatAreSetOnStoppedNodesRaiseNoFalseAlarm(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "client-at-a-server-that-left",
        "stuck-disk-without-writes",
        "candidate-with-a-hanging-disk",
        "stuck-disk-and-full-memory"
      })
  void aUselessNodeHoldsUpNobody(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "restore-after-downtime",
        "death-while-refounding",
        "death-after-refounding",
        "stranger-is-destroyed",
        "term-of-a-lost-snapshot",
        "refounded-replica-is-dropped",
        "report-without-a-majority",
        "refounding-without-a-sync"
      })
  void aRefoundingRaisesNoFalseAlarm(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aKeyspaceThatHasLostAllServersRefusesScans() {
    SavedPlans.assertPasses("scan-without-copies");
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "parked-hole",
        "two-long-scrubs",
        "progress-beside-a-lost-key",
        "tombstones-behind-a-missed-value",
        "full-disk-beside-a-hanging-one",
        "parked-in-the-room-of-snapshots",
        "no-room-for-a-repair",
        "new-leader-beside-an-absent-node",
        "new-leader-of-full-disks",
        "snapshot-too-large-for-a-peer",
        "hole-in-a-short-file",
        "burst-fills-the-last-segment",
        "no-room-to-vote",
        "truncation-is-damaged",
        "no-room-to-start",
        "no-room-for-a-term",
        "gap-behind-a-snapshot",
        "log-file-half-remade",
        "new-file-looks-idle",
        "snapshot-file-half-made",
        "start-behind-a-replaced-entry",
        "snapshot-before-the-start",
        "load-on-a-full-disk",
        "spare-segment-is-missing",
        "stuck-repair-and-scrub",
        "full-log-of-old-entries",
        "parked-file-borrows-room",
        "scrub-of-a-held-log",
        "only-voter-with-a-full-log",
        "zeros-before-a-lost-batch",
        "scrub-ends-before-a-loss-is-told",
        "usual-clients-fill-small-disks",
        "snapshot-frees-old-tables",
        "read-behind-a-short-file",
        "no-room-for-a-superblock",
        "snapshot-file-too-large",
        "dropped-replica-looks-shrunk",
        "configuration-of-the-older-snapshot",
        "no-room-for-a-log-file",
        "fetch-beside-a-long-log",
        "both-superblocks-on-a-full-disk",
        "alteration-beside-a-full-disk",
        "alteration-while-a-link-is-down",
        "snapshot-over-dropped-entries",
        "lost-snapshots-on-a-full-disk"
      })
  void damageAndFullDisksHeal(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aStaleReadOfManyPagesOutlastsAHangingDisk() {
    SavedPlans.assertPasses("stale-pages-meet-a-hanging-disk");
  }

  @Tag("full")
  @Test
  void anUnlistedServerMayLeaveWithoutASpare() {
    SavedPlans.assertPasses("unlisted-server-may-leave");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aNewSessionBeyondAShareReplacesOnlyItsOwn() {
    SavedPlans.assertPasses("new-session-replaces-only-its-own");
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"stall-after-a-refounding", "stall-after-uneven-memory"})
  void aReplicaPassesAnEntryAtWhichItsDataDoesNotFit(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"only-survivor-has-just-joined", "server-leaves-while-it-is-asked"})
  void theClusterServesAfterItsFoundersAreGone(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @Test
  void theReplayOfALongLogIsNoLackOfService() {
    SavedPlans.assertPasses("slow-restart-with-full-memory");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aNodeThatLoadsTellsThatItsMemoryIsShort() {
    SavedPlans.assertPasses("loading-node-is-short");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aLaggingVoterAndAWrongClockEndNoKeyEarly() {
    SavedPlans.assertPasses("outdated-reading");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aJoinerLeavesTheReserveOfAFullNodeFree() {
    SavedPlans.assertPasses("full-single-node-gets-a-joiner");
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"all-sessions-and-full-memory", "few-sessions-and-full-memory"})
  void aFullMemoryHasRoomForANewSession(String name) {
    SavedPlans.assertPasses(name);
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aServerThatIsGoneIsStillDialled() {
    SavedPlans.assertPasses("gone-server-runs-again");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aFullLogForgetsNothingWhileItsNodeBoots() {
    SavedPlans.assertPasses("boot-with-a-full-log");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aNodeWithFullMemorySurvivesTheRiseOfTheLevel() {
    SavedPlans.assertPasses("upgrade-with-full-memory");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aJoinerHasAsMuchMemoryForValuesAsTheFounders() {
    SavedPlans.assertPasses("joiner-with-full-memory");
  }

  @Test
  void aRunThatFailsTellsWhatWhereAndWhen() {
    RunResult result = new Run(shortPlan(3), Sabotage.FORGETFUL_DISK, Set.of()).run();
    RunResult.Failure failure = result.failure();
    assertTrue(failure != null && failure.check().equals("durability"), () -> failure + "");
    assertTrue(failure != null && failure.event() > 0 && failure.message().contains("durable"));
  }

  @Test
  void aRunThatWouldNotEndFailsByItsOwnCheck() {
    Run run = new Run(shortPlan(3), KernelSubject.FACTORY, Set.of());
    run.boundEvents(5000);
    RunResult result = run.run();
    RunResult.Failure failure = result.failure();
    assertTrue(failure != null && failure.check().equals(EndlessRun.CHECK), () -> failure + "");
    assertEquals(5001, result.events());
  }

  @Test
  void aHistoryThatTheCheckerGivesUpOnIsUndecidedAndNoFailure() {
    Run run = new Run(shortPlan(3), KernelSubject.FACTORY, Set.of());
    run.boundSteps(10);
    RunResult result = run.run();
    assertNull(result.failure());
    assertTrue(result.undecided());
    assertFalse(run(shortPlan(3)).undecided());
  }

  @Test
  void aCheckThatIsSwitchedOffDoesNotJudge() {
    RunResult result = new Run(shortPlan(3), Sabotage.FORGETFUL_DISK, Set.of("durability")).run();
    RunResult.Failure failure = result.failure();
    assertTrue(failure == null || !failure.check().equals("durability"), () -> failure + "");
  }

  @Test
  void deposedLeadersMakeLogsGrowApart() {
    RunResult result =
        PathSearch.reaching(
            "options=,faults=depose,nodes=3,groups=1,election-ms=50,fault-ms=2500,rate=300",
            RarePath.TRUNCATED.label(),
            RarePath.QUORUM_LOST.label());
    assertTrue(result.leaderTerms() > 2);
  }
}
