package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.N1;
import static io.apexkv.client.core.ScriptedWorld.N2;
import static io.apexkv.client.core.ScriptedWorld.N3;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ScriptedWorld.Ending;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes that can't be reached by the addresses that they tell. */
class ThroughTest {

  private static final String SEED = "localhost:9";
  private static final List<String> TOLD = List.of(N1, N2, N3);

  private final ScriptedWorld world =
      new ScriptedWorld(
          ClientSettings.of(List.of(SEED), 1)
              .withSessions(false)
              .withTimeouts(20_000 * MILLI, 500 * MILLI, 300 * MILLI)
              .withBackoff(10 * MILLI, 80 * MILLI));

  /** Node 1 answers, behind a forwarded port; node 2 leads. */
  private void describe() {
    SentFrame frame = world.next(ClientCommand.DESCRIBE, SEED);
    world.deliver(frame, AnswerFrames.description(frame.sequence(), 1, 16, 1, 2, TOLD));
  }

  private SentFrame forwarded(int command) {
    SentFrame frame = world.next(command, SEED);
    assertEquals(0, frame.flags());
    return frame;
  }

  private void answerFrom(int node, SentFrame frame) {
    ByteBuffer answer = AnswerFrames.empty(ClientAnswer.OK, frame.sequence());
    answer.putShort(6, (short) node);
    world.deliver(frame, answer);
  }

  @Test
  void aFollowerForwardsWhenOnlyTheClientIsPartitionedFromTheLeader() {
    ScriptedWorld cut = ScriptedWorld.ready(ClientSettings.of(TOLD, 1), 3);
    cut.greets = true;
    cut.submit(ClientRequest.get(new byte[1]));
    SentFrame frame = cut.next(ClientCommand.GET, N3);
    cut.refusing.add(N3);
    cut.disconnect(frame);
    for (int tries = 0; tries < 1000 && frame.flags() != 0; tries++) {
      cut.advanceUntilSent(1000 * MILLI);
      frame = cut.sent.remove();
      cut.redirect(frame, N3);
    }
    assertEquals(0, frame.flags());
  }

  @Test
  void theNodeThatAnswersForwards() {
    world.refusing.addAll(TOLD);
    Ending put = world.put("k");
    describe();
    answerFrom(2, forwarded(ClientCommand.PUT));
    assertInstanceOf(Outcome.Done.class, put.outcome());
    for (int i = 0; i < 20; i++) {
      world.put("k" + i);
      answerFrom(2, forwarded(ClientCommand.PUT));
      world.advance(1_000 * MILLI);
    }
    assertTrue(world.sent.isEmpty());
  }

  @Test
  void addressesThatNodesTellAreUsedOnceTheyAreKnownToBeRight() {
    world.put("k");
    describe();
    SentFrame put = forwarded(ClientCommand.PUT);
    SentFrame probe = world.next(ClientCommand.DESCRIBE, N2);
    world.deliver(probe, AnswerFrames.description(probe.sequence(), 2, 16, 1, 2, TOLD));
    answerFrom(2, put);
    world.put("l");
    assertEquals(ClientFrame.FLAG_REDIRECT, world.next(ClientCommand.PUT, N2).flags());
  }

  @Test
  void aCopyOfASingleNodeIsNotLeftForItsOriginalThatHasGrown() {
    world.put("k");
    SentFrame seed = world.next(ClientCommand.DESCRIBE, SEED);
    world.deliver(seed, AnswerFrames.description(seed.sequence(), 1, 16, 1, 1, List.of(N1)));
    answerFrom(1, forwarded(ClientCommand.PUT));
    SentFrame probe = world.next(ClientCommand.DESCRIBE, N1);
    world.deliver(probe, AnswerFrames.description(probe.sequence(), 1, 16, 1, 1, TOLD));
    world.put("l");
    forwarded(ClientCommand.PUT);
  }

  /** Whoever forwards a port of a far machine may have a cluster of his own on the same ports. */
  @Test
  void aNodeOfAnotherClusterIsNeverWrittenTo() {
    world.put("k");
    describe();
    answerFrom(2, forwarded(ClientCommand.PUT));
    SentFrame probe = world.next(ClientCommand.DESCRIBE, N2);
    ByteBuffer foreign = AnswerFrames.description(probe.sequence(), 2, 16, 1, 2, TOLD);
    foreign.putLong(ClientFrame.HEADER_BYTES + 8, 0xBAD);
    world.deliver(probe, foreign);
    for (int i = 0; i < 5; i++) {
      world.put("l");
      answerFrom(2, forwarded(ClientCommand.PUT));
    }
    assertTrue(world.sent.isEmpty());
  }

  /** One port is forwarded under its own number; the others are another cluster's here. */
  @Test
  void notEvenIfTheFirstNodeCallsItselfByTheAddressThatWasUsed() {
    world.put("k");
    SentFrame frame = world.next(ClientCommand.DESCRIBE, SEED);
    List<String> told = List.of(SEED, N2, N3);
    world.deliver(frame, AnswerFrames.description(frame.sequence(), 1, 16, 1, 2, told));
    SentFrame greeting = world.next(ClientCommand.DESCRIBE, N2);
    ByteBuffer foreign = AnswerFrames.description(greeting.sequence(), 2, 16, 1, 2, told);
    foreign.putLong(ClientFrame.HEADER_BYTES + 8, 0xBAD);
    world.deliver(greeting, foreign);
    assertEquals(List.of(greeting.connection()), world.closed);
    world.advanceUntilSent(100 * MILLI);
    world.redirect(world.next(ClientCommand.PUT, SEED), N2);
    answerFrom(2, forwarded(ClientCommand.PUT));
    for (int i = 0; i < 50; i++) {
      world.put("l");
      answerFrom(2, forwarded(ClientCommand.PUT));
      world.advance(1_000 * MILLI);
    }
    assertTrue(world.sent.isEmpty(), "the stranger is not asked again soon");
  }

  @Test
  void norIsANodeThatIsNotTheOneThatWasNamed() {
    world.put("k");
    describe();
    answerFrom(2, forwarded(ClientCommand.PUT));
    SentFrame probe = world.next(ClientCommand.DESCRIBE, N2);
    world.deliver(probe, AnswerFrames.description(probe.sequence(), 3, 16, 1, 2, TOLD));
    world.put("l");
    forwarded(ClientCommand.PUT);
  }

  /** The node was asked to wait for a leader, and does. */
  @Test
  void aNodeThatForwardsMayTakeTwiceAsLong() {
    world.refusing.addAll(TOLD);
    world.submit(ClientRequest.get(bytes("k")));
    describe();
    SentFrame get = forwarded(ClientCommand.GET);
    world.advance(999 * MILLI);
    assertEquals(List.of(), world.closed);
    world.advance(MILLI);
    assertEquals(List.of(get.connection()), world.closed);
  }

  @Test
  void aLeaderThatDiedBeforeThisClientCameIsPassedByAndTheNextOneIsAskedItself() {
    ScriptedWorld members = new ScriptedWorld(ScriptedWorld.settings().withSessions(false));
    members.refusing.add(N3);
    members.submit(ClientRequest.get(bytes("k")));
    members.describe(1, 3);
    members.advanceUntilSent(100 * MILLI);
    SentFrame get = members.next(ClientCommand.GET);
    members.redirect(get, N3);
    SentFrame again = members.next(ClientCommand.GET);
    assertEquals(0, again.flags());
    ByteBuffer answer = AnswerFrames.empty(ClientAnswer.NOT_FOUND, again.sequence());
    answer.putShort(6, (short) 2);
    members.deliver(again, answer);
    members.submit(ClientRequest.get(bytes("k")));
    assertEquals(ClientFrame.FLAG_REDIRECT, members.next(ClientCommand.GET, N2).flags());
  }
}
