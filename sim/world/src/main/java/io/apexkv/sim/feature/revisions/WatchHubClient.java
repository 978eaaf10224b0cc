package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.WatchHub;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link WatchHub} of the etcd endpoint with a few streams, until it is closed. */
final class WatchHubClient extends MvccSimClient {
  private static final long TICK_NANOS = 50 * MILLI;
  private static final int STREAMS = 3;

  private final List<SlowWatchStream> streams = new ArrayList<>();
  private boolean isDraining;

  WatchHubClient(RunContext context, List<MvccChecker> checkers, int number) {
    super(context, checkers, number, false);
  }

  @Override
  public void start() {
    inSomeKeyspace(this::open);
  }

  /** Stops creating watches. The existing watches keep running. */
  @Override
  public void stop() {
    isDraining = true;
  }

  /** Called after the last write. Each stream drains its events, and requests progress. */
  void catchUp() {
    streams.forEach(SlowWatchStream::catchUp);
  }

  boolean awaitsProgress() {
    return streams.stream().anyMatch(SlowWatchStream::awaitsProgress);
  }

  /** The pages of large revisions that the present streams have received. */
  long parts() {
    return streams.stream().mapToLong(stream -> stream.parts).sum();
  }

  void close() {
    super.stop();
    streams.forEach(SlowWatchStream::close);
  }

  private void open(MvccChecker checker) {
    boolean hasSizeLimit = prng.chance(1, 4);
    WatchHub hub =
        new WatchHub(
            new HistoryCalls((request, then) -> core.submit(route(request), then), checker.id()),
            new WatchHub.Settings(
                WAIT_MILLIS,
                1 + (int) prng.below(3),
                hasSizeLimit ? profile.maxValueBytes() : Long.MAX_VALUE,
                3,
                20));
    streams.clear();
    for (int i = 0; i < STREAMS; i++) {
      streams.add(new SlowWatchStream(this, checker, hub, hasSizeLimit));
    }
    tick(hub);
  }

  private void tick(WatchHub hub) {
    if (streams.getFirst().hasEnded()) {
      start();
      return;
    }
    hub.tick();
    if (!isDraining) {
      generator.oneOf(streams).act();
    }
    later(TICK_NANOS, () -> tick(hub));
  }
}
