package io.apexkv.etcd.service;

import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.etcd.service.RangeService.PageKey;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Prefetches the next page of a paginated Range while the client consumes the previous page. A
 * revision is immutable, so the prefetched page equals a later read.
 */
final class PagePrefetcher {

  private static final int MAX_PAGES = 4;

  /** All prefetched pages together use at most a quarter of the per-call memory limit. */
  private static final int PAGE_BUDGET_DIVISOR = 4 * MAX_PAGES;

  /** How long an unclaimed page is kept. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ServiceContext served;
  private final Map<PageKey, Page> pages = new HashMap<>();

  PagePrefetcher(ServiceContext served) {
    this.served = served;
  }

  /**
   * Starts reading a page with the caller's permissions, if the limits allow.
   *
   * @param lastBytes the size of the previous page
   */
  void prefetch(PageKey name, RangeQuery query, EtcdCaller caller, long lastBytes) {
    long maxBytes = served.memory.maxBytesPerCall() / PAGE_BUDGET_DIVISOR;
    if (pages.size() < MAX_PAGES
        && lastBytes < maxBytes
        && served.memory.isPlentiful()
        && !pages.containsKey(name)) {
      Page page = new Page(name, caller);
      pages.put(name, page);
      page.read(query.mostBytes(maxBytes));
    }
  }

  boolean has(PageKey name) {
    return pages.containsKey(name);
  }

  /** Transfers a page and its memory reservation to a call, as soon as the page is read. */
  void claim(PageKey name, EtcdCall<?> call, Consumer<RangeResult> consumer, Runnable onMiss) {
    Page page = pages.get(name);
    if (page == null || page.onEnd != null) {
      onMiss.run();
      return;
    }
    Runnable deliver =
        () -> {
          RangeResult found = page.found;
          long bytes = page.reading.memory.reservedBytes();
          page.drop();
          if (found == null) {
            onMiss.run();
          } else if (!call.hasEnded()) {
            call.memory.reserve(bytes);
            consumer.accept(found);
          }
        };
    if (page.reading.hasEnded()) {
      deliver.run();
    } else {
      page.onEnd = () -> call.enter(deliver);
    }
  }

  /** A prefetched page. It is read by an internal call, whose response it receives. */
  private final class Page implements OutboundStream<RangeResult> {

    private final PageKey name;
    private final EtcdCall<RangeResult> reading;
    private @Nullable RangeResult found;

    /** The callback of the call that waits for this page. */
    private @Nullable Runnable onEnd;

    Page(PageKey name, EtcdCaller caller) {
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
        served.scheduler.schedule(status.isOk() ? TIMEOUT : Duration.ZERO, this::drop);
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
