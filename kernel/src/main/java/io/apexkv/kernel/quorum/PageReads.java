package io.apexkv.kernel.quorum;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The second step of a page: it reads each key as a GET does, so a page promises what GETs promise.
 * That includes deleted keys, because a read repairs their tombstones too.
 */
final class PageReads implements CallListener {
  /** The reads under way take at most one part in so many of a chunk of kept frames. */
  private static final int PARTS_OF_CHUNK = 16;

  private static final String SLOPPY =
      "NO_QUORUM: a scan takes no sloppy answers, and too few copies of a key have answered. Try"
          + " again, or ask another node";

  private static final byte[] ABSENT = {};

  private final int keyspace;
  private final KeyWindow window;
  private final int options;
  private final int mostBytes;
  private final List<byte[]> keys;

  /** By key: its part of the page, or {@link #ABSENT}; null until it is read. */
  private final byte[] @Nullable [] rows;

  /** The page ends before the key with this number. Rows from there on are not kept. */
  private int end;

  /** So many keys were begun, and so many from the first one on have their row. */
  private int begun;

  private int settled;
  private int underWay;
  private int bytes;
  private boolean hasNews;
  private @Nullable String error;

  /**
   * @param options those of SCAN
   * @param mostBytes of the rows, unless there is only one
   */
  PageReads(int keyspace, KeyWindow window, int options, int mostBytes) {
    this.keyspace = keyspace;
    this.window = window;
    this.options = options;
    this.mostBytes = mostBytes;
    keys = new ArrayList<>(window.keys());
    end = keys.size();
    rows = new byte[end][];
  }

  /** Begins further reads, as far as there is room. */
  void goOn(Coordinator coordinator, int chunkBytes) {
    hasNews = false;
    int most = chunkBytes / KeptFrames.BLOCK_BYTES / PARTS_OF_CHUNK;
    while (begun < end && underWay < most && error == null) {
      if (!coordinator.beginRead(this, begun, keyspace, keys.get(begun))) {
        return;
      }
      begun++;
      underWay++;
    }
  }

  /** Whether a read has ended since {@link #goOn}. */
  boolean hasNews() {
    return hasNews;
  }

  @Override
  public void succeeded(int number, ByteBuffer op, boolean isSloppy) {
    if (isSloppy) {
      failed(number, SLOPPY);
      return;
    }
    underWay--;
    hasNews = true;
    if (number < end) {
      byte[] row = Stamp.isTombstone(RegisterOp.origin(op, 0)) ? ABSENT : row(keys.get(number), op);
      rows[number] = row;
      bytes += row.length;
      while (end > 1 && bytes > mostBytes) {
        dropLast();
      }
      while (settled < end && rows[settled] != null) {
        settled++;
      }
    }
  }

  /** In the place of a version and a creation it has the stamp's time and origin. */
  private byte[] row(byte[] key, ByteBuffer op) {
    if ((options & ScanRange.VALUES) == 0) {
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

  private void dropLast() {
    byte[] row = rows[--end];
    bytes -= row == null ? 0 : row.length;
    rows[end] = ABSENT;
  }

  @Override
  public void failed(int number, String why) {
    underWay--;
    hasNews = true;
    if (number < end && error == null) {
      error = why;
    }
  }

  /** Why a read has failed; null if none has. */
  @Nullable
  String error() {
    return error;
  }

  boolean isWhole() {
    return settled >= end;
  }

  /** Lets the page end before the first key that is not read yet, unless that is its first. */
  void hurry() {
    while (settled > 0 && end > settled) {
      dropLast();
    }
  }

  /** The payload of PAGE, once it {@link #isWhole}. */
  ByteBuffer page() {
    byte[] rest = window.isCut() ? window.range().end() : KeyRange.NO_BOUND;
    if (end < keys.size()) {
      rest = window.range().endBefore(keys.get(end));
    }
    int pageBytes = ScanRange.PAGE_HEAD_BYTES + bytes + Integer.BYTES + rest.length;
    ByteBuffer page = ByteBuffer.allocate(pageBytes).position(ScanRange.PAGE_HEAD_BYTES);
    int count = 0;
    for (int i = 0; i < end; i++) {
      byte[] row = rows[i];
      if (row != null && row.length > 0) {
        page.put(row);
        count++;
      }
    }
    page.putInt(rest.length).put(rest);
    return page.put(Long.BYTES, (byte) options).putInt(Long.BYTES + 1, count);
  }
}
