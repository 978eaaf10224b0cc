package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the check {@code healed} can fail. */
@Tag("full")
@Tag("long")
class HealedTest {

  private static final long SAFETY_NANOS = 1_000_000_000L;
  private static final String ONE = "fault damage on 1 from 800ms until 810ms flipped last-batch\n";
  private static final String ALL = ONE.replace("on 1", "on all");
  private static final PlannedDamage FLIP =
      new PlannedDamage(CorruptionKind.FLIPPED, CorruptionSite.SUPERBLOCK);

  private static final List<RepairTracker.Open> NOT_STUCK =
      List.of(new RepairTracker.Open(new DamageLocation(DamagedPart.LOG, null), 0, 0, 0, false));

  private static Run run(String faults, SubjectFactory factory) {
    String text = "# Damage.\nelection 90ms\nthink 50ms\nsafety 1s\nliveness 500ms";
    return new Run(ScenarioReader.read("plan", text + "\n" + faults).plan(), factory, Set.of());
  }

  private static void assertFails(Run run, String words) {
    RunResult.Failure failure = run.run().failure();
    assertNotNull(failure);
    assertEquals("healed", failure.check(), failure::toString);
    assertTrue(failure.message().contains(words), failure::toString);
  }

  @Test
  void oneNodeHealsAlsoFromZeros() {
    RunResult result = run(ONE.replace("flipped", "erased"), KernelSubject.FACTORY).run();
    assertNull(result.failure());
    assertTrue(result.marks().keySet().containsAll(Set.of("damage found", "damage repaired")));
  }

  @Test
  void allNodesMayStopIfTheySaySo() {
    RunResult result = run(ALL, KernelSubject.FACTORY).run();
    assertNull(result.failure());
    assertTrue(result.marks().containsKey("stopped by damage"));
    assertTrue(result.marks().containsKey(Exemption.STOPPED_CLUSTER.label()));
    assertFails(run(ALL, Sabotage.reporting(NOT_STUCK)), "no node says");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lost-log-file-on-a-full-disk",
        "only-log-file-lost-on-a-full-disk",
        "first-batch-damaged"
      })
  void whatOnceHaltedANodeHeals(String name) {
    SavedPlans.assertPasses(name);
  }

  @Test
  void aReplicaInDoubtKeepsItsDamagedSnapshot() {
    SavedPlans.assertPasses("last-snapshot-in-doubt");
  }

  @Test
  void repairableDamageSparesAMajority() {
    Run run = run(ALL.replace("flipped", "repairable flipped"), KernelSubject.FACTORY);
    RunResult result = run.run();
    assertNull(result.failure());
    assertTrue(result.livenessOk() > 0);
    assertEquals(1, IntStream.of(1, 2, 3).filter(id -> run.world().node(id).wasDamaged()).count());
  }

  @Test
  void aPlanWithRepairableDamageMayNotStop() {
    Run run = run(ALL.replace("flipped", "repairable flipped"), KernelSubject.FACTORY);
    World world = run.world();
    PlannedDamage unplanned = new PlannedDamage(CorruptionKind.FLIPPED, CorruptionSite.LAST_BATCH);
    world.after(
        805_000_000,
        () -> List.of(2, 3).forEach(id -> world.wounds().inject(world.node(id), unplanned)));
    assertFails(run, "does not repair");
  }

  @Test
  void aNodeHalts() {
    Run run = run(ONE, KernelSubject.FACTORY);
    World world = run.world();
    world.after(
        SAFETY_NANOS - 1,
        () -> {
          world.operator().kill(1);
          for (FileId file : List.of(Superblock.FILE, Superblock.SECOND_FILE)) {
            world.node(1).disk().flipBit(file, Superblock.slotOffset(1));
            world.node(1).disk().flipBit(file, Superblock.slotOffset(2));
          }
          world.operator().start(1);
        });
    assertFails(run, "halts for damage");
  }

  @Test
  void whatAKernelSaysOfItselfExcusesNoStop() {
    DamageLocation copies = new DamageLocation(DamagedPart.LOCAL_GROUP, null);
    SubjectFactory lying =
        Sabotage.reporting(List.of(new RepairTracker.Open(copies, Config.LOCAL_GROUP, 0, 0, true)));
    assertFails(run(ONE, lying), "does not repair its quorum copies of group 1025, and is stuck");
  }

  @Test
  void anAlteredReplicaIsOutvotedAlsoIfItCrashesInItsRepair() {
    String alter = "dels 0\nfault alter on leader group 1 from 900ms until 950ms\n";
    RunResult result = run(alter, KernelSubject.FACTORY).run();
    assertNull(result.failure());
    assertTrue(result.marks().containsKey("replica outvoted"));
  }

  @Test
  void aRepairNeverEnds() {
    assertFails(run(ONE, Sabotage.reporting(NOT_STUCK)), "does not repair its log");
  }

  @Test
  void aNodeFindsDamageThatNobodyMade() {
    Run run = run(ONE, KernelSubject.FACTORY);
    World world = run.world();
    world.after(
        SAFETY_NANOS / 2,
        () -> {
          world.operator().kill(2);
          world.node(2).disk().flipBit(Superblock.FILE, 0);
          world.operator().start(2);
        });
    assertFails(run, "that nobody made");
  }

  @Test
  void offlineVerificationFindsDamageThatNobodyMade() {
    Run run = run(ONE, KernelSubject.FACTORY);
    World world = run.world();
    world.after(SAFETY_NANOS / 2, () -> world.node(2).disk().flipBit(Superblock.FILE, 0));
    world.after(SAFETY_NANOS / 2 + 1, () -> world.operator().kill(2));
    assertFails(run, "after a mere crash");
  }

  @Test
  void damageComesBackAtTheLastStart() {
    Run run = run(ONE, KernelSubject.FACTORY);
    World world = run.world();
    world.observe(
        new WorldObserver() {
          @Override
          public void booted(SimNode node) {
            if (world.nowNanos() > SAFETY_NANOS) {
              world.wounds().inject(node, FLIP);
            }
          }
        });
    assertFails(run, "finds damage at its next start");
  }

  @Test
  void damageOutlivesTheScrubs() {
    Run run = run(ONE, KernelSubject.FACTORY);
    World world = run.world();
    world.observe(
        new WorldObserver() {
          @Override
          public void flushed(SimNode node) {
            if (node.id() == 1 && world.traced(Trace.SCRUBBED) >= 2) {
              world.wounds().inject(node, FLIP);
            }
          }
        });
    assertFails(run, "has overlooked");
  }
}
