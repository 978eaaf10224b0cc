package io.apexkv.kernel.session;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.Records;

/** Sessions in the order of their last use: a doubly linked list through their rows. */
final class UseOrder {

  private final Records records;
  private final SessionRow neighbour = new SessionRow();
  private long oldest = Records.NONE;
  private long newest = Records.NONE;
  private long oldestLivesUntilMillis = Long.MAX_VALUE;

  UseOrder(Records records) {
    this.records = records;
  }

  /** The address of the session that is unused for longest, or {@link Records#NONE}. */
  long oldest() {
    return oldest;
  }

  /** See {@link SessionRow#livesUntilMillis}; {@link Long#MAX_VALUE} if there is no session. */
  long oldestLivesUntilMillis() {
    return oldestLivesUntilMillis;
  }

  /** Adds a session that was used just now. */
  void add(SessionRow row) {
    row.setOlder(newest);
    row.setNewer(Records.NONE);
    if (newest == Records.NONE) {
      oldest = row.address();
      oldestLivesUntilMillis = row.livesUntilMillis();
    } else {
      neighbour.pointAt(records, newest);
      neighbour.setNewer(row.address());
    }
    newest = row.address();
  }

  void remove(SessionRow row) {
    long older = row.older();
    long newer = row.newer();
    Check.that((older == Records.NONE) == (oldest == row.address()), "only the oldest is first");
    Check.that((newer == Records.NONE) == (newest == row.address()), "only the newest is last");
    if (newer == Records.NONE) {
      newest = older;
    } else {
      neighbour.pointAt(records, newer);
      neighbour.setOlder(older);
    }
    if (older == Records.NONE) {
      oldest = newer;
      oldestLivesUntilMillis =
          newer == Records.NONE ? Long.MAX_VALUE : neighbour.livesUntilMillis();
    } else {
      neighbour.pointAt(records, older);
      neighbour.setNewer(newer);
    }
  }

  /** Tells the neighbours of a session that it lies elsewhere now. */
  void moved(SessionRow row) {
    if (row.older() == Records.NONE) {
      oldest = row.address();
    } else {
      neighbour.pointAt(records, row.older());
      neighbour.setNewer(row.address());
    }
    if (row.newer() == Records.NONE) {
      newest = row.address();
    } else {
      neighbour.pointAt(records, row.newer());
      neighbour.setOlder(row.address());
    }
  }
}
