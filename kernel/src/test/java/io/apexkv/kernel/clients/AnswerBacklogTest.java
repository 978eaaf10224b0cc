package io.apexkv.kernel.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whatever room the way back has, answers leave whole, in order, and once. */
final class AnswerBacklogTest {

  private static final int PEER = 3;

  /** The way to the peer, which has as much room as a test says. */
  private static final class Way {
    final Outbox outbox = new Outbox(TestHost.CONFIG);
    final ForwardLink link = new ForwardLink(TestHost.CONFIG, outbox);

    /** Sends what fits; returns what was sent. */
    List<String> send(AnswerBacklog backlog, int bytes) {
      outbox.peerUp(PEER);
      outbox.sendSpace(PEER, bytes + TestHost.CONFIG.limits().appendBytes() + 2048);
      backlog.sendTo(link, PEER);
      List<String> sent = new ArrayList<>();
      outbox.emit(
          new BareHost() {
            @Override
            public void send(int peer, ByteBuffer frames, int offset, int length) {
              assertEquals(PEER, peer);
              for (int at = offset; at < offset + length; at += frames.getInt(at)) {
                sent.add(text(frames, at, frames.getInt(at)));
              }
            }
          });
      return sent;
    }

    private static String text(ByteBuffer frames, int at, int length) {
      int body = at + PeerFrame.HEADER_BYTES;
      int answer = body + Forward.FIXED_BYTES;
      for (int i = answer; i < at + length; i++) {
        assertEquals(frames.get(answer), frames.get(i), "an answer is whole");
      }
      int bytes = at + length - answer;
      return Forward.forward(frames, body) + ": " + bytes + " x " + frames.get(answer);
    }
  }

  private final AnswerBacklog backlog = new AnswerBacklog(TestHost.CONFIG.memory());
  private final Way way = new Way();

  @Test
  void answersComeAndGoInOrderThroughOneChunk() {
    Prng random = new Prng(9);
    ArrayDeque<String> waiting = new ArrayDeque<>();
    ByteBuffer frame = ByteBuffer.allocate(20_000);
    int waitingBytes = 0;
    int refused = 0;
    ArrayDeque<Integer> lengths = new ArrayDeque<>();
    for (int i = 1; i <= 20_000; i++) {
      if (random.below(2) == 0) {
        int length = 1 + (int) random.below(9_000);
        byte mark = (byte) i;
        for (int at = 0; at < length; at++) {
          frame.put(at + 7, mark);
        }
        boolean fits = waitingBytes + length <= HeapMemory.CHUNK_BYTES;
        assertEquals(fits, backlog.add(i, frame, 7, length));
        refused += fits ? 0 : 1;
        if (fits) {
          waiting.add(i + ": " + length + " x " + mark);
          lengths.add(length);
          waitingBytes += length;
        }
      } else {
        for (String sent : way.send(backlog, (int) random.below(18_000))) {
          assertEquals(waiting.remove(), sent);
          waitingBytes -= lengths.remove();
        }
      }
      assertEquals(waitingBytes, backlog.usedBytes());
      assertEquals(waiting.isEmpty(), backlog.isEmpty());
    }
    assertTrue(refused > 100, "it was full at times: " + refused);
  }

  @Test
  void itsChunkIsGivenBackWhenNothingWaits() {
    ByteBuffer frame = ByteBuffer.allocate(10);
    assertTrue(backlog.add(1, frame, 0, 10));
    assertEquals(List.of("1: 10 x 0"), way.send(backlog, 1000)); // now the outbox has a chunk
    int available = TestHost.CONFIG.memory().available();
    assertTrue(backlog.add(2, frame, 0, 10));
    assertTrue(backlog.add(3, frame, 0, 10));
    assertEquals(1, way.send(backlog, 100).size());
    assertFalse(backlog.isEmpty());
    backlog.clear();
    assertTrue(backlog.isEmpty());
    assertEquals(available, TestHost.CONFIG.memory().available());
    assertEquals(List.of(), way.send(backlog, 1000));
  }
}
