package io.apexkv.kernel.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotReader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.ModelDisk;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** All that a node has of transfers, driven by hand; its log is an index up to which it has all. */
final class TransferNode implements TransferOwner {

  static final int GROUPS = 2;
  private static final int CREDIT = 1 << 17;

  private static final WalListener NO_LOG =
      new WalListener() {
        @Override
        public void batchDurable() {}

        @Override
        public void forgotten(long group, long index, long term) {}
      };

  /** A frame on its way. */
  record Sent(int from, int to, ByteBuffer bytes) {}

  final int node;
  final Config config;
  final ModelDisk device;
  final Disk disk = new Disk();
  final Outbox outbox;
  final SnapshotFiles files;
  final Transfers transfers;
  final List<SnapshotHeader> arrived = new ArrayList<>();
  long nowNanos;
  long hasIndex;

  /** The group whose next file is in use, or 0. */
  long reservedGroup;

  private long lastSequence;

  /** Begins a life on what a disk has. */
  TransferNode(int node, int life, ModelDisk device, long nowNanos) {
    this.node = node;
    this.device = device;
    this.nowNanos = nowNanos;
    config = Configs.of(node, 3, GROUPS, Configs.SMALL, new HeapMemory(64));
    outbox = new Outbox(config);
    files =
        new SnapshotFiles(
            disk,
            sectors(),
            ByteBuffer.allocate(1 << 16),
            new TraceQueue(),
            RepairTracker.detached(),
            this::halted,
            config.knobs());
    ByteBuffer rows = ByteBuffer.allocate(4096);
    disk.list(rows, 0, 4096, (status, ignored, length) -> files.find(rows, length, () -> {}));
    Wal wal = new Wal(config, disk, NO_LOG, RepairTracker.detached(), this::halted);
    transfers =
        new Transfers(config, disk, wal, files, outbox, new TraceQueue(), this::halted, this);
    lastSequence = (long) life << 40;
    settle();
    for (int peer = 1; peer <= 3; peer++) {
      if (peer != node) {
        connect(peer);
      }
    }
  }

  @Override
  public int level() {
    return ClusterLevel.OLDEST;
  }

  @Override
  public boolean riseTo(int level) {
    return level <= level();
  }

  private Sectors sectors() {
    return Sectors.ofLog(Configs.CLUSTER, node);
  }

  private void halted(HaltReason reason, String message) {
    throw new AssertionError(reason + ": " + message);
  }

  void connect(int peer) {
    outbox.peerUp(peer);
    outbox.sendSpace(peer, CREDIT);
  }

  /** Lets the disk end all that it has to do. */
  void settle() {
    device.settle(disk);
  }

  /** Writes a snapshot of a group, whose payload follows from its index. */
  SnapshotHeader save(long group, long index) {
    byte[] payload = payload(index);
    if (!files.fits(group, payload.length)) {
      files.make(group, payload.length, exists -> {});
      settle();
    }
    ByteBuffer[] chunks = {ByteBuffer.allocate(1 << 16), ByteBuffer.allocate(1 << 16)};
    SnapshotWriter writer = new SnapshotWriter(disk, sectors(), chunks, this::halted);
    long sequence = ++lastSequence;
    writer.begin(files.next(group), sequence);
    for (int at = 0; at < payload.length; ) {
      int piece = Math.min(payload.length - at, writer.roomBytes());
      writer.add(ByteBuffer.wrap(payload), at, piece);
      at += piece;
      writeAll(writer);
    }
    SnapshotHeader header =
        new SnapshotHeader(
            group,
            index,
            3,
            1000 + index,
            0,
            0,
            payload.length,
            0,
            0,
            0,
            false,
            Configuration.FIRST,
            0);
    SnapshotHeader[] whole = new SnapshotHeader[1];
    writer.end(header, written -> whole[0] = written);
    writeAll(writer);
    files.written(whole[0], sequence);
    return whole[0];
  }

  private void writeAll(SnapshotWriter writer) {
    while (writer.canWrite()) {
      writer.write();
      settle();
    }
  }

  /** Of any length from nothing to many pieces. */
  static byte[] payload(long index) {
    Random random = new Random(index);
    byte[] payload = new byte[random.nextInt(1 << random.nextInt(20))];
    random.nextBytes(payload);
    return payload;
  }

  /** The payload of the newest snapshot, verified. */
  byte[] read(long group) {
    SnapshotHeader header = Objects.requireNonNull(files.newest(group), "there is one");
    ByteBuffer[] chunks = {ByteBuffer.allocate(1 << 16), ByteBuffer.allocate(1 << 16)};
    SnapshotReader reader = new SnapshotReader(disk, sectors(), chunks, this::halted);
    byte[] payload = new byte[(int) header.payloadBytes()];
    reader.begin(files.newestFile(group), files.newestSequence(group), payload.length, 0);
    settle();
    for (int at = 0; at < payload.length; settle()) {
      int piece = reader.length();
      reader.buffer().get(reader.offset(), payload, at, piece);
      reader.take(piece);
      at += piece;
      reader.readOn();
    }
    return payload;
  }

  /** This node leads, and offers its newest snapshot to another. */
  void offer(long group, TransferNode to) {
    ByteBuffer body = ByteBuffer.allocate(transfers.offerBytes(group));
    transfers.putOffer(group, body, 0);
    if (to.lacks(group, SnapshotOffer.index(body, 0), SnapshotOffer.term(body, 0))) {
      to.transfers.offered(to.nowNanos, group, node, body, 0, body.capacity());
    }
  }

  @Nullable
  FrameError deliver(Sent frame) {
    return transfers.accept(nowNanos, frame.from(), frame.bytes(), 0, frame.bytes().capacity());
  }

  /** Ends a batch of inputs; returns the frames that left, whose credit is back at once. */
  List<Sent> flush() {
    transfers.flush(nowNanos);
    disk.emit(device);
    List<Sent> sent = new ArrayList<>();
    outbox.emit(
        new BareHost() {
          @Override
          public void send(int peer, ByteBuffer frames, int offset, int length) {
            int at = offset;
            while (at < offset + length) {
              byte[] frame = new byte[PeerFrame.lengthOf(frames, at, offset + length - at)];
              frames.get(at, frame);
              ByteBuffer bytes = ByteBuffer.wrap(frame);
              if (PeerFrame.validate(bytes, 0, frame.length, Configs.CLUSTER, new Crc()) != null) {
                throw new AssertionError("a frame is valid");
              }
              sent.add(new Sent(node, peer, bytes));
              at += frame.length;
            }
            outbox.sendSpace(peer, length);
          }
        });
    return sent;
  }

  // TransferOwner.

  @Override
  public boolean has(long group) {
    return group >= 1 && group <= GROUPS;
  }

  @Override
  public void servesClient(long group, long bytes) {}

  @Override
  public void servesPeer(long group, boolean isLast) {}

  @Override
  public boolean lacks(long group, long index, long term) {
    return index > hasIndex;
  }

  @Override
  public long reserve(long group) {
    assertEquals(0, reservedGroup);
    reservedGroup = group;
    return ++lastSequence;
  }

  @Override
  public void release() {
    reservedGroup = 0;
  }

  @Override
  public void arrived(SnapshotHeader header, long sequence) {
    files.written(header, sequence);
    hasIndex = header.index();
    release();
    arrived.add(header);
  }
}
