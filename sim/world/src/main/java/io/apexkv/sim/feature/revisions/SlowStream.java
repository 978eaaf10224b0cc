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
import io.apexkv.sim.feature.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** One stream of a hub. It makes and cancels watches, asks for progress, and is often full. */
final class SlowStream implements HubStream.Listener {
  private static final int MOST_WATCHES = 4;
  private static final int FILLS_ONE_IN = 12;

  private final RevisionClient client;
  private final Scene scene;
  private final Prng prng;
  private final RevisionLedger ledger;
  private final HubStream stream;
  private final boolean isNarrow;
  private final List<Watching> watches = new ArrayList<>();

  /** The revision that its request for progress must reach; 0 if it has none. */
  private long owed;

  private boolean isFull;
  private boolean isCalm;
  private boolean hasEnded;

  /**
   * @param isNarrow whether some revisions are too large for the hub
   */
  SlowStream(RevisionClient client, RevisionLedger ledger, WatchHub hub, boolean isNarrow) {
    this.client = client;
    this.ledger = ledger;
    this.isNarrow = isNarrow;
    scene = client.scene;
    prng = client.prng;
    stream = hub.open(this);
  }

  void act() {
    if (prng.chance(1, 2)) {
      askProgress();
    } else if (watches.size() < MOST_WATCHES) {
      long start = prng.chance(1, 3) ? 0 : client.draws.revision(ledger);
      watches.add(
          new Watching(
              new HubWatch.Query(
                  client.draws.interval(), start, prng.chance(3, 4), prng.chance(1, 2))));
    } else {
      client.draws.oneOf(watches).cancel();
    }
  }

  private void askProgress() {
    if (owed == 0) {
      owed = ledger.revision();
      stream.requestProgress();
    }
  }

  /** A watch of a revision that never comes would hold progress back. */
  void catchUp() {
    isCalm = true;
    watches.stream()
        .filter(each -> each.query.start() > ledger.revision())
        .toList()
        .forEach(Watching::cancel);
    askProgress();
    drain();
  }

  boolean isOwedProgress() {
    return owed != 0 && !ledger.mayBeDropped();
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void close() {
    stream.close();
  }

  private void fill() {
    if (!isFull && !isCalm && prng.chance(1, FILLS_ONE_IN)) {
      isFull = true;
      scene
          .world()
          .after(1 + prng.below((20 * RevisionHabits.MILLI) << prng.below(7)), this::drain);
    }
  }

  private void drain() {
    isFull = false;
    stream.resume();
  }

  @Override
  public boolean isWritable() {
    if (isFull) {
      scene.world().mark(RevisionFeature.STREAM_FULL);
    }
    return !isFull;
  }

  @Override
  public void progressed(long revision) {
    RevisionCheck.PROGRESS.require(
        scene,
        revision >= owed,
        () -> "a stream asks for progress after revision " + owed + ", and is told " + revision);
    owed = 0;
    watches.stream().filter(each -> each.given != null).forEach(each -> each.progressed(revision));
  }

  @Override
  public void leaderLost() {}

  @Override
  public void ended(HistoryFailure failure) {
    ledger.expect(failure, ledger.mayBeDropped());
    hasEnded = true;
  }

  private final class Watching implements HubWatch.Listener {
    private final RevisionLedger.Asked asked = ledger.ask();
    private final HubWatch.Query query;
    private final HubWatch watch;

    /** Null before it is created, and after its end. Then it must hear nothing else. */
    private @Nullable WatchLedger given;

    Watching(HubWatch.Query query) {
      this.query = query;
      watch = stream.watch(query, this);
    }

    void cancel() {
      watch.cancel();
      forget();
    }

    private void forget() {
      watches.remove(this);
      given = null;
    }

    private WatchLedger given() {
      return Objects.requireNonNull(given, "only an open watch hears of changes");
    }

    @Override
    public void created(long revision) {
      ledger.answered(asked, revision);
      given =
          new WatchLedger(
              scene,
              ledger,
              query.keys(),
              query.start() == 0 ? revision + 1 : query.start(),
              query.withPrevious());
    }

    @Override
    public void changed(List<KeyChange> changes, long complete) {
      given().changed(changes);
      progressed(complete);
      fill();
    }

    @Override
    public void progressed(long revision) {
      RevisionCheck.PROGRESS.require(
          scene,
          revision >= given().complete(),
          () -> given + " has all up to " + given().complete() + ", but is told " + revision);
      given().progressed(revision);
    }

    @Override
    public void ended(HistoryFailure failure) {
      if (failure.reason() == Reason.COMPACTED) {
        given().compacted(failure.floor());
      } else {
        boolean hasLongBounds =
            query.keys().key().length + query.keys().end().length > Limits.MAX_KEY_BYTES;
        ledger.expect(
            failure, (isNarrow || hasLongBounds) && ErrorWord.TOO_LARGE.matches(failure.message()));
      }
      forget();
    }
  }
}
