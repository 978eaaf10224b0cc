package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ScriptedWorld.Ending;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Many requests on one connection. An attempt has 500 ms here, and a request 2 s. */
class LongQueueTest {

  private final ScriptedWorld world = ScriptedWorld.ready();
  private final List<Ending> endings = new ArrayList<>();
  private final List<SentFrame> frames = new ArrayList<>();

  private void queue(int reads) {
    for (int i = 0; i < reads; i++) {
      endings.add(world.submit(ClientRequest.get(bytes("k" + i))));
      frames.add(world.next(ClientCommand.GET));
    }
  }

  private void answerAfter(long millis, int read) {
    world.advance(millis * MILLI);
    world.answer(frames.get(read), ClientAnswer.NOT_FOUND);
  }

  private void watchFrameAfter(long millis, int payloadBytes) {
    world.advance(millis * MILLI);
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payloadBytes);
    ClientFrame.header(
        frame, 0, ClientAnswer.CHANGES, ClientFrame.FLAG_FURTHER, 1, payloadBytes, 0);
    world.deliver(frames.getFirst(), frame);
  }

  private void assertGivenUpAfter(long millis) {
    world.advance((millis - 1) * MILLI);
    assertFalse(isGivenUp());
    world.advance(MILLI);
    assertTrue(isGivenUp());
  }

  private boolean isGivenUp() {
    return world.closed.contains(frames.getFirst().connection());
  }

  @Test
  void aNodeThatWorksThroughThemKeepsItsConnection() {
    queue(4);
    for (int read = 0; read < 4; read++) {
      answerAfter(400, read);
      assertInstanceOf(Outcome.NotFound.class, endings.get(read).outcome());
    }
    assertFalse(isGivenUp());
  }

  @Test
  void answersToLaterOnesGiveTheOldestNoMoreTime() {
    queue(3);
    answerAfter(400, 1);
    world.advance(101 * MILLI);
    assertTrue(isGivenUp());
  }

  @Test
  void aWatchFrameExtendsTheDeadlineByItsSize() {
    queue(1);
    watchFrameAfter(400, 16 << 10);
    assertGivenUpAfter(100 + 250);
  }

  @Test
  void watchFramesExtendTheDeadlineToOneAttemptFromNowEvenIfTheCallHasEnded() {
    queue(1);
    for (int i = 0; i < 10; i++) {
      watchFrameAfter(400, 1 << 20);
    }
    assertInstanceOf(Outcome.Failed.class, endings.getFirst().outcome());
    assertGivenUpAfter(500);
  }

  @Test
  void aQueueThatNobodyWaitsForIsDropped() {
    queue(20);
    for (int read = 0; read < 7; read++) {
      answerAfter(300, read);
    }
    assertInstanceOf(Outcome.Failed.class, endings.getLast().outcome());
    world.advance(300 * MILLI);
    assertTrue(isGivenUp());
  }
}
