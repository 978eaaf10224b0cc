package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.raft.log.RaftLogHoles;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.WantedEntries;
import java.nio.ByteBuffer;

/**
 * Fetches the entries for a replica's {@link RaftLogHoles}. It requests the first hole from all
 * other replicas, whose {@link LogHoleResponder} answers.
 *
 * <p>Entries with the same index and term are identical (Raft, Log Matching), so any replica can
 * help, and no leader is needed. A hole closes when its entry is durable again.
 */
final class LogHoleFiller {

  /** Received entries that fill holes. */
  private record Fill(long firstIndex, int count, ByteBuffer entries) {}

  private final long group;
  private final Replicas replicas;
  private final RaftLog log;
  private final RaftLogHoles holes;
  private final LogClock clock;
  private final DiskRoom diskSpace;
  private final Outbox outbox;
  private final long electionTimeoutNanos;

  private @Nullable Fill fill;

  /** How many entries of {@link #fill} are in the batch in flight. */
  private int stagedCount;

  private long askAtNanos = Long.MIN_VALUE;

  /** When the unanswered request was sent, if there is one. */
  private long askedNanos = Long.MIN_VALUE;

  LogHoleFiller(long group, RaftNode node, Replicas replicas, RaftLog log, LogClock clock) {
    this.group = group;
    this.replicas = replicas;
    this.log = log;
    this.clock = clock;
    holes = log.holes();
    diskSpace = node.room();
    outbox = node.outbox();
    electionTimeoutNanos = node.config().timing().electionTimeoutNanos();
  }

  long nextDeadlineNanos(long nowNanos) {
    return holes.isEmpty() ? TimerQueue.NONE : Math.max(nowNanos, askAtNanos);
  }

  /** Asks for the first hole, each half election timeout. */
  void send(long nowNanos, GroupWriter writer) {
    if (holes.isEmpty()) {
      return;
    }
    askAtNanos =
        Math.max(
            askAtNanos,
            outbox.postponedNanos(Outbox.ANY_PEER, askedNanos, electionTimeoutNanos / 2));
    boolean isDue = nowNanos >= askAtNanos;
    if (isDue) {
      askedNanos = nowNanos;
      askAtNanos = nowNanos + electionTimeoutNanos / 2;
    }
    for (Replica other : replicas.others()) {
      boolean asks = fill == null && (isDue || other.isOwed(Owed.HOLE_REQUEST));
      if (asks && !writer.wantEntries(other, holes.first(), log.termAt(holes.first()))) {
        other.owe(Owed.HOLE_REQUEST);
      } else {
        other.settle(Owed.HOLE_REQUEST);
      }
    }
  }

  /** Takes a valid WANTED_ENTRIES, as far as its entries are those of holes. */
  void onEntries(ByteBuffer buffer, int body) {
    long firstIndex = WantedEntries.firstIndex(buffer, body);
    int entries = body + WantedEntries.FIXED_BYTES;
    int count = 0;
    int bytes = 0;
    while (count < WantedEntries.count(buffer, body)
        && holes.has(firstIndex + count)
        && log.termAt(firstIndex + count) == EntryCodec.term(buffer, entries + bytes)) {
      bytes += EntryCodec.bytes(buffer, entries + bytes);
      count++;
    }
    if (fill == null && count > 0 && diskSpace.takes(bytes)) {
      ByteBuffer copy = ByteBuffer.allocate(bytes);
      Bytes.copy(buffer, entries, copy, 0, bytes);
      fill = new Fill(firstIndex, count, copy);
    }
  }

  boolean wantsStage() {
    return fill != null && stagedCount == 0;
  }

  /** Stages the received entries after the group's other records; false if the batch is full. */
  boolean stage(LogSink sink) {
    Fill came = fill;
    if (came == null || stagedCount > 0) {
      return true;
    }
    if (!holes.has(came.firstIndex) || !holes.has(came.firstIndex + came.count - 1)) {
      fill = null; // a snapshot or a truncation was faster
      return true;
    }
    stagedCount = sink.fill(group, came.firstIndex, came.count, came.entries);
    return stagedCount > 0;
  }

  /** The batch in flight is durable. Entries that did not fit into it are requested again. */
  void batchDurable(long nowNanos) {
    Fill came = fill;
    if (came == null || stagedCount == 0) {
      return;
    }
    long timeBefore = log.lastLogTimeMillis();
    log.filled(came.firstIndex, stagedCount, came.entries, 0);
    if (log.lastLogTimeMillis() > Math.max(timeBefore, clock.countedMillis(nowNanos))) {
      clock.follow(nowNanos, log.lastLogTimeMillis());
    }
    fill = null;
    stagedCount = 0;
    askAtNanos = nowNanos;
    askedNanos = Long.MIN_VALUE;
  }
}
