package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Applies a CHECK: hashes a page of keys, so that replicas can be compared. */
final class CheckEntries implements EntryHandler {

  private final Engine engine;
  private final Knobs knobs;
  private Consumer<PageDigest> listener = _ -> {};
  private LongPredicate isOvertaken = _ -> false;
  private LongPredicate isReplayed = _ -> false;

  /** Null if the page is skipped. */
  private @Nullable PageHasher hasher;

  CheckEntries(Engine engine, Knobs knobs) {
    this.engine = engine;
    this.knobs = knobs;
  }

  void onCheck(Consumer<PageDigest> pages, LongPredicate overtaken, LongPredicate replayed) {
    listener = pages;
    isOvertaken = overtaken;
    isReplayed = replayed;
  }

  /**
   * A page with a corrupt SSTable is not compared, since it is repaired anyway. A lagging replica
   * skips pages on disk, because a slow disk would never catch up with the scrub. So does a replay,
   * which would read all data before the group serves.
   */
  @Override
  public boolean prepare(CurrentEntry entry) {
    if (hasher == null) {
      boolean isStale =
          isReplayed.test(entry.index)
              || (isOvertaken.test(entry.index)
                  && !PageHasher.isDemanded(entry.buffer, entry.offset));
      if (isStale && engine.mayWait()) {
        return true;
      }
      hasher = new PageHasher(engine, entry.index, entry.buffer, entry.offset, knobs);
    }
    State end = hasher.hash();
    entry.ticket = end == State.WAIT ? hasher.ticket() : Engine.READY;
    hasher = end == State.FAILED ? null : hasher;
    return end != State.WAIT;
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    if (hasher != null) {
      PageDigest page = hasher.page();
      hasher = null;
      entry.workBytes += page.workBytes();
      listener.accept(page);
    }
    return Outcome.NONE;
  }

  @Override
  public void abandon() {
    hasher = null;
  }
}
