package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.peer.PeerRouter;
import io.apexkv.kernel.raft.log.LogReads;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * All that a node has of Raft, driven by hand: its groups, an outbox with generous credit, a log on
 * an imagined disk. Frames that it sends are kept as bytes.
 */
final class TestNode implements RaftListener {

  static final long MILLI = 1_000_000;

  /** Which start of the other nodes is connected, until a test says otherwise. */
  static final long FIRST_BOOT = 1;

  /** Small enough that tests reach the bounds. */
  static final Limits LIMITS =
      Configs.SMALL
          .but()
          .maxValueBytes(1024)
          .walSegmentBytes(1 << 20)
          .logBudgetBytes(2 << 20)
          .appendBytes(4096)
          .appendWindowBytes(16384)
          .connectionBytes(1 << 20)
          .sessions(16)
          .sessionMillis(1000)
          .build();

  /** A frame on its way. */
  record Sent(int from, int to, ByteBuffer bytes) {
    String text() {
      return FrameText.of(bytes, 0);
    }
  }

  /** A disk that a test fills. */
  static final class Room implements DiskRoom {
    int level = RoomLevel.ENOUGH;
    boolean hangs;
    boolean isOverBudget;
    int left = Integer.MAX_VALUE;
    Runnable asked = () -> {};

    @Override
    public int level() {
      return level;
    }

    @Override
    public boolean takes(int entryBytes) {
      asked.run();
      return entryBytes <= left;
    }

    @Override
    public boolean isOverBudget() {
      return isOverBudget;
    }

    @Override
    public boolean hangs() {
      return hangs;
    }
  }

  /** Snapshots that exist nowhere but in name. */
  static final class Transfer implements SnapshotTransfer {
    long index;
    long term;
    final List<String> offered = new ArrayList<>();

    @Override
    public int offerBytes(long group) {
      return SnapshotOffer.BYTES;
    }

    @Override
    public void putOffer(long group, ByteBuffer buffer, int body) {
      SnapshotOffer.put(buffer, body, 7);
      buffer.put(body + SnapshotOffer.HEADER_AT, new byte[SnapshotOffer.HEADER_BYTES]);
      buffer.putLong(body + SnapshotOffer.HEADER_AT + 16, index);
      buffer.putLong(body + SnapshotOffer.HEADER_AT + 24, term);
    }

    @Override
    public void offered(
        long nowNanos, long group, int peer, ByteBuffer buffer, int body, int bodyBytes) {
      offered.add(SnapshotOffer.index(buffer, body) + " by " + peer);
    }
  }

  /** A read of the log that the node asked for. */
  record LogRead(long group, long index, int maxBytes, int peer) {}

  /** Reads wait for the test, but for those of a peer's holes. */
  private final class Reads implements LogReads {
    @Override
    public boolean read(long group, long index, int maxBytes, int peer) {
      return logReads.add(new LogRead(group, index, maxBytes, peer));
    }

    @Override
    public void readWanted(long group, long index, int maxBytes, int peer) {
      int[] count = new int[1];
      ByteBuffer buffer = disk.read(group, index, maxBytes, count);
      group(group).onWantedRead(peer, index, count[0], buffer, 0);
    }
  }

  final int node;
  final Config config;
  final LogDisk disk;
  final Outbox outbox;
  final Groups groups;
  final PeerRouter router;
  final List<Trace> traces = new ArrayList<>();
  final List<LogRead> logReads = new ArrayList<>();
  final List<String> roles = new ArrayList<>();
  final Room room = new Room();
  final Transfer transfer = new Transfer();
  long nowNanos;
  long wallMillis = 1000;

  TestNode(int node, int nodes, int groups, Limits limits, LogDisk disk, long seed, long nowNanos) {
    this.node = node;
    this.disk = disk;
    this.nowNanos = nowNanos;
    config = Configs.of(node, nodes, groups, limits, new HeapMemory(98));
    outbox = new Outbox(config);
    this.groups =
        new Groups(config, MemoryPools.of(config), seed, outbox, new Reads(), transfer, room, this);
    PeerReceiver nobody = (now, peer, buffer, offset, length) -> null;
    router =
        new PeerRouter(
            config,
            this.groups,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            nobody,
            (peer, position) -> true);
    for (int group = 1; group <= groups; group++) {
      this.groups.create(nowNanos, group);
    }
    disk.recover(this.groups);
    this.groups.recovered(nowNanos, wallMillis);
    for (Member member : config.members()) {
      if (member.node() != node) {
        outbox.peerUp(member.node());
        outbox.sendSpace(member.node(), Integer.MAX_VALUE);
        this.groups.peerUp(member.node(), FIRST_BOOT);
      }
    }
  }

  Group group(long group) {
    return groups.group(group);
  }

  /** A replica of group 1, by its place among all, from 0. */
  Replica from(int place) {
    return from(1, place);
  }

  /** The same of another group. */
  Replica from(long group, int place) {
    return Objects.requireNonNull(group(group).replicas().onNode(place + 1));
  }

  /** The connection to a node was lost, and is there again; that node lived on. */
  void reconnect(int peer) {
    groups.peerDown(nowNanos, peer);
    groups.peerUp(peer, FIRST_BOOT);
  }

  /** Lets time pass. */
  void elapse(long nanos) {
    nowNanos += nanos;
    groups.time(nowNanos, wallMillis);
  }

  void deliver(Sent frame) {
    router.accept(nowNanos, frame.from(), frame.bytes(), 0, frame.bytes().capacity());
  }

  /** Ends a batch of inputs; returns the frames that left. */
  List<Sent> flush() {
    disk.flush(groups);
    groups.send(nowNanos);
    List<Sent> sent = new ArrayList<>();
    outbox.emit(
        new BareHost() {
          @Override
          public void send(int peer, ByteBuffer frames, int offset, int length) {
            int at = offset;
            while (at < offset + length) {
              byte[] frame = new byte[PeerFrame.lengthOf(frames, at, offset + length - at)];
              frames.get(at, frame);
              sent.add(new Sent(node, peer, ByteBuffer.wrap(frame)));
              at += frame.length;
            }
            outbox.sendSpace(peer, length);
          }
        });
    return sent;
  }

  /** The same as text. */
  List<String> flushed() {
    return flush().stream().map(Sent::text).toList();
  }

  /** The log batch under way is durable. */
  void diskDone() {
    disk.complete();
    groups.batchDurable(nowNanos);
  }

  /** Answers the oldest read of the log from what is durable. */
  void logReadDone() {
    LogRead read = logReads.removeFirst();
    int[] count = new int[1];
    ByteBuffer buffer = disk.read(read.group(), read.index(), read.maxBytes(), count);
    group(read.group()).onLogRead(nowNanos, read.peer(), read.index(), count[0], buffer, 0);
  }

  long propose(long group, int payloadBytes) {
    ByteBuffer payload = ByteBuffer.allocate(payloadBytes);
    Proposal proposal = new Proposal().set(EntryCodec.COMMAND, payload, 0, payloadBytes);
    return group(group).propose(nowNanos, wallMillis, proposal);
  }

  @Override
  public void roleChanged(Group group, Role from, Role to) {
    roles.add(group.view().group() + " " + to);
  }

  @Override
  public void trace(Trace event, long group, long first, long second) {
    traces.add(event);
  }
}
