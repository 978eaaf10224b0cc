package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each change of some keys once, in their order. The cluster keeps nothing for it, so it goes
 * on after any restart, and a slow reader holds up nobody. Ask for one batch at a time.
 */
public final class ChangeFeed {

  private final HistoryCalls calls;
  private final KeyInterval keys;
  private final boolean withPrevious;

  /** Those of a revision whose end has not come yet. */
  private final ArrayDeque<KeyChange> held = new ArrayDeque<>();

  private long heldBytes;

  /** Has come before the change that replaces it. */
  private @Nullable KeyVersion previous;

  // The place of the next change.
  private long revision;
  private int position;

  private boolean hasBegun;

  ChangeFeed(HistoryCalls calls, KeyInterval keys, long revision, boolean withPrevious) {
    this.calls = calls;
    this.keys = keys;
    this.revision = revision;
    this.withPrevious = withPrevious;
  }

  /**
   * Asks for the next batch, which may be empty. After a failure, the next call tries the same
   * again.
   *
   * @param waitMillis how long the leader waits if it has no change: 0 to 1,000, and well below the
   *     client's time for one attempt
   */
  public void next(long waitMillis, HistoryCallback<ChangeBatch> then) {
    ClauseBuilder clause =
        new ClauseBuilder(RevisionClause.CHANGES)
            .keys(keys)
            .number(revision)
            .position(position)
            .amount(held.isEmpty() ? waitMillis : 0)
            .option(RevisionClause.BEGUN, hasBegun)
            .option(RevisionClause.DETAILS, withPrevious)
            .option(RevisionClause.HAS_PREVIOUS, previous != null);
    calls.send(clause, then.after(page -> then.succeeded(take(page))));
  }

  /** About how much it has collected of a revision whose end has not come yet. */
  long heldBytes() {
    return heldBytes;
  }

  private ChangeBatch take(HistoryReply page) {
    for (RevisionRow row : page.rows()) {
      if (row.kind() == RevisionRow.PREVIOUS) {
        previous = KeyVersion.of(row);
      } else {
        held.addLast(new KeyChange(KeyVersion.of(row), previous));
        previous = null;
      }
    }
    hasBegun = true;
    revision = page.number();
    position = page.position();
    List<KeyChange> whole = new ArrayList<>();
    while (!held.isEmpty() && held.getFirst().version().revision() < revision) {
      whole.add(held.removeFirst());
    }
    heldBytes =
        (whole.isEmpty() ? heldBytes : 0) + (held.isEmpty() ? 0 : page.payload().capacity());
    return new ChangeBatch(
        whole, Math.min(revision - 1, page.revision()), page.revision(), page.floor());
  }
}
