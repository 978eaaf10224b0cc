package io.apexkv.sim.feature.watches;

import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchInbox;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.transactions.TransactionGenerator;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A client that watches the keys of other clients, with the core of the real Java client. Now and
 * then it closes its watch, and goes on from its position after a pause. If the history is gone, it
 * begins another watch from now.
 */
final class WatchClient extends SimClient {
  private static final long MILLI = 1_000_000;
  private static final int BREAKS_ONE_IN = 60;
  private static final int STALLS_ONE_IN = 40;

  private final WatchedChanges oracle;
  private final Prng prng;
  private final CoreDriver core;
  private final boolean isWide;

  /** It takes few events at a time, has a small window, and sometimes stands still. */
  private boolean isSlow;

  private boolean takesBreaks = true;
  private boolean isOnBreak;
  private long events;
  private WatchRequest request = WatchRequest.prefix("");
  private WatchedChanges.@Nullable Reading reading;
  private @Nullable WatchInbox inbox;

  /** Where the next watch goes on; null if it is from now. */
  private @Nullable WatchPosition position;

  /** Whether the oracle knows where the reading began. */
  private boolean hasBegun;

  /**
   * @param number among the watching clients, from 0; the first is slow, the last watches one key
   * @param endpoint its place in the network, which it may share with others
   */
  WatchClient(
      World world, WatchedChanges oracle, SessionsInUse sessions, int number, int endpoint) {
    super(world);
    this.oracle = oracle;
    prng = new Prng(world.luck().draw(Purpose.WATCHES, number, 0, 0));
    core = new CoreDriver(world, sessions, endpoint).mayUseOnePort();
    core.onLaggingNode(() -> world.mark(WatchFeature.WATCH_LEFT_LAGGING_NODE));
    isSlow = number == 0;
    isWide = number < WatchFeature.CLIENTS - 1;
  }

  @Override
  public void start() {
    // Until the first watch, the replicas record no changes.
    later(
        prng.below(200 * MILLI) + (world.plan().workload().isDense() ? 400 * MILLI : 0),
        this::open);
  }

  /** It goes on until it is closed, and from now on reads as fast as it can. */
  @Override
  public void stop() {
    isSlow = false;
    takesBreaks = false;
  }

  @Override
  public boolean isUnderWay() {
    return inbox != null && inbox.hasBegun() && !isOnBreak;
  }

  void close() {
    super.stop();
    core.close();
  }

  /** How many it has taken. */
  long events() {
    return events;
  }

  /** What it lacks of the changes up to these versions, by group; null if nothing. */
  @Nullable
  String lack(long[] versions) {
    return reading == null || !hasBegun ? "a watch has not begun" : reading.lack(versions);
  }

  private void open() {
    if (position == null) {
      choose();
    }
    WatchInbox opened =
        new WatchInbox(position == null ? request : request.after(position), this::noticeBegin);
    inbox = opened;
    isOnBreak = false;
    core.withWatches((watches, nowNanos) -> watches.open(nowNanos, opened));
    later(pauseNanos(), () -> read(opened));
  }

  private void choose() {
    int family = (int) prng.below(TransactionGenerator.FAMILIES);
    String[] prefixes = {"", "", "t", "t{" + family + "}", "t{" + family};
    String key =
        isWide
            ? prefixes[(int) prng.below(isSlow ? 3 : prefixes.length)]
            : TransactionGenerator.family(family).get((int) prng.below(3));
    boolean wantsPrevious = prng.chance(2, 3);
    request = isWide ? WatchRequest.prefix(key) : WatchRequest.key(key);
    request = wantsPrevious ? request.withPrevious() : request;
    request = request.withWindow(isSlow ? 1024 << prng.below(3) : 2048 << prng.below(6));
    reading = oracle.read(key, isWide, wantsPrevious);
    hasBegun = false;
  }

  /** The moment at which a blocking call would return. */
  private void noticeBegin() {
    if (!hasBegun && reading != null && inbox != null && inbox.hasBegun()) {
      hasBegun = true;
      SortedMap<Long, Long> starts = new TreeMap<>();
      inbox.position().places().forEach((group, place) -> starts.put(group, place.version()));
      reading.began(starts);
    }
  }

  private void read(WatchInbox from) {
    int most = isSlow ? 1 + (int) prng.below(16) : Integer.MAX_VALUE;
    boolean breaks = takesBreaks && from.hasBegun() && prng.chance(1, BREAKS_ONE_IN);
    for (int i = 0; i < (breaks ? 1 : most) && from.hasBegun() && reading != null; i++) {
      WatchEvent event = from.poll();
      if (event == null) {
        break;
      }
      events++;
      reading.saw(event);
    }
    if (from.isTimeForCredit()) {
      core.withWatches((watches, nowNanos) -> watches.taken(nowNanos, from));
    }
    WatchInbox.End end = from.end();
    if (end != null) {
      if (end.isHistoryGone()) {
        world.mark(WatchFeature.WATCH_HISTORY_GONE);
        position = null;
      }
      open();
    } else if (breaks) {
      takeBreak(from);
    } else {
      later(pauseNanos(), () -> read(from));
    }
  }

  private void takeBreak(WatchInbox from) {
    position = WatchPosition.parse(from.position().toString());
    WatchEvent next = from.poll();
    WatchPosition.Place place = next == null ? null : position.places().get(next.group());
    if (next != null
        && place != null
        && place.seen() > 0
        && next.version() == place.version() + 1) {
      world.mark(WatchFeature.WATCH_RESUMED_IN_ENTRY);
    }
    isOnBreak = true;
    core.withWatches((watches, nowNanos) -> watches.cancel(nowNanos, from));
    later(prng.below(100 * MILLI), this::open);
  }

  private long pauseNanos() {
    boolean stalls = isSlow && prng.chance(1, STALLS_ONE_IN);
    return 1 + prng.below(stalls ? 3000 * MILLI : 20 * MILLI);
  }
}
