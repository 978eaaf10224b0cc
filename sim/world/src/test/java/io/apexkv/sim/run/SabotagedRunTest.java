package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.PeerFrame;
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
  private static final int ENTRY_KIND_AT = 4;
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

  @Test
  void aDiskRisesInAHeldCluster() {
    assertFails(calm(), Sabotage.NOT_HELD, "held-level", "writes disk format 7");
  }

  @Test
  void aDiskRisesBeforeTheUpgrade() {
    Plan plan = calm(SwarmOption.LEVEL_2);
    int all = plan.cluster().everyNode();
    Fault upgrade = new Fault(FaultKind.UPGRADE, 3 * SECOND, 4 * SECOND, all, 0, 0, 0);
    assertFails(
        plan.withFaults(List.of(upgrade), FaultKind.UPGRADE),
        Sabotage.NOT_HELD,
        "held-level",
        "writes disk format 7");
  }

  @Test
  void aDiskRisesToLevel3WhileOneServerHoldsLevel2() {
    Fault upgrade = new Fault(FaultKind.UPGRADE, 3 * SECOND, 4 * SECOND, 1, 0, 0, 2);
    assertFails(
        calm(SwarmOption.LEVEL_2, SwarmOption.LEVEL_3)
            .withFaults(List.of(upgrade), FaultKind.UPGRADE),
        Sabotage.NOT_HELD,
        "held-level",
        "writes disk format 7");
  }

  @Test
  void anEntryOfLevel2IsSentInAHeldCluster() {
    SubjectFactory jumps = Sabotage.alteringFrames("send", SabotagedRunTest::makeJump);
    assertFails(calm(), jumps, "held-level", "sends an entry of level 2");
  }

  private static void makeJump(ByteBuffer frame) {
    int body = PeerFrame.HEADER_BYTES;
    if (PeerFrame.kind(frame, 0) == PeerFrame.APPEND && Append.count(frame, body) > 0) {
      frame.put(body + Append.FIXED_BYTES + ENTRY_KIND_AT, (byte) EntryCodec.JUMP);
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
