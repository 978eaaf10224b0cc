package io.apexkv.kernel.transfer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.SnapshotTransfer;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.Pace;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.LogGauge;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Piece;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/**
 * All transfers of snapshots that a node takes part in: it gives to many, and gets one at a time.
 */
public final class Transfers implements PeerReceiver, SnapshotTransfer {

  /** Fetches of clients that may wait. */
  public static final int MOST_CLIENTS_WAITING = 16;

  private final TransferOwner owner;
  private final SnapshotFiles files;
  private final SnapshotSource source;
  private final SnapshotFetch fetch;

  /** No transfer is under way. */
  public Transfers(
      Config config,
      Disk disk,
      LogGauge log,
      SnapshotFiles files,
      Outbox outbox,
      TraceQueue traces,
      Halt halt,
      TransferOwner owner) {
    this.owner = owner;
    this.files = files;
    ByteBuffer chunk = config.memory().take();
    if (chunk == null) {
      throw new IllegalArgumentException("transfers need a chunk of memory");
    }
    int half = chunk.capacity() / 2;
    ByteBuffer read = chunk.slice(0, half);
    source = new SnapshotSource(config, disk, Pace.ofTransfer(log), files, outbox, read, owner);
    Sectors sectors = Sectors.ofLog(config.cluster(), config.node());
    ByteBuffer[] chunks = {chunk.slice(half, half)};
    SnapshotWriter writer = new SnapshotWriter(disk, sectors, chunks, halt);
    fetch = new SnapshotFetch(config, files, writer, Pace.ofTransfer(log), outbox, traces, owner);
  }

  @Override
  public long indexForLearner(long group) {
    return owner.indexForLearner(group);
  }

  @Override
  public long itemBytes(long group) {
    return owner.itemBytes(group);
  }

  @Override
  public boolean hasBeyond(long group, long index) {
    return owner.hasBeyond(group, index);
  }

  @Override
  public int offerBytes(long group) {
    return SnapshotOffer.bytes(newest(group).configuration(), level(group));
  }

  @Override
  public void putOffer(long group, ByteBuffer buffer, int body) {
    SnapshotHeader newest = newest(group);
    putSnapshot(files.newestSequence(group), newest, buffer, body);
    SnapshotOffer.putEnd(
        buffer, body, newest.configuration(), level(group), newest.versionOffset());
  }

  /**
   * Group 0 stays readable at the oldest level, so that an outdated server gets the map, and halts.
   */
  private int level(long group) {
    return group == ClusterMap.GROUP ? ClusterLevel.OLDEST : owner.level();
  }

  /** Writes the {@link SnapshotOffer#SNAPSHOT_BYTES} that a client gets for a backup. */
  public void putSnapshot(long group, ByteBuffer buffer, int body) {
    putSnapshot(files.newestSequence(group), newest(group).forBackup(), buffer, body);
  }

  /** The same for any snapshot. */
  public static void putSnapshot(
      long sequence, SnapshotHeader header, ByteBuffer buffer, int body) {
    SnapshotOffer.put(buffer, body, sequence);
    header.encode(buffer, body + SnapshotOffer.HEADER_AT);
  }

  private SnapshotHeader newest(long group) {
    SnapshotHeader newest = files.newest(group);
    if (newest == null) {
      throw new InvariantViolation("entries are gone only behind a snapshot");
    }
    return newest;
  }

  @Override
  public void offered(
      long nowNanos, long group, int peer, ByteBuffer buffer, int body, int bodyBytes) {
    SnapshotHeader header = SnapshotHeader.decode(buffer, body + SnapshotOffer.HEADER_AT);
    Configuration configuration = SnapshotOffer.configuration(buffer, body, bodyBytes);
    if (header == null || header.group() != group || configuration == null) {
      return;
    }
    // The leader repeats its offer, so it can wait for the disk format.
    if (owner.riseTo(SnapshotOffer.level(buffer, body, bodyBytes, configuration))) {
      long versionOffset = SnapshotOffer.versionOffset(buffer, body, bodyBytes, configuration);
      fetch.offered(
          nowNanos,
          peer,
          header.with(configuration).withVersionOffset(versionOffset),
          SnapshotOffer.sequence(buffer, body));
    }
  }

  /**
   * Writes a snapshot without payload as if a server had given it, unless a fetch is under way.
   *
   * @param node this server
   */
  public void offerEmpty(long nowNanos, int node, SnapshotHeader empty) {
    fetch.offered(nowNanos, node, empty, empty.index());
  }

  /** Whether a snapshot is being fetched, and its source has answered lately. */
  public boolean isFetching(long nowNanos) {
    return fetch.isBusy(nowNanos);
  }

  /** Whether a replica still needs a snapshot that the disk had no space for. */
  public boolean lacksSpace() {
    return fetch.lacksSpace();
  }

  /** Whether the newest snapshot of a group has a corrupt table, so that a fetch would fail. */
  public boolean hasCorruptTables(long group) {
    return owner.tables().isCorrupt(group);
  }

  /** Whether the disk writes a part of a fetched snapshot. */
  public boolean isWriting() {
    return fetch.isWriting();
  }

  /** Takes FETCH and PIECE. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int bodyBytes = length - PeerFrame.HEADER_BYTES;
    boolean isFetch = PeerFrame.kind(buffer, offset) == PeerFrame.FETCH;
    boolean isValid =
        isFetch ? isValidFetch(buffer, body, bodyBytes) : Piece.valid(buffer, body, bodyBytes);
    if (!isValid) {
      return FrameError.BODY;
    }
    long group = isFetch ? Fetch.group(buffer, body) : Piece.group(buffer, body);
    if (!owner.has(group)) {
      return FrameError.GROUP;
    }
    if (isFetch) {
      source.onFetch(peer, buffer, body);
    } else {
      fetch.onPiece(nowNanos, peer, buffer, body, bodyBytes);
    }
    return null;
  }

  /** Whether the body of a FETCH asks for a piece that a snapshot can have. */
  public static boolean isValidFetch(ByteBuffer buffer, int body, int bodyBytes) {
    return Fetch.valid(buffer, body, bodyBytes)
        && SnapshotWriter.beginsBlock(Fetch.offset(buffer, body));
  }

  /**
   * Reads a piece for a client.
   *
   * @param body of a valid FETCH, for a group that this node has
   * @return false if too many clients wait: then the receiver gets nothing
   */
  public boolean fetchForClient(ByteBuffer buffer, int body, PieceReceiver receiver) {
    return source.onClientFetch(buffer, body, receiver);
  }

  /** Goes on with everything; after appends were written, which come first. */
  public void flush(long nowNanos) {
    source.flush(nowNanos);
    fetch.flush(nowNanos);
  }

  /** When {@link #flush} has something to do though nothing happens until then. */
  public long nextDeadlineNanos() {
    return fetch.nextDeadlineNanos();
  }

  public void audit() {
    fetch.audit();
  }
}
