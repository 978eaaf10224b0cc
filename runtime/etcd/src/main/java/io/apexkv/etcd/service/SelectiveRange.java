package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads a Range that filters or sorts, in <i>windows</i>: the next keys of the answer that fit into
 * the call's memory. Each window scans the range and keeps only its candidates. If those are few,
 * it scans only keys, and then reads their values. So memory and value reads follow the answer.
 */
final class SelectiveRange {

  /** A point read costs about as much as this many keys of a scan. */
  private static final int KEYS_PER_POINT_READ = 16;

  private static final int CONCURRENT_POINT_READS = 8;

  private final RangeRequest request;
  private final EtcdCall<?> call;
  private final Comparator<KeyVersion> order;

  /** A window that exceeds this is trimmed. The call's other memory is for pages in flight. */
  private final long maxWindowBytes;

  /** The most keys that a window is expected to hold. */
  private int windowKeys = Integer.MAX_VALUE;

  private boolean scansKeysFirst;
  private boolean hasMore;

  SelectiveRange(RangeRequest request, EtcdCall<?> call) {
    this.request = request;
    this.call = call;
    order = EtcdRanges.order(request).thenComparing(KeyVersion::key, Arrays::compareUnsigned);
    maxWindowBytes = call.memory.maxBytes() / 3 * 2;
    scansKeysFirst = EtcdRanges.isSelective(request);
  }

  /**
   * Reads the answer from its beginning.
   *
   * @param gate runs each window's read, after it has released the memory of earlier windows
   * @param windows gets each window, whose memory stays reserved
   * @param then gets the result, without versions
   */
  void read(
      PinnedRange range,
      Consumer<Runnable> gate,
      Consumer<List<KeyVersion>> windows,
      Consumer<RangeResult> then) {
    readWindow(new Pass(gate, windows, then), range, null, EtcdRanges.limit(request));
  }

  /** Whether the limit has left keys out of the last read. */
  boolean hasMore() {
    return hasMore;
  }

  private void readWindow(Pass pass, PinnedRange range, @Nullable KeyVersion after, long limit) {
    pass.gate.accept(
        () -> call.requests.restartable(() -> new Window(pass, range, after, limit).begin()));
  }

  private static boolean prefersPointReads(int keys, RangeResult scanned) {
    return keys <= CONCURRENT_POINT_READS + scanned.count() / KEYS_PER_POINT_READ;
  }

  private record Pass(
      Consumer<Runnable> gate, Consumer<List<KeyVersion>> windows, Consumer<RangeResult> then) {}

  private final class Window {

    private final Pass pass;
    private final PinnedRange range;

    /** The last key of the previous window. */
    private final @Nullable KeyVersion after;

    private final long limit;
    private final long otherBytes = call.memory.reservedBytes();
    private final List<KeyVersion> kept = new ArrayList<>();
    private long keptBytes;

    /** The first key that is known to come after this window. */
    private @Nullable KeyVersion before;

    // Point reads.
    private int requested;
    private int inFlight;

    Window(Pass pass, PinnedRange range, @Nullable KeyVersion after, long limit) {
      this.pass = pass;
      this.range = range;
      this.after = after;
      this.limit = limit;
    }

    void begin() {
      if (scansKeysFirst
          && range.query().withValues()
          && request.getSortTarget() != RangeRequest.SortTarget.VALUE) {
        scan(range.with(range.query().keysOnly()), this::addValues);
      } else {
        scan(range, this::finish);
      }
    }

    private void scan(PinnedRange scanned, Consumer<RangeResult> then) {
      kept.clear();
      keptBytes = 0;
      before = null;
      scanned.stream(call.keyspace(), this::select, call.then(then));
    }

    private void select(List<KeyVersion> page) {
      for (KeyVersion each : page) {
        if (EtcdRanges.passes(request, each)
            && (after == null || order.compare(each, after) > 0)
            && (before == null || order.compare(each, before) < 0)) {
          kept.add(each);
          keptBytes += EtcdKeys.bytesOf(each);
        }
      }
      if (keptBytes > maxWindowBytes) {
        sortAndTrim(limit, maxWindowBytes / 4 * 3);
      } else if (kept.size() > 2 * limit) {
        sortAndTrim(limit, maxWindowBytes);
      }
      releaseDiscarded();
    }

    private void sortAndTrim(long maxKeys, long maxBytes) {
      kept.sort(order);
      while (kept.size() > maxKeys || (keptBytes > maxBytes && kept.size() > 1)) {
        before = kept.removeLast();
        keptBytes -= EtcdKeys.bytesOf(before);
      }
    }

    private void releaseDiscarded() {
      call.memory.release(Math.max(0, call.memory.reservedBytes() - otherBytes - keptBytes));
    }

    private void addValues(RangeResult scanned) {
      sortAndTrim(limit, maxWindowBytes);
      if (prefersPointReads(Math.min(kept.size(), windowKeys), scanned)) {
        sortAndTrim(limit, maxWindowBytes / 4);
        releaseDiscarded();
        readValues(scanned);
      } else {
        scan(range, this::finish);
      }
    }

    private void readValues(RangeResult scanned) {
      while (inFlight < CONCURRENT_POINT_READS
          && requested < kept.size()
          && keptBytes + (long) inFlight * WriteService.MAX_REQUEST_BYTES < maxWindowBytes) {
        inFlight++;
        readValue(requested++, scanned);
      }
      if (inFlight == 0) {
        sortAndTrim(requested, Long.MAX_VALUE);
        finish(scanned);
      }
    }

    private void readValue(int index, RangeResult scanned) {
      RangeQuery one =
          RangeQuery.of(KeyInterval.of(kept.get(index).key())).at(range.query().revision());
      range.pin(scanned).with(one).stream(
          call.keyspace(),
          page -> {
            kept.set(index, page.getFirst());
            keptBytes += page.getFirst().value().length;
            releaseDiscarded();
          },
          call.then(
              _ -> {
                inFlight--;
                readValues(scanned);
              }));
    }

    private void finish(RangeResult scanned) {
      sortAndTrim(limit, Long.MAX_VALUE);
      releaseDiscarded();
      hasMore = before != null;
      pass.windows.accept(kept);
      if (hasMore && kept.size() < limit) {
        windowKeys = kept.size();
        scansKeysFirst = prefersPointReads(windowKeys, scanned);
        readWindow(pass, range.pin(scanned), kept.getLast(), limit - kept.size());
      } else {
        pass.then.accept(scanned);
      }
    }
  }
}
