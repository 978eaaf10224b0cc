package io.apexkv.kernel.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.ModelDisk;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Piece;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A snapshot gets to another server whole, or not at all. */
class TransferTest {

  private static final long TIMEOUT = Timing.DEFAULT.electionTimeoutNanos();

  /** An index whose payload has many pieces. */
  private static final long LARGE = largeIndex(1);

  private final TransferNode source = new TransferNode(1, 1, new ModelDisk(), 0);
  private final TransferNode other = new TransferNode(2, 1, new ModelDisk(), 0);
  private final TransferNode lagging = new TransferNode(3, 1, new ModelDisk(), 0);

  private static long largeIndex(long from) {
    long index = from;
    while (TransferNode.payload(index).length < 400_000) {
      index++;
    }
    return index;
  }

  /** Carries frames between the nodes, so often at most; returns the last ones. */
  private List<TransferNode.Sent> exchange(int rounds) {
    List<TransferNode.Sent> sent = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      sent.clear();
      for (TransferNode node : List.of(source, other, lagging)) {
        node.settle();
        sent.addAll(node.flush());
      }
      for (TransferNode.Sent frame : sent) {
        assertNull(node(frame.to()).deliver(frame));
      }
    }
    return sent;
  }

  private TransferNode node(int node) {
    return List.of(source, other, lagging).get(node - 1);
  }

  private void elapse(long nanos) {
    for (TransferNode node : List.of(source, other, lagging)) {
      node.nowNanos += nanos;
    }
  }

  private void assertArrived(SnapshotHeader... headers) {
    assertEquals(Stream.of(headers).map(SnapshotHeader::fetched).toList(), lagging.arrived);
    long group = headers[headers.length - 1].group();
    assertArrayEquals(TransferNode.payload(lagging.hasIndex), lagging.read(group));
  }

  @Test
  void aSnapshotOfAnyLengthArrivesWithItsHeader() {
    for (int index = 1; index <= 60; index++) {
      SnapshotHeader header = source.save(1, index);
      source.offer(1, lagging);
      exchange(200);
      assertEquals(index, lagging.arrived.size());
      assertEquals(header.fetched(), lagging.arrived.getLast());
      assertArrayEquals(TransferNode.payload(index), lagging.read(1));
    }
  }

  @Test
  void aPeerThatTakesNothingDoesNotHoldUpAnother() {
    SnapshotHeader header = source.save(1, LARGE);
    source.outbox.peerUp(other.node); // without credit
    source.offer(1, other);
    exchange(9);
    elapse(TIMEOUT);
    other.hasIndex = LARGE; // it asks no more
    source.offer(1, lagging);
    exchange(200);
    assertArrived(header);
  }

  @Test
  void aSlowSourceIsAskedLessOftenAndItsOtherGroupsWait() {
    SnapshotHeader header = source.save(1, LARGE);
    source.save(2, LARGE);
    source.offer(1, lagging);
    exchange(9);
    int rounds = 0;
    for (int i = 0; i < 16; i++) {
      elapse(TIMEOUT / 2);
      lagging.settle();
      source.offer(2, lagging);
      rounds += lagging.flush().isEmpty() ? 0 : 1;
    }
    assertEquals(5, rounds);
    elapse(2 * TIMEOUT);
    exchange(200);
    assertArrived(header);
  }

  @Test
  void dataThatOutgrewANewFileGetsOneWithMoreRoom() {
    source.files.make(1, 100_000, exists -> {});
    source.settle();
    assertFalse(source.files.fits(1, 150_000));
    source.files.make(1, 150_000, exists -> {});
    source.settle();
    assertTrue(source.files.fits(1, 150_000) && source.files.fits(1, 290_000));
  }

  @Test
  void aDiskLacksSpaceUntilTheReplicaNoLongerNeedsTheSnapshot() {
    source.save(1, LARGE);
    lagging.device.full = true;
    source.offer(1, lagging);
    exchange(9);
    assertTrue(lagging.transfers.lacksSpace());
    lagging.hasIndex = LARGE;
    assertFalse(lagging.transfers.lacksSpace());
  }

  @Test
  void aDiskHasSpaceAsSoonAsTheSnapshotsFileFits() {
    SnapshotHeader header = source.save(1, LARGE);
    lagging.device.full = true;
    source.offer(1, lagging);
    exchange(9);
    assertTrue(lagging.transfers.lacksSpace());
    lagging.device.full = false;
    source.offer(1, lagging);
    lagging.settle();
    assertFalse(lagging.transfers.lacksSpace());
    exchange(200);
    assertArrived(header);
  }

  @Test
  void theSourceIsAskedWhileTheFileIsMade() {
    SnapshotHeader header = source.save(1, LARGE);
    source.offer(1, lagging);
    for (int i = 0; i < 10; i++) {
      elapse(TIMEOUT);
      List<TransferNode.Sent> sent = lagging.flush(); // its disk ends nothing
      assertEquals(1, sent.size());
      source.deliver(sent.getFirst());
    }
    exchange(200);
    assertArrived(header);
  }

  @Test
  void whatWasLostIsAskedForAgain() {
    SnapshotHeader header = source.save(1, LARGE);
    source.offer(1, lagging);
    exchange(9);
    lagging.flush(); // nobody gets these
    source.settle();
    source.flush();
    lagging.connect(1);
    source.connect(3);
    exchange(9);
    assertEquals(List.of(), lagging.arrived);
    elapse(TIMEOUT / 2);
    List<TransferNode.Sent> sent = lagging.flush();
    assertFalse(sent.isEmpty());
    assertTrue(Fetch.offset(sent.get(0).bytes(), PeerFrame.HEADER_BYTES) > 0, "it goes on");
    sent.forEach(source::deliver);
    exchange(200);
    assertArrived(header);
  }

  @Test
  void aFetchOutlivesTheLeaderThatOfferedIt() {
    SnapshotHeader header = source.save(1, LARGE);
    other.save(1, LARGE + 1);
    source.offer(1, lagging);
    exchange(9);
    other.offer(1, lagging);
    exchange(200);
    assertArrived(header);
  }

  @Test
  void anotherSourceTakesOverWhenTheFirstIsSilent() {
    source.save(1, LARGE);
    SnapshotHeader newer = other.save(1, LARGE + 1);
    source.offer(1, lagging);
    exchange(9);
    lagging.outbox.peerDown(1);
    lagging.settle();
    elapse(3 * TIMEOUT);
    other.offer(1, lagging);
    assertEquals(1, lagging.reservedGroup);
    elapse(TIMEOUT);
    other.offer(1, lagging);
    lagging.connect(1); // it is back, and its pieces come too late
    exchange(200);
    assertArrived(newer);
  }

  @Test
  void aSnapshotThatIsNoLongerTheNewestIsGone() {
    source.save(1, LARGE);
    source.offer(1, lagging);
    exchange(9);
    SnapshotHeader newer = source.save(1, LARGE + 7);
    exchange(9);
    assertEquals(0, lagging.reservedGroup);
    source.offer(1, lagging);
    exchange(200);
    assertArrived(newer);
  }

  @Test
  void nothingIsFetchedThatTheLogHasByNow() {
    source.save(1, LARGE);
    source.offer(1, lagging);
    exchange(9);
    lagging.hasIndex = LARGE;
    exchange(200);
    assertEquals(List.of(), lagging.arrived);
    assertNull(lagging.files.newest(1));
  }

  /** The write could land on the node's own next snapshot, which uses the same file. */
  @Test
  void aDroppedFetchKeepsItsFileUntilItsLastWriteHasEnded() {
    source.save(1, LARGE);
    source.offer(1, lagging);
    exchange(9);
    for (int round = 0; round < 10 && lagging.device.pending.isEmpty(); round++) {
      source.settle();
      source.flush().forEach(lagging::deliver);
      lagging.flush().forEach(source::deliver);
    }
    lagging.hasIndex = LARGE;
    lagging.flush();
    assertEquals(1, lagging.reservedGroup);
    exchange(2);
    assertEquals(0, lagging.reservedGroup);
  }

  @Test
  void oneSnapshotIsFetchedAtATime() {
    SnapshotHeader one = source.save(1, LARGE);
    SnapshotHeader two = source.save(2, largeIndex(LARGE + 1));
    source.offer(1, lagging);
    source.offer(2, lagging);
    exchange(200);
    assertArrived(one);
    source.offer(2, lagging);
    exchange(200);
    assertArrived(one, two);
  }

  @Test
  void severalGetTheSameSnapshotSideBySide() {
    SnapshotHeader header = source.save(1, LARGE);
    source.offer(1, lagging);
    source.offer(1, other);
    exchange(300);
    assertArrived(header);
    assertEquals(List.of(header.fetched()), other.arrived);
  }

  @Test
  void wrongFramesAreDropped() {
    source.save(1, LARGE);
    ByteBuffer frame = ByteBuffer.allocate(PeerFrame.HEADER_BYTES + Fetch.BYTES);
    PeerFrame.putHeader(frame, 0, PeerFrame.FETCH, source.config.cluster(), 0, 3, 1, 0);
    Fetch.put(frame, PeerFrame.HEADER_BYTES, 3, 1, 0, 10);
    assertEquals(FrameError.GROUP, source.deliver(new TransferNode.Sent(3, 1, frame)));
    Fetch.put(frame, PeerFrame.HEADER_BYTES, 1, 1, 7, 10);
    assertEquals(FrameError.BODY, source.deliver(new TransferNode.Sent(3, 1, frame)));
    frame.put(9, (byte) PeerFrame.PIECE);
    Piece.put(frame, PeerFrame.HEADER_BYTES, 1, -1, 0);
    assertEquals(FrameError.BODY, source.deliver(new TransferNode.Sent(3, 1, frame)));
  }

  // Everything at once.

  private final Map<String, Integer> marks = new TreeMap<>();

  /**
   * Frames get lost, doubled and late, sources write newer snapshots, and the fetching node
   * crashes: what counts on its disk is always a whole snapshot, and never an older one than
   * before.
   */
  @Test
  void whateverHappensOnlyWholeSnapshotsCount() {
    for (int seed = 1; seed <= 150; seed++) {
      try {
        lives(new Random(seed));
      } catch (Throwable failure) {
        throw new AssertionError("seed " + seed, failure);
      }
    }
    assertEquals(List.of("arrived", "crash during a fetch", "gone"), List.copyOf(marks.keySet()));
    marks.forEach((mark, hits) -> assertTrue(hits >= 50, mark + ": " + hits));
  }

  private void lives(Random random) {
    ModelDisk device = new ModelDisk();
    List<TransferNode> sources = new ArrayList<>();
    for (int node = 1; node <= 2; node++) {
      sources.add(new TransferNode(node, 1, new ModelDisk(), 0));
    }
    List<TransferNode.Sent> late = new ArrayList<>();
    long index = 0;
    long counted = 0;
    for (int life = 1; life <= 5; life++) {
      TransferNode fetching = new TransferNode(3, life, device, 0);
      SnapshotHeader found = fetching.files.newest(1);
      long foundIndex = found == null ? 0 : found.index();
      assertTrue(foundIndex >= counted, "what counted counts");
      fetching.hasIndex = foundIndex;
      late.clear(); // no frame outlives its connection
      for (int step = 0; step < 400; step++) {
        TransferNode one = sources.get(random.nextInt(2));
        if (random.nextInt(150) == 0 || index == 0) {
          index++;
          sources.get(0).save(1, 2 * index);
          sources.get(1).save(1, 2 * index + 1);
          mark("gone", fetching.reservedGroup == 1);
        }
        if (random.nextInt(10) == 0) {
          one.offer(1, fetching);
        }
        fetching.nowNanos += random.nextInt(10) == 0 ? TIMEOUT : 0;
        List<TransferNode.Sent> sent = new ArrayList<>(fetching.flush());
        one.settle();
        sent.addAll(one.flush());
        for (TransferNode.Sent frame : sent) {
          for (int copies = random.nextInt(8) == 0 ? random.nextInt(3) : 1; copies > 0; copies--) {
            late.add(frame);
          }
        }
        while (!late.isEmpty() && random.nextInt(4) > 0) {
          TransferNode.Sent frame = late.remove(random.nextInt(8) == 0 ? late.size() - 1 : 0);
          (frame.to() == 3 ? fetching : sources.get(frame.to() - 1)).deliver(frame);
        }
        while (!device.pending.isEmpty() && random.nextInt(3) > 0) {
          device.complete(random.nextInt(device.pending.size()), fetching.disk);
        }
      }
      mark("crash during a fetch", fetching.reservedGroup == 1);
      mark("arrived", !fetching.arrived.isEmpty());
      counted = fetching.hasIndex;
      if (random.nextBoolean()) {
        device.kill(random);
      } else {
        device.losePower(random);
      }
      TransferNode after = new TransferNode(3, life, device, 0);
      if (after.files.newest(1) != null) {
        long newest = after.files.newest(1).index();
        assertArrayEquals(TransferNode.payload(newest), after.read(1));
      }
    }
  }

  private void mark(String what, boolean happened) {
    if (happened) {
      marks.merge(what, 1, Integer::sum);
    }
  }
}
