package io.apexkv.etcd.service;

import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the next page of a list while its client takes the last one. The keys of a revision never
 * change, so the page is the one that a later read would find.
 *
 * @param <K> names a page
 */
final class PagesAhead<K> {

  private static final int MOST_PAGES = 4;

  /** Together they take at most a quarter of what one call may. */
  private static final int PARTS_OF_CALL = 4 * MOST_PAGES;

  /** How long a page that is read waits for its client. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ServedKeyspace served;
  private final Map<K, Page> pages = new HashMap<>();

  PagesAhead(ServedKeyspace served) {
    this.served = served;
  }

  /**
   * Begins to read a page with a caller's rights, if there is room.
   *
   * @param lastBytes of the page before it
   */
  void begin(K name, RangeQuery query, EtcdCaller caller, long lastBytes) {
    long mostBytes = served.memory.mostOfCall() / PARTS_OF_CALL;
    if (pages.size() < MOST_PAGES
        && lastBytes < mostBytes
        && served.memory.isHalfFree()
        && !pages.containsKey(name)) {
      Page page = new Page(name, caller);
      pages.put(name, page);
      page.read(query.mostBytes(mostBytes));
    }
  }

  boolean has(K name) {
    return pages.containsKey(name);
  }

  /** Hands a page and its memory to a call, as soon as it is read. */
  void give(K name, EtcdCall<?> call, Consumer<RangeResult> taker, Runnable ifLost) {
    Page page = pages.get(name);
    if (page == null || page.onEnd != null) {
      ifLost.run();
      return;
    }
    Runnable handOver =
        () -> {
          RangeResult found = page.found;
          long bytes = page.reading.heldBytes();
          page.drop();
          if (found == null) {
            ifLost.run();
          } else if (!call.hasEnded()) {
            call.hold(bytes);
            taker.accept(found);
          }
        };
    if (page.reading.hasEnded()) {
      handOver.run();
    } else {
      page.onEnd = () -> call.enter(handOver);
    }
  }

  /** The read is a call of its own, whose answer comes here. */
  private final class Page implements EtcdReplies<RangeResult> {

    private final K name;
    private final EtcdCall<RangeResult> reading;
    private @Nullable RangeResult found;

    /** Of the call that waits for it. */
    private @Nullable Runnable onEnd;

    Page(K name, EtcdCaller caller) {
      this.name = name;
      reading = new EtcdCall<>(served, caller, this);
    }

    void read(RangeQuery query) {
      reading.enter(() -> reading.keyspace().range(query, reading.then(reading::answer)));
    }

    @Override
    public void send(RangeResult read) {
      found = read;
    }

    @Override
    public void end(Status status) {
      if (onEnd != null) {
        onEnd.run();
      } else {
        served.after(status.isOk() ? PATIENCE : Duration.ZERO, this::drop);
      }
    }

    void drop() {
      pages.remove(name, this);
      found = null;
      reading.close();
    }

    @Override
    public void askForRequest() {}

    @Override
    public boolean isReady() {
      return true;
    }
  }
}
