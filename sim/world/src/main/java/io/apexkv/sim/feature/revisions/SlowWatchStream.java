package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.HubWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.WatchHub;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.feature.RunContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A watch stream that creates and cancels watches, requests progress, and exerts backpressure. */
final class SlowWatchStream implements HubStream.Listener {
  private static final int MAX_WATCHES = 4;
  private static final int FILLS_ONE_IN = 12;

  private final MvccSimClient client;
  private final RunContext context;
  private final Prng prng;
  private final MvccChecker checker;
  private final HubStream stream;
  private final boolean hasSizeLimit;
  private final List<ActiveWatch> watches = new ArrayList<>();

  /** The revision that the pending progress request must reach; 0 if there is none. */
  private long awaitedRevision;

  /** The pages of large revisions so far, in both passes. */
  long parts;

  private boolean isFull;
  private boolean isDraining;
  private boolean hasEnded;

  /**
   * @param hasSizeLimit whether some revisions are too large for the hub
   */
  SlowWatchStream(MvccSimClient client, MvccChecker checker, WatchHub hub, boolean hasSizeLimit) {
    this.client = client;
    this.checker = checker;
    this.hasSizeLimit = hasSizeLimit;
    context = client.context;
    prng = client.prng;
    stream = hub.open(this);
  }

  void act() {
    if (prng.chance(1, 2)) {
      askProgress();
    } else if (watches.size() < MAX_WATCHES) {
      long start = prng.chance(1, 3) ? 0 : client.generator.revision(checker);
      watches.add(
          new ActiveWatch(
              new HubWatch.Query(
                  client.generator.interval(), start, prng.chance(3, 4), prng.chance(1, 2))));
    } else {
      client.generator.oneOf(watches).cancel();
    }
  }

  private void askProgress() {
    if (awaitedRevision == 0) {
      awaitedRevision = checker.revision();
      stream.requestProgress();
    }
  }

  /** Cancels watches on future revisions, which would block progress, and drains the stream. */
  void catchUp() {
    isDraining = true;
    watches.stream()
        .filter(each -> each.query.start() > checker.revision())
        .toList()
        .forEach(ActiveWatch::cancel);
    askProgress();
    drain();
  }

  boolean awaitsProgress() {
    return awaitedRevision != 0 && !checker.mayBeDropped();
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void close() {
    stream.close();
  }

  private void fill() {
    if (!isFull && !isDraining && prng.chance(1, FILLS_ONE_IN)) {
      isFull = true;
      context
          .world()
          .after(1 + prng.below((20 * MvccWorkloadProfile.MILLI) << prng.below(7)), this::drain);
    }
  }

  private void drain() {
    isFull = false;
    stream.resume();
  }

  @Override
  public boolean isWritable() {
    if (isFull) {
      context.world().mark(MvccFeature.STREAM_FULL);
    }
    return !isFull;
  }

  @Override
  public void progressed(long revision) {
    MvccCheck.PROGRESS.require(
        context,
        revision >= awaitedRevision,
        () ->
            "a stream asks for progress after revision "
                + awaitedRevision
                + ", and is told "
                + revision);
    awaitedRevision = 0;
    watches.stream()
        .filter(each -> each.watchChecker != null)
        .forEach(each -> each.progressed(revision));
  }

  @Override
  public void leaderLost() {}

  @Override
  public void ended(HistoryFailure failure) {
    checker.expect(failure, checker.mayBeDropped());
    hasEnded = true;
  }

  private final class ActiveWatch implements HubWatch.Listener {
    private final MvccChecker.Baseline baseline = checker.beginRequest();
    private final HubWatch.Query query;
    private final HubWatch watch;

    /** Null before the watch is created and after it ends, when it must receive no events. */
    private @Nullable WatchChecker watchChecker;

    ActiveWatch(HubWatch.Query query) {
      this.query = query;
      watch = stream.watch(query, this);
    }

    void cancel() {
      watch.cancel();
      forget();
    }

    private void forget() {
      watches.remove(this);
      watchChecker = null;
    }

    private WatchChecker watchChecker() {
      return Objects.requireNonNull(watchChecker, "only an open watch hears of changes");
    }

    @Override
    public void created(long revision) {
      checker.answered(baseline, revision);
      watchChecker =
          new WatchChecker(
              context,
              checker,
              query.keys(),
              query.start() == 0 ? revision + 1 : query.start(),
              query.withPrevious());
    }

    @Override
    public void changed(List<KeyChange> changes, long complete) {
      watchChecker().changed(changes);
      progressed(complete);
      fill();
    }

    /** Watches without previous versions end as TOO_LARGE instead. */
    @Override
    public HubWatch.@Nullable LargeRevision changedInParts(long revision) {
      if (!query.withPrevious()) {
        return null;
      }
      List<KeyChange> changes = new ArrayList<>();
      return new HubWatch.LargeRevision() {
        @Override
        public void measure(List<KeyChange> part) {
          parts++;
        }

        @Override
        public void send(List<KeyChange> part) {
          parts++;
          changes.addAll(part);
          fill();
        }

        @Override
        public void finish() {
          changed(changes, revision);
        }
      };
    }

    @Override
    public void progressed(long revision) {
      MvccCheck.PROGRESS.require(
          context,
          revision >= watchChecker().complete(),
          () ->
              watchChecker
                  + " has all up to "
                  + watchChecker().complete()
                  + ", but is told "
                  + revision);
      watchChecker().progressed(revision);
    }

    @Override
    public void ended(HistoryFailure failure) {
      if (failure.reason() == Reason.COMPACTED) {
        watchChecker().compacted(failure.floor());
      } else {
        boolean hasLongBounds =
            query.keys().key().length + query.keys().end().length > Limits.MAX_KEY_BYTES;
        checker.expect(
            failure,
            (hasSizeLimit || hasLongBounds) && ErrorWord.TOO_LARGE.matches(failure.message()));
      }
      forget();
    }
  }
}
