package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.SizedVersion;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads a Range that filters or sorts, in <i>windows</i>: the next keys of the answer that fit into
 * the call's memory. Each window scans the range and keeps only its candidates. It leaves out their
 * values, unless it sorts by them, or they take little memory and belong to the answer.
 */
final class SelectiveRange {

  /** A row up to this size costs less to keep than to look up again. */
  private static final int SMALL_ROW_BYTES = 256;

  private final RangeRequest request;
  private final EtcdCall<?> call;

  /** The request's order, which may have ties. */
  private final Comparator<KeyVersion> order;

  /** A window that exceeds this is trimmed. The call's other memory is for pages in flight. */
  private final long maxWindowBytes;

  private boolean hasMore;
  private int scans;

  SelectiveRange(RangeRequest request, EtcdCall<?> call) {
    this.request = request;
    this.call = call;
    order = EtcdRanges.order(request);
    maxWindowBytes = call.memory.maxBytes() / 3 * 2;
  }

  /**
   * Reads a window. It may wait for memory, so the call should hold little.
   *
   * @param after the last key of the previous window
   * @param then gets the window, whose memory stays reserved, and the result of its scan
   */
  void read(
      PinnedRange range,
      @Nullable KeyVersion after,
      long limit,
      BiConsumer<List<SizedVersion>, RangeResult> then) {
    call.requests.restartable(() -> new Window(after, limit).scan(range, then));
  }

  /** Whether keys follow the last window. */
  boolean hasMore() {
    return hasMore;
  }

  /** Whether the rest of the last window would take much less memory if it were read again. */
  boolean wouldShrink(int rows, long bytes) {
    return scans == 1
        && request.getSortTarget() != RangeRequest.SortTarget.VALUE
        && !request.getKeysOnly()
        && !EtcdRanges.isSelective(request)
        && bytes > (long) SMALL_ROW_BYTES * rows;
  }

  private boolean isBefore(KeyVersion one, KeyVersion other) {
    int result = order.compare(one, other);
    return (result == 0 ? Arrays.compareUnsigned(one.key(), other.key()) : result) < 0;
  }

  private final class Window {

    private final @Nullable KeyVersion after;
    private final long limit;
    private final long otherBytes = call.memory.reservedBytes();

    /** Ties are in key order, because the scan is, and sorting is stable. */
    private final List<SizedVersion> kept = new ArrayList<>();

    private long keptBytes;

    /** The first key that is known to come after this window. */
    private @Nullable KeyVersion before;

    Window(@Nullable KeyVersion after, long limit) {
      this.after = after;
      this.limit = limit;
    }

    void scan(PinnedRange range, BiConsumer<List<SizedVersion>, RangeResult> then) {
      range.stream(
          call.keyspace(),
          () -> needsValues() ? Long.MAX_VALUE : 0,
          this::select,
          call.then(
              scanned -> {
                sortAndTrim(Long.MAX_VALUE);
                releaseDiscarded();
                hasMore = before != null;
                scans++;
                then.accept(kept, scanned);
              }));
    }

    private boolean needsValues() {
      long smallBytes = (long) SMALL_ROW_BYTES * kept.size();
      return request.getSortTarget() == RangeRequest.SortTarget.VALUE
          || (scans == 0
              && !EtcdRanges.isSelective(request)
              && call.memory.isPlentiful()
              && keptBytes < Math.clamp(smallBytes, call.memory.bufferBytes(), maxWindowBytes / 2));
    }

    private void select(List<SizedVersion> page) {
      for (SizedVersion row : page) {
        KeyVersion each = row.version();
        if (EtcdRanges.passes(request, each)
            && (after == null || isBefore(after, each))
            && (before == null || isBefore(each, before))) {
          kept.add(row);
          keptBytes += EtcdKeys.bytesOf(each);
        }
      }
      if (keptBytes > maxWindowBytes) {
        sortAndTrim(maxWindowBytes / 4 * 3);
      } else if (kept.size() > 2 * limit) {
        sortAndTrim(maxWindowBytes);
      }
      releaseDiscarded();
    }

    private void sortAndTrim(long maxBytes) {
      kept.sort((one, other) -> order.compare(one.version(), other.version()));
      while (kept.size() > limit || (keptBytes > maxBytes && kept.size() > 1)) {
        before = kept.removeLast().version();
        keptBytes -= EtcdKeys.bytesOf(before);
      }
    }

    private void releaseDiscarded() {
      call.memory.release(Math.max(0, call.memory.reservedBytes() - otherBytes - keptBytes));
    }
  }
}
