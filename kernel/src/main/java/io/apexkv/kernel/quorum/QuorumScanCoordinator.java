package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Coordinates scans of quorum keyspaces. Each page first collects its keys ({@link
 * ScanKeyCollector}), and then reads them ({@link ScanPageReader}). To bound memory, only a few
 * pages run concurrently.
 */
final class QuorumScanCoordinator {

  /** A keys-only page may need values for read repair: at most this multiple of the page size. */
  private static final int UNWANTED_VALUES_TIMES = 16;

  private static final String TOO_SLOW =
      "BUSY: the scan waited too long behind other requests; try again";

  /**
   * A page request. {@code keys} is set when it starts, and {@code reads} when the keys are known.
   */
  private static final class Page {
    final ScanPageListener listener;
    final int cookie;
    final int keyspace;
    final KeyRange range;
    final int options;
    final int limit;
    long beganNanos;
    @Nullable ScanKeyCollector keys;
    @Nullable ScanPageReader reads;

    Page(ScanPageListener listener, int cookie, int keyspace, ScanRange parsed) {
      this.listener = listener;
      this.cookie = cookie;
      this.keyspace = keyspace;
      range = KeyRange.of(parsed);
      options = parsed.options();
      limit = parsed.limit();
    }
  }

  private final Knobs knobs;
  private final Config config;
  private final KernelClock clock;
  private final PlacementView copyMap;
  private final RowWriter out;
  private final Coordinator coordinator;
  private final KeyListResponder lister;
  private final int pageBytes;
  private final List<Page> running = new ArrayList<>();
  private final ArrayDeque<Page> waiting = new ArrayDeque<>();

  /** Whether a server has listed keys since the pages were last looked at. */
  private boolean hasNewAnswers;

  QuorumScanCoordinator(
      Config config,
      KernelClock clock,
      PlacementView copyMap,
      RowWriter out,
      Coordinator coordinator,
      Function<KeyListResponder.AnswerSink, KeyListResponder> listers) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.copyMap = copyMap;
    this.out = out;
    this.coordinator = coordinator;
    lister = listers.apply(this::answered);
    pageBytes = Math.min(knobs.get(Knob.SCAN_PAGE_BYTES), config.limits().maxValueBytes());
  }

  /** Queues a page request. The listener gets the result. */
  void begin(int keyspace, ScanRange parsed, ScanPageListener listener, int cookie) {
    Page page = new Page(listener, cookie, keyspace, parsed);
    page.beganNanos = clock.nowNanos();
    waiting.addLast(page);
  }

  /** Takes LIST; false if it is malformed. */
  boolean acceptRequest(int peer, ByteBuffer body) {
    KeyListFrames.Request question = KeyListFrames.Request.decode(body);
    if (question != null) {
      lister.ask(peer, question);
    }
    return question != null;
  }

  /** Takes LIST_ANSWER; false if it is malformed. */
  boolean acceptAnswer(int peer, ByteBuffer body) {
    KeyListFrames.Answer answer = KeyListFrames.Answer.decode(body);
    if (answer != null) {
      answered(peer, answer);
    }
    return answer != null;
  }

  private void answered(int server, KeyListFrames.Answer answer) {
    hasNewAnswers = true;
    for (Page page : running) {
      if (page.keys != null && page.reads == null) {
        page.keys.answered(server, answer);
      }
    }
  }

  void tick() {
    lister.tick();
    for (int i = 0; i < running.size(); i++) {
      ScanKeyCollector keys = running.get(i).keys;
      if (keys != null) {
        keys.tick();
      }
    }
  }

  /** Whether {@link #flush} has something to do at once. */
  boolean hasMore() {
    for (int i = 0; i < running.size(); i++) {
      ScanPageReader reads = running.get(i).reads;
      if (reads != null && reads.hasProgress()) {
        return true;
      }
    }
    return hasNewAnswers
        || lister.hasMore()
        || (!waiting.isEmpty() && knobs.allows(Knob.QUORUM_CONCURRENT_SCANS, running.size()));
  }

  /** The coordinator's flush must follow. */
  void flush() {
    hasNewAnswers = false;
    while (!waiting.isEmpty()) {
      Page page = waiting.getFirst();
      if (clock.nowNanos() - page.beganNanos >= config.timing().patienceNanos() / 2) {
        fail(waiting.removeFirst(), TOO_SLOW);
      } else if (knobs.allows(Knob.QUORUM_CONCURRENT_SCANS, running.size())) {
        running.add(waiting.removeFirst());
      } else {
        break;
      }
    }
    for (int i = 0; i < running.size(); i++) {
      Page page = running.get(i);
      if (page.reads == null ? findKeys(page) : read(page, page.reads)) {
        running.remove(i--);
      }
    }
    lister.flush();
  }

  // Each of these returns whether the request has ended.

  private boolean findKeys(Page page) {
    PreferenceLists lists = copyMap.placed().get(page.keyspace);
    if (lists == null) {
      return fail(page, "REFUSED: the keyspace was dropped");
    }
    ScanKeyCollector keys = page.keys;
    if (keys == null || keys.lists() != lists) {
      int times = (page.options & ScanRange.VALUES) != 0 ? 1 : UNWANTED_VALUES_TIMES;
      keys =
          new ScanKeyCollector(
              config, clock, out, lists, page.range, page.limit, times * pageBytes);
      page.keys = keys;
    }
    if (keys.isComplete() || page.range.isEmpty()) {
      page.reads = new ScanPageReader(page.keyspace, keys.window(), page.options, pageBytes);
      return read(page, page.reads);
    }
    long unchangedNanos = clock.nowNanos() - Math.min(page.beganNanos, lists.reachableSinceNanos);
    if (isLate(page)
        || (!keys.canReachQuorum()
            && unchangedNanos
                >= Coordinator.TIMEOUTS_WITHOUT_QUORUM * config.timing().electionTimeoutNanos())) {
      return fail(page, keys.noQuorum());
    }
    keys.ask(lister);
    return false;
  }

  private boolean read(Page page, ScanPageReader reads) {
    if (isLate(page)) {
      reads.endEarly();
    }
    if (reads.isComplete()) {
      page.listener.paged(page.cookie, reads.page());
      return true;
    }
    String error = reads.error();
    if (error != null || isLate(page)) {
      return fail(page, error == null ? TOO_SLOW : error);
    }
    reads.resume(coordinator, config.memory().chunkBytes());
    return false;
  }

  private static boolean fail(Page page, String error) {
    page.listener.failed(page.cookie, error);
    return true;
  }

  private boolean isLate(Page page) {
    return out.isExpired(clock.nowNanos(), page.beganNanos, config.timing().patienceNanos());
  }

  void audit() {
    lister.audit();
  }
}
