package io.apexkv.kernel.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What may be sent again when a leader is lost. */
final class ForwardLineTest {

  private final ForwardLine line = new ForwardLine(1);
  private final LongMap<ForwardedRequest> underWay = new LongMap<>();
  private final ArrayDeque<ForwardedRequest> lost = new ArrayDeque<>();
  private int count;

  private ForwardedRequest add(boolean read, int connection, int key) {
    ForwardedRequest forward = new ForwardedRequest();
    Request request = new Request();
    request.origin = connection;
    request.keyHash = key;
    request.sequence = ++count;
    forward.begin(request, 1, read, count);
    return forward;
  }

  private ForwardedRequest send(boolean read, int connection, int key) {
    ForwardedRequest forward = add(read, connection, key);
    forward.given = true;
    forward.number = count;
    underWay.put(count, forward);
    line.addSent(forward);
    return forward;
  }

  private ForwardedRequest read(int connection, int key) {
    return send(true, connection, key);
  }

  private ForwardedRequest write(int connection, int key) {
    return send(false, connection, key);
  }

  private static List<Integer> sequences(Iterable<ForwardedRequest> forwards) {
    List<Integer> sequences = new ArrayList<>();
    forwards.forEach(each -> sequences.add(each.request.sequence));
    return sequences;
  }

  private List<Integer> waiting() {
    List<ForwardedRequest> waiting = new ArrayList<>();
    for (ForwardedRequest each = line.firstWaiting(); each != null; each = line.firstWaiting()) {
      waiting.add(each);
      line.removeFirstWaiting();
    }
    return sequences(waiting);
  }

  @Test
  void readsWaitAgainBeforeAllOthersAndWritesAreLost() {
    read(1, 1);
    write(1, 2);
    read(2, 1);
    line.addWaiting(add(false, 1, 1));
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(2), sequences(lost));
    assertTrue(lost.getFirst().mayBeApplied());
    assertEquals(List.of(1, 3, 4), waiting());
    assertTrue(underWay.isEmpty());
  }

  @Test
  void aReadIsLostIfItsConnectionWroteItsKeyBehindIt() {
    read(1, 1);
    read(2, 1);
    write(1, 1);
    read(1, 1);
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(1, 3), sequences(lost));
    assertEquals(List.of(2, 4), waiting());
  }

  @Test
  void alsoIfThatWriteIsAnsweredAlready() {
    read(1, 1);
    write(1, 1).answered = true;
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(1, 2), sequences(lost));
  }

  @Test
  void aStreamedReadIsLostIfALaterOneIsAnswered() {
    List<ForwardedRequest> reads = List.of(read(1, 1), read(1, 2), read(1, 3));
    reads.forEach(each -> each.request.isStreamed = each.request.isPipelined = true);
    reads.get(1).answered = true;
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(1, 2), sequences(lost));
    assertEquals(List.of(3), waiting());
  }

  @Test
  void behindARefusedWriteEverythingWasRefused() {
    write(1, 1);
    write(1, 1).refused = true;
    read(1, 1);
    write(1, 1);
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(1), sequences(lost));
    assertEquals(List.of(2, 3, 4), waiting());
  }

  /** A deposed leader refuses the reads that it had admitted, and not the writes among them. */
  @Test
  void behindARefusedReadWritesMayBeApplied() {
    read(1, 1).refused = true;
    write(1, 2);
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(2), sequences(lost));
    assertEquals(List.of(1), waiting());
  }

  @Test
  void whatWasNotKeptCantBeSentAgain() {
    read(1, 1).frame = KeptFrames.NONE;
    line.recall(true, 0, underWay, lost);
    assertEquals(List.of(1), sequences(lost));
  }

  @Test
  void refusedReadsAloneCanBeTakenBack() {
    read(1, 1);
    read(1, 2).refused = true;
    write(1, 3);
    read(1, 4).refused = true;
    read(1, 3).refused = true;
    read(1, 5).refused = true;
    write(1, 4);
    line.recall(false, 0, underWay, lost);
    assertEquals(List.of(4), sequences(lost));
    assertEquals(3, underWay.size());
    List<ForwardedRequest> left = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      ForwardedRequest first = line.first();
      assertTrue(first != null);
      left.add(first);
      line.removeFirst();
    }
    assertEquals(List.of(1, 3, 7), sequences(left), "in their order");
    assertEquals(List.of(2, 5, 6), waiting());
  }
}
