package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.WatchHub;
import io.apexkv.sim.feature.Scene;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link WatchHub} of the etcd endpoint with a few streams, until it is closed. */
final class HubReader extends RevisionClient {
  private static final long TICK_NANOS = 50 * MILLI;
  private static final int STREAMS = 3;

  private final List<SlowStream> streams = new ArrayList<>();
  private boolean isCalm;

  HubReader(Scene scene, List<RevisionLedger> ledgers, int number) {
    super(scene, ledgers, number, false);
  }

  @Override
  public void start() {
    inSomeKeyspace(this::open);
  }

  /** It goes on, but makes no new watch. */
  @Override
  public void stop() {
    isCalm = true;
  }

  /** No revision follows. Each stream takes all that comes, and asks for progress. */
  void catchUp() {
    streams.forEach(SlowStream::catchUp);
  }

  boolean isOwedProgress() {
    return streams.stream().anyMatch(SlowStream::isOwedProgress);
  }

  void close() {
    super.stop();
    streams.forEach(SlowStream::close);
  }

  private void open(RevisionLedger ledger) {
    boolean isNarrow = prng.chance(1, 4);
    WatchHub hub =
        new WatchHub(
            new HistoryCalls(core::submit, ledger.id()),
            new WatchHub.Settings(
                WAIT_MILLIS,
                1 + (int) prng.below(3),
                isNarrow ? habits.mostValueBytes() : Long.MAX_VALUE,
                3,
                20));
    streams.clear();
    for (int i = 0; i < STREAMS; i++) {
      streams.add(new SlowStream(this, ledger, hub, isNarrow));
    }
    tick(hub);
  }

  private void tick(WatchHub hub) {
    if (streams.getFirst().hasEnded()) {
      start();
      return;
    }
    hub.tick();
    if (!isCalm) {
      draws.oneOf(streams).act();
    }
    later(TICK_NANOS, () -> tick(hub));
  }
}
