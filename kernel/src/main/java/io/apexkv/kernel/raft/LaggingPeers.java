package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.peer.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongBinaryOperator;

/**
 * Limits the rate of writes so that a slow peer catches up. If its gap does not shrink twice in a
 * row, writes get half of the peer's rate, but at least a tenth of their former rate.
 *
 * <p>A peer counts only while it answers, has room and takes entries or pieces of a snapshot. The
 * limit holds for all groups that this node leads, because they share the log that the peer needs.
 */
public final class LaggingPeers {
  /** A look takes so many election timeouts. */
  private static final int LOOK_TIMEOUTS = 2;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Outbox outbox;
  private final TraceQueue traces;
  private final LongBinaryOperator bytesBehind;
  private final long lookNanos;
  private final long keptBytes;
  private final List<Lag> lags = new ArrayList<>();

  private long lookedNanos = Long.MIN_VALUE;
  private long writtenBytes;
  private long writtenEntries;
  private long entryBytes = 1;
  private long limit = Lag.NO_LIMIT;

  /**
   * @param bytesBehind of a group and an index: the bytes of log from there to its end
   */
  public LaggingPeers(
      Config config, Outbox outbox, TraceQueue traces, LongBinaryOperator bytesBehind) {
    this.outbox = outbox;
    this.traces = traces;
    this.bytesBehind = bytesBehind;
    lookNanos = LOOK_TIMEOUTS * config.timing().electionTimeoutNanos();
    keptBytes = Math.max(config.limits().keptLogBytes(), config.limits().tailBytes());
  }

  /** The bytes of entries that may be written in a second; {@link Long#MAX_VALUE} if any may. */
  public long limit() {
    return limit;
  }

  /** The peers that fall behind even at the lowest limit. */
  public List<Integer> tooSlow() {
    List<Integer> nodes = new ArrayList<>();
    for (Lag lag : lags) {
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
   * Looks at all followers, if it is time.
   *
   * @param mostKeptBytes how far the log reaches back for a follower
   */
  public void flush(long nowNanos, Groups groups, long mostKeptBytes) {
    if (lookedNanos == Long.MIN_VALUE) {
      lookedNanos = nowNanos;
    }
    if (nowNanos - lookedNanos < lookNanos) {
      return;
    }
    long millis = Math.max(1, (nowNanos - lookedNanos) / NANOS_PER_MILLI);
    lookedNanos = nowNanos;
    GroupSet led = groups.led();
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      Group group = groups.at(place);
      for (Replica follower : group.replicas().followers()) {
        look(nowNanos, group, follower);
      }
    }
    entryBytes = writtenEntries == 0 ? entryBytes : Math.max(1, writtenBytes / writtenEntries);
    limit = Lag.NO_LIMIT;
    for (int i = 0; i < lags.size(); i++) {
      judge(lags.get(i), millis, mostKeptBytes);
    }
    writtenBytes = 0;
    writtenEntries = 0;
  }

  /** The gap is what a majority has and this follower lacks. A snapshot brings no entries. */
  private void look(long nowNanos, Group group, Replica follower) {
    RaftLog log = group.log();
    long index = follower.progress.assumedIndex();
    long before = follower.lookedIndex;
    boolean needsSnapshot = index + 1 < log.firstIndex();
    follower.lookedIndex = needsSnapshot ? 0 : follower.progress.matchIndex();
    if (!outbox.isUp(follower.node())
        || nowNanos - follower.heardNanos >= lookNanos
        || follower.diskLevel != RoomLevel.ENOUGH
        || follower.memoryLevel == RoomLevel.NONE
        || index >= log.commitIndex()) {
      return;
    }
    Lag lag = of(follower.node());
    long id = group.view().group();
    long gapBytes =
        bytesBehind.applyAsLong(id, index) - bytesBehind.applyAsLong(id, log.commitIndex());
    lag.isFit = true;
    lag.needsSnapshot |= needsSnapshot;
    lag.gapBytes = Math.max(lag.gapBytes, gapBytes);
    lag.takenEntries += before == 0 ? 0 : Math.max(0, follower.lookedIndex - before);
  }

  /** A log that keeps nothing, because its disk is full, tells nothing of what is far. */
  private void judge(Lag lag, long millis, long mostKeptBytes) {
    boolean wasLimited = lag.limit() != Lag.NO_LIMIT;
    boolean wasTooSlow = lag.isTooSlow();
    long peerRate = (lag.takenEntries * entryBytes + lag.fetchedBytes) * 1000 / millis;
    long farBytes = mostKeptBytes == 0 ? keptBytes : Math.min(keptBytes, mostKeptBytes / 2);
    lag.judge(peerRate, writtenBytes * 1000 / millis, farBytes);
    limit = Math.min(limit, lag.limit());
    if (wasLimited != (lag.limit() != Lag.NO_LIMIT)) {
      traces.add(Trace.PEER_LAGS, 0, lag.node, wasLimited ? 0 : lag.limit());
    }
    if (lag.isTooSlow() && !wasTooSlow) {
      traces.add(Trace.PEER_TOO_SLOW, 0, lag.node, peerRate);
    }
  }

  private Lag of(int node) {
    for (int i = 0; i < lags.size(); i++) {
      if (lags.get(i).node == node) {
        return lags.get(i);
      }
    }
    lags.add(new Lag(node));
    return lags.getLast();
  }
}
