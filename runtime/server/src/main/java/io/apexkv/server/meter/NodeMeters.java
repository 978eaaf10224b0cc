package io.apexkv.server.meter;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.server.meter.StageTimes.Stage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/** What one node has counted since its start. */
public final class NodeMeters {

  private static final long STUCK_NANOS = 10_000_000_000L;

  private final LongSupplier nanoClock;
  private final RequestTimes requests = new RequestTimes();
  private final DiskTimes disk = new DiskTimes();
  private final StageTimes stages = new StageTimes();
  private final AppendSampler sentAppends = new AppendSampler(stages.of(Stage.REPLICATION));
  private final AppendSampler receivedAppends = new AppendSampler(stages.of(Stage.FOLLOWER_APPEND));
  private final SnapshotTimes snapshots = new SnapshotTimes();
  private final EndpointCertificates endpoints = new EndpointCertificates();
  private final AtomicLongArray events = new AtomicLongArray(Trace.values().length);
  private final AtomicLong clients = new AtomicLong();
  private final AtomicLong memoryBytes = new AtomicLong();
  private final AtomicLong redisSplits = new AtomicLong();
  private final AtomicLong activity = new AtomicLong();
  private final AtomicLong flushedNanos;

  /** All answers of a flush share one reading of the clock, because there may be thousands. */
  private long answersNanos;

  private boolean hasAnswered;

  /**
   * @param nanoClock the event loop's clock
   */
  public NodeMeters(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.flushedNanos = new AtomicLong(nanoClock.getAsLong());
  }

  /** Requests on this node's client connections. */
  public RequestTimes requests() {
    return requests;
  }

  /** The requests of this node's clients to each history keyspace. */
  public List<HistoryTraffic> historyTraffic() {
    return requests.history.traffic(nanoClock.getAsLong());
  }

  /** What etcd endpoints have reported to this node. */
  public EndpointCertificates endpoints() {
    return endpoints;
  }

  /** Operations on this node's files. */
  public DiskTimes disk() {
    return disk;
  }

  /** Where batches spend their time. */
  public StageTimes stages() {
    return stages;
  }

  /** Snapshots that this node has saved or fetched. */
  public SnapshotTimes snapshots() {
    return snapshots;
  }

  /** How often the kernel reported an event. */
  public long events(Trace event) {
    return events.get(event.ordinal());
  }

  /** Counts events and lost peers. */
  public long activity() {
    return activity.getOpaque();
  }

  private void countActivity() {
    activity.setOpaque(activity.getPlain() + 1);
  }

  /** Redis commands that ran key by key, or partition by partition. */
  public long redisSplits() {
    return redisSplits.get();
  }

  /** For the host: a Redis command has lost its atomicity. */
  public void countRedisSplit() {
    redisSplits.incrementAndGet();
  }

  /** Open connections of clients. */
  public long clients() {
    return clients.get();
  }

  /** The part of the node's memory that the kernel has taken, in whole chunks. */
  public long memoryBytes() {
    return memoryBytes.get();
  }

  /** The time since the event loop's last batch. Even an idle node has one within 2 s. */
  public long silentNanos() {
    return nanoClock.getAsLong() - flushedNanos.get();
  }

  /** Whether the event loop has run recently. Otherwise the node needs a restart. */
  public boolean isLive() {
    return silentNanos() < STUCK_NANOS;
  }

  /** For the host: the kernel answered a client. */
  public void answered(long connection, ByteBuffer frame, int offset, int length) {
    if (!hasAnswered) {
      hasAnswered = true;
      answersNanos = nanoClock.getAsLong();
    }
    requests.answered(answersNanos, connection, frame, offset, length);
  }

  /** For the host: the kernel asked for a read or a sync. */
  public void diskBegan(long ticket, FileId file, DiskTimes.Access access) {
    disk.began(nanoClock.getAsLong(), ticket, file, access);
  }

  /** For the host: the kernel asked for a write at this offset of a file. */
  public void writeBegan(long ticket, FileId file, long fileOffset) {
    long nowNanos = nanoClock.getAsLong();
    disk.began(nowNanos, ticket, file, DiskTimes.Access.WRITE);
    snapshots.writing(nowNanos, file, fileOffset);
  }

  /** For the host: the kernel reported an event. */
  public void traced(Trace event, long group) {
    if (event == Trace.SNAPSHOT_WRITTEN) {
      snapshots.ended(nanoClock.getAsLong(), group, SnapshotTimes.Origin.SAVED);
    } else if (event == Trace.SNAPSHOT_FETCHED) {
      snapshots.ended(nanoClock.getAsLong(), group, SnapshotTimes.Origin.FETCHED);
    }
    events.setOpaque(event.ordinal(), events.getPlain(event.ordinal()) + 1);
    countActivity();
  }

  /** For the host: the kernel sends these frames to a peer. */
  public void sent(int peer, ByteBuffer frames, int offset, int length) {
    long nowNanos = nanoClock.getAsLong();
    for (int at = offset, end = offset + length; at < end; ) {
      int bytes = PeerFrame.lengthOf(frames, at, end - at);
      if (bytes <= 0) {
        return;
      }
      sentAppends.toFollower(nowNanos, peer, frames, at, bytes);
      receivedAppends.toLeader(nowNanos, peer, frames, at, bytes);
      at += bytes;
    }
  }

  void received(long nowNanos, int peer, ByteBuffer frame, int offset, int length) {
    receivedAppends.toFollower(nowNanos, peer, frame, offset, length);
    sentAppends.toLeader(nowNanos, peer, frame, offset, length);
  }

  void peerDown(int peer) {
    sentAppends.disconnected(peer);
    receivedAppends.disconnected(peer);
    countActivity();
  }

  void diskEnded(long ticket) {
    disk.ended(nanoClock.getAsLong(), ticket);
  }

  void addClients(int change) {
    clients.addAndGet(change);
  }

  void flushed(long nowNanos, long takenBytes) {
    hasAnswered = false;
    flushedNanos.setOpaque(nowNanos);
    memoryBytes.setOpaque(takenBytes);
  }
}
