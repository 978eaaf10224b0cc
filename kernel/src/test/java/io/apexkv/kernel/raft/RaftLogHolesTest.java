package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.raft.TestNode.Sent;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Three replicas write, lose frames, crash, and find holes in their logs, all at random. */
class RaftLogHolesTest {

  private static final int NODES = 3;

  private final TestNode[] nodes = new TestNode[NODES];
  private final List<Sent> frames = new ArrayList<>();

  /** Every entry that any replica has known to be committed. */
  private final List<byte[]> committed = new ArrayList<>();

  private Random random = new Random(0);
  private int boots;
  private int fills;

  @Test
  void noCommittedEntryChangesAndTheGroupGoesOnIfEachEntryHasACopy() {
    int healed = 0;
    for (int seed = 0; seed < 60; seed++) {
      random = new Random(seed);
      frames.clear();
      committed.clear();
      for (int place = 0; place < NODES; place++) {
        boot(place, new LogDisk(1), 0);
      }
      for (int round = 0; round < 12; round++) {
        int away = random.nextInt(NODES + 1);
        for (int steps = random.nextInt(16); steps > 0; steps--) {
          step(away, true);
        }
        damage(random.nextInt(NODES));
      }
      if (hasEachHoleACopy()) {
        healed++;
        heal("seed " + seed);
      }
    }
    assertTrue(healed > 30 && fills > 100, healed + " runs healed, after " + fills + " fills");
  }

  private void heal(String run) {
    int before = committed.size();
    for (int steps = 0; steps < 300 && (committed.size() == before || hasHole()); steps++) {
      step(NODES, false);
    }
    assertFalse(hasHole(), run);
    assertTrue(committed.size() > before, run);
  }

  private void boot(int place, LogDisk disk, long nowNanos) {
    nodes[place] = new TestNode(place + 1, NODES, 1, TestNode.LIMITS, disk, ++boots, nowNanos);
    frames.removeIf(frame -> frame.from() == place + 1 || frame.to() == place + 1);
    for (TestNode other : nodes) {
      if (other != null && other != nodes[place]) {
        other.groups.peerUp(place + 1, TestNode.FIRST_BOOT + boots);
      }
    }
  }

  /** A node crashes, and one of its last entries is a hole afterwards. */
  private void damage(int place) {
    LogDisk disk = nodes[place].disk;
    disk.crash();
    List<byte[]> entries = disk.image(1).entries;
    if (!entries.isEmpty()) {
      int at = entries.size() - 1 - random.nextInt(Math.min(entries.size(), 6));
      ByteBuffer placeholder = ByteBuffer.allocate(EntryCodec.HEADER_BYTES);
      EntryCodec.putHeader(placeholder, 0, 0, EntryCodec.PLACEHOLDER, term(entries.get(at)), 0);
      entries.set(at, placeholder.array());
    }
    boot(place, disk, nodes[place].nowNanos);
  }

  private void step(int away, boolean losesFrames) {
    List<Sent> arriving = List.copyOf(frames);
    frames.clear();
    for (Sent frame : arriving) {
      boolean isLost = frame.from() == away + 1 || frame.to() == away + 1;
      if (!isLost && !(losesFrames && random.nextInt(10) == 0)) {
        nodes[frame.to() - 1].deliver(frame);
      }
    }
    for (TestNode node : nodes) {
      node.elapse(Scenario.TIMEOUT / 6);
      if (random.nextBoolean()) {
        node.propose(1, random.nextInt(64));
      }
      while (!node.logReads.isEmpty()) {
        node.logReadDone();
      }
      frames.addAll(node.flush());
      long hole = view(node).firstHole();
      node.diskDone();
      fills += view(node).firstHole() == hole ? 0 : 1;
      frames.addAll(node.flush());
      check(node);
    }
  }

  private void check(TestNode node) {
    GroupView view = view(node);
    List<byte[]> entries = node.disk.image(1).entries;
    long durable = Math.min(view.commitIndex(), view.durableIndex());
    for (int at = 0; at < durable; at++) {
      assertFalse(isHole(entries.get(at)), "no hole is applied");
      if (at == committed.size()) {
        committed.add(entries.get(at));
      }
      assertArrayEquals(committed.get(at), entries.get(at), "a committed entry stays");
    }
    for (int at = 0; at < view.durableIndex(); at++) {
      assertEquals(view.termAt(at + 1), term(entries.get(at)), "a fill has the hole's term");
    }
  }

  private boolean hasHole() {
    return Arrays.stream(nodes).anyMatch(node -> view(node).firstHole() != 0);
  }

  /** A hole of one replica alone needs none: it was never committed, and the others can elect. */
  private boolean hasEachHoleACopy() {
    int without = 0;
    for (TestNode node : nodes) {
      List<byte[]> entries = node.disk.image(1).entries;
      boolean lacks = false;
      for (int at = 0; at < entries.size(); at++) {
        lacks |= !hasCopy(at, term(entries.get(at)));
      }
      without += lacks ? 1 : 0;
    }
    return without <= 1;
  }

  private boolean hasCopy(int at, long term) {
    return Arrays.stream(nodes)
        .map(node -> node.disk.image(1).entries)
        .anyMatch(log -> at < log.size() && term(log.get(at)) == term && !isHole(log.get(at)));
  }

  private static GroupView view(TestNode node) {
    return node.group(1).view();
  }

  private static long term(byte[] entry) {
    return EntryCodec.term(ByteBuffer.wrap(entry), 0);
  }

  private static boolean isHole(byte[] entry) {
    return EntryCodec.kind(ByteBuffer.wrap(entry), 0) == EntryCodec.PLACEHOLDER;
  }
}
