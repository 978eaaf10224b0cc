package io.apexkv.kernel;

import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.LogReads;
import io.apexkv.kernel.raft.LogSink;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.service.LogEntry;
import io.apexkv.kernel.service.Service;
import io.apexkv.kernel.store.wal.ReadHandler;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;

/**
 * The log as Raft and the service know it: records to stage, and entries that left memory to read
 * back, for a peer that lags or for an applier that is behind.
 */
final class LogAccess implements LogSink, LogReads, Service.LogView {

  /** How much an applier that is behind asks for at once. */
  private static final int APPLY_READ_BYTES = 1 << 20;

  private final Kernel kernel;
  private final Wal wal;

  LogAccess(Kernel kernel, Wal wal) {
    this.kernel = kernel;
    this.wal = wal;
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

  /** Entries of level 2 wait until the superblock keeps older programs from reading them. */
  @Override
  public int entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    if (!wal.notes().isDurablyAtLevel2() && LogEntry.needLevel2(buffer, offset, count)) {
      wal.notes().atLevel2();
      return 0;
    }
    return wal.entries(group, firstIndex, count, buffer, offset, length);
  }

  @Override
  public boolean read(long group, long index, int maxBytes, int peer) {
    Group reader = kernel.groups().group(group);
    ReadHandler handler =
        (first, count, buffer, offset, length) -> {
          if (!isDropped(reader)) {
            reader.onLogRead(kernel.nowNanos(), peer, first, count, buffer, offset);
          }
        };
    wal.read(group, index, maxBytes, handler);
    return true;
  }

  @Override
  public void readForApply(long group, long index) {
    Group reader = kernel.groups().group(group);
    ReadHandler handler =
        (first, count, buffer, offset, length) -> {
          if (isDropped(reader)) {
            return;
          }
          kernel.traces().add(Trace.LOG_READ_BACK, group, first, length);
          wal.keepRead();
          kernel.service().onReadBack(group, first, count, buffer, offset);
        };
    int maxBytes = Math.min(APPLY_READ_BYTES, kernel.config().memory().chunkBytes() / 2);
    wal.read(group, index, maxBytes, handler);
  }

  private boolean isDropped(Group group) {
    return kernel.groups().at(group.place()) != group;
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
  public boolean isFull() {
    return kernel.diskWatch().diskLevel() != RoomLevel.ENOUGH;
  }
}
