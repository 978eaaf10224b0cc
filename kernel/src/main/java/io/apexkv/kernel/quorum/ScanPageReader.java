package io.apexkv.kernel.quorum;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Phase two of a quorum scan page: reads each key like a GET, and so with the same guarantees.
 * Deleted keys are read too, so that read repair covers their tombstones.
 */
final class ScanPageReader implements CallListener {
  /** Reads in flight use at most a chunk of kept frames divided by this. */
  private static final int CHUNK_DIVISOR = 16;

  private static final String SLOPPY =
      "NO_QUORUM: a scan takes no sloppy answers, and too few copies of a key have answered. Try"
          + " again, or ask another node";

  private static final byte[] ABSENT = {};

  private final int keyspace;
  private final KeyWindow window;
  private final int options;
  private final int maxBytes;
  private final List<byte[]> keys;

  /** By key: its part of the page, or {@link #ABSENT}; null until it is read. */
  private final byte[] @Nullable [] rows;

  /** The page ends before the key with this number. Rows from there on are not kept. */
  private int end;

  /** The number of reads started, and the length of the completed prefix. */
  private int begun;

  private int settled;
  private int inFlight;
  private int bytes;
  private boolean hasProgress;
  private @Nullable String error;

  /**
   * @param options the SCAN options
   * @param maxBytes the limit on the size of all rows, unless there is only one
   */
  ScanPageReader(int keyspace, KeyWindow window, int options, int maxBytes) {
    this.keyspace = keyspace;
    this.window = window;
    this.options = options;
    this.maxBytes = maxBytes;
    keys = new ArrayList<>(window.keys());
    end = keys.size();
    rows = new byte[end][];
  }

  /** Starts more reads, as far as capacity allows. */
  void resume(Coordinator coordinator, int chunkBytes) {
    hasProgress = false;
    int max = chunkBytes / KeptFrames.BLOCK_BYTES / CHUNK_DIVISOR;
    while (begun < end && inFlight < max && error == null) {
      if (!coordinator.beginRead(this, begun, keyspace, keys.get(begun), hasValues())) {
        return;
      }
      begun++;
      inFlight++;
    }
  }

  /** Whether a read has ended since {@link #resume}. */
  boolean hasProgress() {
    return hasProgress;
  }

  @Override
  public void succeeded(int number, ByteBuffer op, boolean isSloppy) {
    if (isSloppy) {
      failed(number, SLOPPY);
      return;
    }
    inFlight--;
    hasProgress = true;
    if (number < end) {
      byte[] row = Stamp.isTombstone(RegisterOp.origin(op, 0)) ? ABSENT : row(keys.get(number), op);
      Check.that(rows[number] == null, "each key of a page is read once", number);
      rows[number] = row;
      bytes += row.length;
      while (end > 1 && bytes > maxBytes) {
        dropLast();
      }
      while (settled < end && rows[settled] != null) {
        settled++;
      }
    }
  }

  /** Encodes a row. The stamp's time and origin replace the version and the creation version. */
  private byte[] row(byte[] key, ByteBuffer op) {
    if (!hasValues()) {
      return ByteBuffer.allocate(Integer.BYTES + key.length).putInt(key.length).put(key).array();
    }
    int value = RegisterOp.headBytes(op, 0);
    int valueLength = RegisterOp.bytes(op, 0) - value;
    return ByteBuffer.allocate(2 * Integer.BYTES + 2 * Long.BYTES + key.length + valueLength)
        .putInt(key.length)
        .put(key)
        .putLong(RegisterOp.time(op, 0))
        .putLong(Integer.toUnsignedLong(RegisterOp.origin(op, 0)))
        .putInt(valueLength)
        .put(op.slice(value, valueLength))
        .array();
  }

  private boolean hasValues() {
    return (options & ScanRange.VALUES) != 0;
  }

  private void dropLast() {
    byte[] row = rows[--end];
    bytes -= row == null ? 0 : row.length;
    rows[end] = ABSENT;
  }

  @Override
  public void failed(int number, String why) {
    inFlight--;
    hasProgress = true;
    if (number < end && error == null) {
      error = why;
    }
  }

  /** Why a read has failed; null if none has. */
  @Nullable
  String error() {
    return error;
  }

  boolean isComplete() {
    return settled >= end;
  }

  /** Lets the page end before the first key that is not read yet, unless that is its first. */
  void endEarly() {
    while (settled > 0 && end > settled) {
      dropLast();
    }
  }

  /** The payload of PAGE, once it {@link #isComplete}. */
  ByteBuffer page() {
    byte[] rest = window.isTruncated() ? window.range().end() : KeyRange.NO_BOUND;
    if (end < keys.size()) {
      rest = window.range().endBefore(keys.get(end));
    }
    int pageBytes = ScanRange.PAGE_HEAD_BYTES + bytes + Integer.BYTES + rest.length;
    ByteBuffer page = ByteBuffer.allocate(pageBytes).position(ScanRange.PAGE_HEAD_BYTES);
    int count = 0;
    for (int i = 0; i < end; i++) {
      byte[] row = rows[i];
      Check.that(row != null, "a page skips no unread key", i);
      if (row != null && row.length > 0) {
        page.put(row);
        count++;
      }
    }
    page.putInt(rest.length).put(rest);
    Check.that(!page.hasRemaining(), "a page is as long as its rows", page.remaining());
    return page.put(Long.BYTES, (byte) options).putInt(Long.BYTES + 1, count);
  }
}
