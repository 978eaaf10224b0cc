package io.apexkv.kernel.swim;

import static io.apexkv.kernel.swim.GossipCluster.CLUSTER;
import static io.apexkv.kernel.swim.GossipCluster.SECOND;
import static io.apexkv.kernel.swim.GossipCluster.TIMING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Allocations;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.swim.Opinion.State;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Server 1 of three, and single datagrams. */
final class DatagramTest {

  /** The example of {@code docs/reference/gossip.md}. */
  private static final String PING =
      """
      01 01 02 00 0000002a 0002 0001 0002 0001 00000000000000070000000000000009
      0002 0000 0000 0000 0000000500000000 00000000 000000000000000000000000
      0003 0002 0000 0000 0000000100000002 000005dc 000000000000000000000000
      """;

  private final Gossip gossip = new Gossip(CLUSTER, 1, TIMING, 1);
  private final ByteBuffer last = ByteBuffer.allocate(Datagram.MAX_BYTES);
  private int sent;

  private final BareHost host =
      new BareHost() {
        @Override
        public void datagram(int peer, ByteBuffer payload, int offset, int length) {
          assertTrue(peer == 2 || peer == 3);
          assertTrue(Datagram.isValid(payload, offset, length, CLUSTER, 1, peer));
          last.put(0, payload, offset, length);
          sent++;
        }

        @Override
        public void trace(Trace event, long group, long first, long second) {}
      };

  private long nowNanos = SECOND;

  DatagramTest() {
    gossip.setServers(List.of(1, 2, 3));
    gossip.begin(nowNanos, 1);
    gossip.flush(nowNanos, host);
    sent = 0;
  }

  private static ByteBuffer ping() {
    return ByteBuffer.wrap(HexFormat.of().parseHex(PING.replaceAll("\\s", "")));
  }

  private void deliver(int peer, ByteBuffer bytes) {
    gossip.accept(nowNanos, peer, bytes, 0, bytes.limit());
    gossip.flush(nowNanos, host);
  }

  private void step() {
    nowNanos = gossip.nextDeadlineNanos();
    gossip.flush(nowNanos, host);
  }

  @Test
  void aPingIsAnsweredAndItsRowsAreBelieved() {
    deliver(2, ping());
    assertEquals("010303000000002a0001000200020001", HexFormat.of().formatHex(last.array(), 0, 16));
    assertEquals(new Opinion(3, State.SUSPECT, 1500, List.of(2)), gossip.opinions(nowNanos).get(2));
  }

  @Test
  void theLargestDatagramLeavesRoomForASeal() {
    assertTrue(Datagram.MAX_BYTES <= 1400 - 64);
  }

  @Test
  void aDatagramOfAnotherVersionKindServerOrClusterIsDropped() {
    for (int position : new int[] {0, 1, 2, 9, 11, 16, 31, 40, 48}) {
      deliver(2, ping().put(position, (byte) 0x80));
    }
    deliver(3, ping());
    deliver(4, ping().put(9, (byte) 4));
    deliver(2, ping().limit(95));
    assertEquals(0, sent);
  }

  @Test
  void anAnswerOfAnEarlierRoundDoesNotCount() {
    int target = Datagram.target(last, 0);
    ByteBuffer ack = ByteBuffer.allocate(Datagram.HEAD_BYTES);
    Datagram.putOrigin(ack, CLUSTER, target, 0);
    Datagram.putMessage(ack, Datagram.ACK, 1, Datagram.round(last, 0) - 1, 1, target);
    deliver(target, ack);
    step();
    step();
    assertEquals(State.SUSPECT, gossip.opinions(nowNanos).get(target - 1).state());
  }

  @Test
  void aFloodOfPingsGetsABoundedNumberOfAnswers() {
    ByteBuffer ping = ping();
    for (int i = 0; i < 1000; i++) {
      gossip.accept(nowNanos, 2, ping, 0, ping.limit());
    }
    gossip.flush(nowNanos, host);
    assertEquals(DatagramQueue.CAPACITY, sent);
  }

  @Test
  void noBytesMakeItThrowOrSendAnInvalidDatagram() {
    SeededRuns runs = new SeededRuns();
    runs.run(
        20_000,
        random -> {
          ByteBuffer bytes = ping();
          bytes.put(1, (byte) (1 + random.nextInt(4))).put(65, (byte) random.nextInt(4));
          bytes.put(13, (byte) random.nextInt(5)).put(15, (byte) random.nextInt(5));
          for (int i = random.nextInt(4); i > 0; i--) {
            bytes.put(random.nextInt(bytes.limit()), (byte) random.nextInt());
          }
          if (random.nextInt(100) == 0) {
            bytes.putLong(72, Datagram.MAX_INCARNATION);
          }
          if (random.nextInt(10) == 0) {
            bytes.limit(random.nextInt(bytes.limit()));
          }
          int before = sent;
          deliver(2, bytes);
          runs.mark(sent > before ? "answered" : "not answered");
          step();
        });
    runs.assertMarks("answered", "not answered");
  }

  @Test
  void roundsSuspicionsAndAnswersAllocateNothing() {
    ByteBuffer ping = ping();
    Runnable load =
        () -> {
          for (int i = 0; i < 10_000; i++) {
            ping.putLong(72, nowNanos);
            deliver(2, ping);
            gossip.heard(nowNanos, 2);
            step();
          }
        };
    // The JIT can allocate a few objects on this thread, but not in every run.
    LongSummaryStatistics runs =
        LongStream.generate(() -> Allocations.bytesOfSecondRun(load)).limit(3).summaryStatistics();
    assertEquals(0, runs.getMin());
    assertTrue(runs.getMax() < 1000, runs.toString());
  }

  @Test
  void gossipThatIsOffDoesNothing() {
    Gossip off = new Gossip(CLUSTER, 1, GossipTiming.OFF, 1);
    off.setServers(List.of(1, 2, 3));
    off.begin(nowNanos, 1);
    off.peerUp(2);
    off.accept(nowNanos, 2, ping(), 0, 96);
    off.flush(nowNanos, new BareHost() {});
    assertEquals(Long.MAX_VALUE, off.nextDeadlineNanos());
    assertEquals(List.of(), off.opinions(nowNanos));
    assertFalse(off.mayBeAlive(2));
  }
}
