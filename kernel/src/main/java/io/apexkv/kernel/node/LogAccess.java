package io.apexkv.kernel.node;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.raft.log.LogReads;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.replica.LogView;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.wal.ReadHandler;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Adapts the WAL for Raft and the replicas: stages records, and reads back entries that have left
 * memory, for a lagging peer or applier.
 */
final class LogAccess implements LogSink, LogReads, LogView {

  private final Knobs knobs;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final DiskWatch diskWatch;
  private final Supplier<Groups> groups;
  private final Wal wal;
  private final int applyReadBytes;

  /**
   * @param groups supplied lazily, because they depend on this object
   */
  LogAccess(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Wal wal,
      DiskWatch diskWatch,
      Supplier<Groups> groups) {
    knobs = config.knobs();
    this.clock = clock;
    this.traces = traces;
    this.wal = wal;
    this.diskWatch = diskWatch;
    this.groups = groups;
    applyReadBytes = Math.min(knobs.get(Knob.APPLY_READ_BYTES), config.memory().chunkBytes() / 2);
  }

  @Override
  public boolean hardState(long group, long term, long votedFor) {
    return wal.hardState(group, term, votedFor);
  }

  @Override
  public boolean start(long group, long index, long term) {
    return wal.start(group, index, term);
  }

  @Override
  public boolean truncate(long group, long fromIndex) {
    return wal.truncate(group, fromIndex);
  }

  /** Entries of a new level wait until the superblock keeps older programs from reading them. */
  @Override
  public int entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    if (wal.notes().durableLevel() < Compatibility.PROGRAM_LEVEL
        && !wal.notes().riseTo(LogEntry.level(buffer, offset, count))) {
      return 0;
    }
    return wal.entries(group, firstIndex, count, buffer, offset, length);
  }

  @Override
  public int fill(long group, long firstIndex, int count, ByteBuffer entries) {
    return wal.fill(group, firstIndex, count, entries);
  }

  @Override
  public void readWanted(long group, long index, int maxBytes, int peer) {
    Group reader = groups.get().group(group);
    ReadHandler handler =
        (first, count, buffer, offset, length) -> {
          if (!groups.get().isDropped(reader)) {
            reader.onWantedRead(peer, first, count, buffer, offset);
          }
        };
    wal.read(group, index, maxBytes, handler);
  }

  @Override
  public boolean read(long group, long index, int maxBytes, int peer) {
    if (index <= wal.salvage().unreadableIndex(group)) {
      return false; // the peer will get a snapshot
    }
    Group reader = groups.get().group(group);
    ReadHandler handler =
        (first, count, buffer, offset, length) -> {
          if (!groups.get().isDropped(reader)) {
            reader.onLogRead(clock.nowNanos(), peer, first, count, buffer, offset);
          }
        };
    wal.read(group, index, maxBytes, handler);
    return true;
  }

  @Override
  public void readForApply(Group reader, long index, Run run) {
    Check.that(index <= reader.view().commitIndex(), "only committed entries are applied", index);
    long group = reader.view().group();
    ReadHandler handler =
        (first, count, buffer, offset, length) -> {
          if (groups.get().isDropped(reader)) {
            return;
          }
          traces.add(Trace.LOG_READ_BACK, group, first, length);
          if (length >= applyReadBytes) {
            knobs.reached(Knob.APPLY_READ_BYTES);
          }
          wal.keepRead();
          run.answer(first, count, buffer, offset);
          reader.visitAgain();
        };
    wal.read(group, index, applyReadBytes, handler);
  }

  @Override
  public void endRead() {
    wal.endRead();
  }

  @Override
  public long committedVersion(long group) {
    return wal.notes().committedVersion(group);
  }

  @Override
  public long usedBytes() {
    return wal.usedBytes();
  }

  @Override
  public long budgetBytes() {
    return diskWatch.plan().budgetBytes();
  }

  @Override
  public long fullBytes(boolean hasValue) {
    DiskBudget plan = diskWatch.plan();
    if (!hasValue && diskWatch.awaitsCompaction()) {
      return 0;
    }
    if (!hasValue || plan.isFull()) {
      return plan.fullLogBytes(); // a full disk refuses values at once, and says so
    }
    return plan.mustShrinkLog() ? 0 : plan.budgetBytes();
  }

  @Override
  public long graceBytes() {
    return diskWatch.graceBytes(clock.nowNanos());
  }

  @Override
  public boolean awaitsFile() {
    return diskWatch.awaitsFile(clock.nowNanos()) || diskWatch.awaitsCompaction();
  }

  @Override
  public long overdraftBytes() {
    return diskWatch.plan().overdraftBytes();
  }

  @Override
  public long valueHeadroomBytes() {
    return diskWatch.plan().valueHeadroomBytes();
  }

  @Override
  public boolean isFull() {
    return diskWatch.diskLevel() != RoomLevel.ENOUGH;
  }
}
