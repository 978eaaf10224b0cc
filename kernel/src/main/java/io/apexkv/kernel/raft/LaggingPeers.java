package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.log.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongBinaryOperator;

/**
 * Throttles writes so that a slow peer catches up. If its gap fails to shrink twice in a row,
 * writes get half of the peer's rate, but at least a tenth of their former rate.
 *
 * <p>A peer counts only while it responds, has capacity, and receives entries or a snapshot. The
 * limit applies to all groups that this node leads, because they share the log that the peer needs.
 */
public final class LaggingPeers {
  /** The sampling interval, in election timeouts. */
  private static final int SAMPLE_TIMEOUTS = 2;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Outbox outbox;
  private final TraceQueue traces;
  private final LongBinaryOperator bytesBehind;
  private final long sampleNanos;
  private final long keptBytes;
  private final List<PeerLag> lags = new ArrayList<>();

  private long sampledAtNanos = Long.MIN_VALUE;
  private long writtenBytes;
  private long writtenEntries;
  private long entryBytes = 1;
  private long limit = PeerLag.NO_LIMIT;

  /**
   * @param bytesBehind maps a group and an index to the log bytes from there to the end
   */
  public LaggingPeers(
      Config config, Outbox outbox, TraceQueue traces, LongBinaryOperator bytesBehind) {
    this.outbox = outbox;
    this.traces = traces;
    this.bytesBehind = bytesBehind;
    sampleNanos = SAMPLE_TIMEOUTS * config.timing().electionTimeoutNanos();
    keptBytes = Math.max(config.limits().keptLogBytes(), config.limits().tailBytes());
  }

  /** The write rate limit in bytes per second; {@link Long#MAX_VALUE} if there is none. */
  public long limit() {
    return limit;
  }

  /** The peers that fall behind even at the lowest limit. */
  public List<Integer> tooSlow() {
    List<Integer> nodes = new ArrayList<>();
    for (PeerLag lag : lags) {
      if (lag.isTooSlow()) {
        nodes.add(lag.node);
      }
    }
    return nodes;
  }

  /** A leader here has appended a client's entry. */
  public void wrote(int bytes) {
    writtenBytes += bytes;
    writtenEntries++;
  }

  /** A peer asks for a piece of a snapshot, which is not the last one. */
  public void fetches(int peer, long group, long sequence, long offset, int bytes) {
    of(peer).fetches(group, sequence, offset, bytes);
  }

  /**
   * Samples all followers, if a sample is due.
   *
   * @param maxKeptBytes how much log is retained for followers
   */
  public void flush(long nowNanos, Groups groups, long maxKeptBytes) {
    if (sampledAtNanos == Long.MIN_VALUE) {
      sampledAtNanos = nowNanos;
    }
    if (nowNanos - sampledAtNanos < sampleNanos) {
      return;
    }
    long millis = Math.max(1, (nowNanos - sampledAtNanos) / NANOS_PER_MILLI);
    sampledAtNanos = nowNanos;
    GroupSet led = groups.led();
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      Group group = groups.at(place);
      for (Replica follower : group.replicas().followers()) {
        sample(nowNanos, group, follower);
      }
    }
    entryBytes = writtenEntries == 0 ? entryBytes : Math.max(1, writtenBytes / writtenEntries);
    limit = PeerLag.NO_LIMIT;
    for (int i = 0; i < lags.size(); i++) {
      updateLimit(lags.get(i), millis, maxKeptBytes);
    }
    writtenBytes = 0;
    writtenEntries = 0;
  }

  /** The gap is what a majority has and this follower lacks. A snapshot brings no entries. */
  private void sample(long nowNanos, Group group, Replica follower) {
    RaftLog log = group.log();
    long index = follower.progress.assumedIndex();

    boolean needsSnapshot = index + 1 < log.firstIndex();
    long takenEntries = follower.progress.sample(needsSnapshot);
    if (!outbox.isUp(follower.node())
        || nowNanos - follower.health.heardNanos() >= sampleNanos
        || follower.health.diskLevel() != RoomLevel.ENOUGH
        || follower.health.memoryLevel() == RoomLevel.NONE
        || index >= log.commitIndex()) {
      return;
    }
    PeerLag lag = of(follower.node());
    long id = group.view().group();
    long gapBytes =
        bytesBehind.applyAsLong(id, index) - bytesBehind.applyAsLong(id, log.commitIndex());
    lag.isEligible = true;
    lag.needsSnapshot |= needsSnapshot;
    lag.gapBytes = Math.max(lag.gapBytes, gapBytes);
    lag.takenEntries += takenEntries;
  }

  /** If a full disk lets the log retain nothing, the configured retention is the lag threshold. */
  private void updateLimit(PeerLag lag, long millis, long maxKeptBytes) {
    boolean wasLimited = lag.limit() != PeerLag.NO_LIMIT;
    boolean wasTooSlow = lag.isTooSlow();
    long peerRate = (lag.takenEntries * entryBytes + lag.fetchedBytes) * 1000 / millis;
    long farBytes = maxKeptBytes == 0 ? keptBytes : Math.min(keptBytes, maxKeptBytes / 2);
    lag.updateLimit(peerRate, writtenBytes * 1000 / millis, farBytes);
    limit = Math.min(limit, lag.limit());
    if (wasLimited != (lag.limit() != PeerLag.NO_LIMIT)) {
      traces.add(Trace.PEER_LAGS, 0, lag.node, wasLimited ? 0 : lag.limit());
    }
    if (lag.isTooSlow() && !wasTooSlow) {
      traces.add(Trace.PEER_TOO_SLOW, 0, lag.node, peerRate);
    }
  }

  private PeerLag of(int node) {
    for (int i = 0; i < lags.size(); i++) {
      if (lags.get(i).node == node) {
        return lags.get(i);
      }
    }
    lags.add(new PeerLag(node));
    return lags.getLast();
  }
}
