package io.apexkv.kernel.raft;

import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A log on an imagined disk: one batch under way at a time, nothing of it durable before its
 * completion, so that a crash loses exactly what a real one may lose.
 */
public final class LogDisk implements LogSink {

  /** What the disk has of one group. */
  public static final class Image {
    long term;
    long votedFor;

    /** The last entry before the log begins, and its term. */
    public long before;

    public long termBefore;
    final List<byte[]> entries = new ArrayList<>();

    public long lastIndex() {
      return before + entries.size();
    }

    long termAt(long index) {
      byte[] entry = entries.get((int) (index - before) - 1);
      return EntryCodec.term(ByteBuffer.wrap(entry), 0);
    }
  }

  private final List<Image> images = new ArrayList<>();
  private final List<Runnable> batch = new ArrayList<>();
  private boolean underWay;
  private int roomBytes;

  /** Room of every batch; may be changed between batches. */
  public int batchBytes = Integer.MAX_VALUE;

  public LogDisk(int groups) {
    for (int i = 0; i < groups; i++) {
      images.add(new Image());
    }
  }

  public Image image(long group) {
    return images.get((int) group - 1);
  }

  boolean isIdle() {
    return !underWay;
  }

  /** Stages and submits one batch if the log is idle and somebody wants one. */
  void flush(Groups groups) {
    if (!underWay && groups.wantsStage()) {
      roomBytes = batchBytes;
      groups.stage(this);
      underWay = true;
    }
  }

  /** Stages what one log has. */
  public void stage(RaftLog log) {
    roomBytes = batchBytes;
    log.stage(this);
  }

  /** The batch under way becomes durable; the caller tells the groups. */
  public void complete() {
    batch.forEach(Runnable::run);
    batch.clear();
    underWay = false;
  }

  /** The batch under way is lost. */
  void crash() {
    batch.clear();
    underWay = false;
  }

  /** Feeds fresh groups with what is durable. */
  void recover(Groups groups) {
    for (int i = 0; i < images.size(); i++) {
      Image image = images.get(i);
      groups.group(i + 1).recovery().start(image.before + 1, image.termBefore);
      for (byte[] entry : image.entries) {
        if (!groups.group(i + 1).recovery().entries(1, ByteBuffer.wrap(entry), 0)) {
          throw new IllegalStateException("no memory for recovery");
        }
      }
      groups.group(i + 1).recovery().hardState(image.term, image.votedFor);
    }
  }

  /** The durable entries from an index on, encoded one after another. */
  ByteBuffer read(long group, long index, int maxBytes, int[] countOut) {
    ByteBuffer buffer = ByteBuffer.allocate(HeapMemory.CHUNK_BYTES);
    Image image = image(group);
    int count = 0;
    for (long i = index; i <= image.lastIndex(); i++) {
      byte[] entry = image.entries.get((int) (i - image.before) - 1);
      if (count > 0 && buffer.position() + entry.length > maxBytes) {
        break;
      }
      buffer.put(entry);
      count++;
    }
    countOut[0] = count;
    return buffer;
  }

  @Override
  public boolean hardState(long group, long term, long votedFor) {
    if (!takes(32)) {
      return false;
    }
    batch.add(
        () -> {
          image(group).term = term;
          image(group).votedFor = votedFor;
        });
    return true;
  }

  @Override
  public boolean start(long group, long index, long term) {
    if (!takes(24)) {
      return false;
    }
    batch.add(
        () -> {
          image(group).entries.clear();
          image(group).before = index;
          image(group).termBefore = term;
        });
    return true;
  }

  @Override
  public boolean truncate(long group, long fromIndex) {
    if (!takes(24)) {
      return false;
    }
    batch.add(
        () -> {
          while (image(group).lastIndex() >= fromIndex) {
            image(group).entries.removeLast();
          }
        });
    return true;
  }

  @Override
  public int entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    int at = offset;
    int taken = 0;
    while (taken < count && takes(EntryCodec.bytes(buffer, at))) {
      byte[] entry = new byte[EntryCodec.bytes(buffer, at)];
      buffer.get(at, entry);
      long index = firstIndex + taken;
      batch.add(
          () -> {
            if (image(group).lastIndex() != index - 1) {
              throw new IllegalStateException(
                  "entry " + index + " does not follow " + image(group).lastIndex());
            }
            image(group).entries.add(entry);
          });
      at += entry.length;
      taken++;
    }
    return taken;
  }

  @Override
  public int fill(long group, long firstIndex, int count, ByteBuffer entries) {
    int at = 0;
    for (int i = 0; i < count; i++) {
      byte[] entry = new byte[EntryCodec.bytes(entries, at)];
      entries.get(at, entry);
      int place = (int) (firstIndex + i - image(group).before) - 1;
      batch.add(() -> image(group).entries.set(place, entry));
      at += entry.length;
    }
    return count;
  }

  private boolean takes(int bytes) {
    if (bytes > roomBytes) {
      return false;
    }
    roomBytes -= bytes;
    return true;
  }
}
