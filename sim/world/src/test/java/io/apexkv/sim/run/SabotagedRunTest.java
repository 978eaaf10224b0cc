package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.SubjectFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks fail when something is wrong around a kernel. */
class SabotagedRunTest {

  private static final int COMMAND_AT = 4;
  private static final long SECOND = 1_000_000_000L;

  /** Without faults, and with clients that ask little. */
  private static Plan calm(SwarmOption... ingredients) {
    Plan plan = Features.plan(SwarmConfig.of(3, ingredients)).without(List.of(FaultKind.values()));
    return plan.with(
        plan.cluster(),
        plan.workload().slower(20).withActivities(List.of(ExtraWorkload.INSPECTIONS)));
  }

  private static void assertFails(Plan plan, SubjectFactory factory, String check, String words) {
    RunResult.Failure failure = new Run(plan, factory, Set.of()).run().failure();
    assertNotNull(failure);
    assertEquals(check, failure.check(), failure::toString);
    assertTrue(failure.message().contains(words), failure::toString);
  }

  /** All nodes restart as programs that allow this level. */
  private static Plan upgradeAllowing(int level) {
    Plan plan = calm().withWholeCore();
    int all = plan.cluster().everyNode();
    return plan.plus(List.of(new Fault(FaultKind.UPGRADE, SECOND, 2 * SECOND, all, 0, 0, level)));
  }

  @Test
  void theLevelRisesInAHeldCluster() {
    assertFails(upgradeAllowing(4), Sabotage.NOT_HELD, "held-level", "the level has risen");
  }

  @Test
  void theLevelStaysAfterAnUpgrade() {
    assertFails(upgradeAllowing(5), Sabotage.ALWAYS_HELD, "held-level", "but it stays");
  }

  @Test
  void aHeldClusterServesNoRead() {
    SubjectFactory refuses = Sabotage.alteringFrames("reply", SabotagedRunTest::hideIndex);
    Plan plan = upgradeAllowing(4);
    assertFails(
        plan.with(plan.cluster(), plan.workload().withActivities(List.of())),
        refuses,
        "held-level",
        "serves no read");
  }

  private static void hideIndex(ByteBuffer answer) {
    if (ClientFrame.command(answer, 0) == ClientAnswer.INDEX) {
      answer.put(COMMAND_AT, (byte) ClientAnswer.OK);
    }
  }

  @Test
  void aNodeReportsTheClaimOfAnother() {
    SubjectFactory lies = Sabotage.alteringFrames("reply", SabotagedRunTest::claimAnotherId);
    assertFails(calm(), lies, "reports", "the claim HandshakeClaim[node=99,");
  }

  private static void claimAnotherId(ByteBuffer answer) {
    if (ClientFrame.command(answer, 0) == ClientAnswer.CLAIM) {
      answer.putChar(ClientFrame.HEADER_BYTES, (char) 99);
    }
  }

  @Test
  void aCommandOfAClosedSessionIsAnswered() {
    SubjectFactory runs = Sabotage.alteringFrames("reply", SabotagedRunTest::hideExpiry);
    assertFails(calm(), runs, "closed-sessions", "ran a command after its end");
  }

  private static void hideExpiry(ByteBuffer answer) {
    if (ClientFrame.command(answer, 0) == ClientAnswer.ERROR
        && RawFrames.errorWord(RawFrames.text(answer)) == ErrorWord.SESSION_EXPIRED) {
      answer.put(COMMAND_AT, (byte) ClientAnswer.NOT_FOUND);
    }
  }

  @Test
  void aMalformedRequestIsAccepted() {
    SubjectFactory accepts =
        Sabotage.alteringFrames(
            "reply",
            answer -> {
              if (ClientFrame.command(answer, 0) == ClientAnswer.ERROR
                  && ErrorWord.MALFORMED.matches(RawFrames.text(answer))) {
                answer.put(COMMAND_AT, (byte) ClientAnswer.OK);
              }
            });
    assertFails(calm(), accepts, "validation", "a trailing byte");
  }

  @Test
  void aNodeCountsNoReads() {
    SubjectFactory forgets =
        Sabotage.alteringFrames(
            "reply",
            answer -> {
              if (ClientFrame.command(answer, 0) == ClientAnswer.METRICS_RESPONSE) {
                answer.putLong(ClientFrame.HEADER_BYTES, 0);
              }
            });
    assertFails(calm(), forgets, "reports", "has served more");
  }

  @Test
  void anEffectDependsOnStateOutsideTheKernel() {
    long[] boots = {0};
    SubjectFactory differs =
        Sabotage.altering(
            "trace",
            arguments -> {
              if (arguments[0] == Trace.RECOVERED) {
                arguments[3] = ++boots[0];
              }
            });
    assertFails(calm(), differs, "replay", "has effects of hash");
  }
}
