package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Coordinates the pages of scans that this node is asked for. A page first finds its keys ({@link
 * PageKeys}), and then reads them ({@link PageReads}). Few pages are made at a time, which bounds
 * their memory; the others wait.
 */
final class QuorumScans {

  /** A page without values still reads them: so many times its bytes, at most. */
  private static final int UNWANTED_VALUES_TIMES = 16;

  private static final String TOO_EARLY =
      "UNSUPPORTED: a quorum keyspace has scans only from the cluster's level 1 on. Start all"
          + " servers with this version of ApexKV, and do not hold the level back";

  private static final String TOO_SLOW =
      "BUSY: the scan waited too long behind other requests; try again";

  /** A request for a page. It has its keys from its turn on, and its reads when these are whole. */
  private static final class Page {
    final PageListener listener;
    final int cookie;
    final int keyspace;
    final KeyRange range;
    final int options;
    final int limit;
    long beganNanos;
    @Nullable PageKeys keys;
    @Nullable PageReads reads;

    Page(PageListener listener, int cookie, int keyspace, ScanRange parsed) {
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
  private final CopyMap copyMap;
  private final RowWriter out;
  private final Coordinator coordinator;
  private final Lister lister;
  private final int pageBytes;
  private final List<Page> running = new ArrayList<>();
  private final ArrayDeque<Page> waiting = new ArrayDeque<>();

  /** Whether a server has listed keys since the pages were last looked at. */
  private boolean hasNews;

  QuorumScans(
      Config config,
      KernelClock clock,
      CopyMap copyMap,
      RowWriter out,
      Coordinator coordinator,
      Function<Lister.AnswerSink, Lister> listers) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.copyMap = copyMap;
    this.out = out;
    this.coordinator = coordinator;
    lister = listers.apply(this::answered);
    pageBytes = Math.min(knobs.get(Knob.SCAN_PAGE_BYTES), config.limits().maxValueBytes());
  }

  /** Returns null, and the listener will hear the result; or else the message of an error. */
  @Nullable
  String begin(int keyspace, ScanRange parsed, PageListener listener, int cookie) {
    if (copyMap.map().level() < KeyspaceFrames.SCAN_LEVEL) {
      return TOO_EARLY;
    }
    Page page = new Page(listener, cookie, keyspace, parsed);
    page.beganNanos = clock.nowNanos();
    waiting.addLast(page);
    return null;
  }

  /** Takes LIST; false if it is malformed. */
  boolean acceptQuestion(int peer, ByteBuffer body) {
    Listing.Question question = Listing.Question.decode(body);
    if (question != null) {
      lister.ask(peer, question);
    }
    return question != null;
  }

  /** Takes LIST_ANSWER; false if it is malformed. */
  boolean acceptAnswer(int peer, ByteBuffer body) {
    Listing.Answer answer = Listing.Answer.decode(body);
    if (answer != null) {
      answered(peer, answer);
    }
    return answer != null;
  }

  private void answered(int server, Listing.Answer answer) {
    hasNews = true;
    for (Page page : running) {
      if (page.keys != null && page.reads == null) {
        page.keys.answered(server, answer);
      }
    }
  }

  void tick() {
    lister.tick();
    for (int i = 0; i < running.size(); i++) {
      PageKeys keys = running.get(i).keys;
      if (keys != null) {
        keys.tick();
      }
    }
  }

  /** Whether {@link #flush} has something to do at once. */
  boolean hasMore() {
    for (int i = 0; i < running.size(); i++) {
      PageReads reads = running.get(i).reads;
      if (reads != null && reads.hasNews()) {
        return true;
      }
    }
    return hasNews
        || lister.hasMore()
        || (!waiting.isEmpty() && knobs.allows(Knob.QUORUM_CONCURRENT_SCANS, running.size()));
  }

  /** The coordinator's flush must follow. */
  void flush() {
    hasNews = false;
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
    PageKeys keys = page.keys;
    if (keys == null || keys.lists() != lists) {
      int times = (page.options & ScanRange.VALUES) != 0 ? 1 : UNWANTED_VALUES_TIMES;
      keys = new PageKeys(config, clock, out, lists, page.range, page.limit, times * pageBytes);
      page.keys = keys;
    }
    if (keys.isWhole() || page.range.isEmpty()) {
      page.reads = new PageReads(page.keyspace, keys.window(), page.options, pageBytes);
      return read(page, page.reads);
    }
    long unchangedNanos = clock.nowNanos() - Math.min(page.beganNanos, lists.reachableSinceNanos);
    if (isLate(page)
        || (!keys.hasHope()
            && unchangedNanos
                >= Coordinator.TIMEOUTS_WITHOUT_QUORUM * config.timing().electionTimeoutNanos())) {
      return fail(page, keys.noQuorum());
    }
    keys.ask(lister);
    return false;
  }

  private boolean read(Page page, PageReads reads) {
    if (isLate(page)) {
      reads.hurry();
    }
    if (reads.isWhole()) {
      page.listener.paged(page.cookie, reads.page());
      return true;
    }
    String error = reads.error();
    if (error != null || isLate(page)) {
      return fail(page, error == null ? TOO_SLOW : error);
    }
    reads.goOn(coordinator, config.memory().chunkBytes());
    return false;
  }

  private static boolean fail(Page page, String error) {
    page.listener.failed(page.cookie, error);
    return true;
  }

  private boolean isLate(Page page) {
    return clock.nowNanos() - page.beganNanos >= config.timing().patienceNanos();
  }
}
