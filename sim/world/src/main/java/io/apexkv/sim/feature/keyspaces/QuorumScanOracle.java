package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.world.WriteStamp;

/**
 * Checks scans of a quorum keyspace. A page must be sorted, and show for each key in its range a
 * result that a strict quorum read could return. It may omit a written key only if some server had
 * stored a newer tombstone when the page arrived.
 */
final class QuorumScanOracle extends QuorumOracle {

  QuorumScanOracle() {
    super("scanned-keys");
  }

  @Override
  void check(StampedHistory history) {
    history.pages().forEach(page -> checkShape(history, page));
    history.scanned().forEach(scanned -> checkKey(history, scanned));
  }

  private void checkShape(StampedHistory history, QuorumScanPage page) {
    String last = null;
    for (QuorumScanPage.Item item : page.items()) {
      String key = item.key();
      if (!page.covers(key)
          || (last != null
              && (page.isBackwards() ? last.compareTo(key) : key.compareTo(last)) <= 0)) {
        fail(history, key + " is out of its order or range in " + page);
      }
      last = key;
    }
    boolean makesProgress =
        page.isInRange(page.resumeKey()) && !page.resumeKey().equals(page.from());
    if (page.items().size() > page.limit() || !(page.resumeKey().isEmpty() || makesProgress)) {
      fail(history, page + " is too long, or its scan does not get on");
    }
  }

  private void checkKey(StampedHistory history, StampedCall scanned) {
    String key = scanned.wish.key();
    WriteStamp stamp = scanned.stamp;
    boolean isKeyOnly = QuorumScanPage.UNREAD.equals(scanned.found);
    String page =
        "a page of node "
            + scanned.node
            + " (step "
            + scanned.sentAt
            + ") "
            + (stamp.isEmpty() ? "leaves " + key + " out" : "has " + stamp + " for " + key);
    if (!stamp.isEmpty()
        && history.everStored(key).stream()
            .noneMatch(
                write ->
                    write.stamp().equals(stamp)
                        && (isKeyOnly || write.value().equals(scanned.found)))) {
      fail(history, page + ", but no server has stored that");
    }
    boolean readsAgree = 2 * history.settings().read() > history.settings().copies();
    for (StampedCall call : history.calls(key)) {
      boolean mustBeVisible = call.isStrict() && (!call.isRead() || readsAgree);
      if (mustBeVisible && call.endedBefore(scanned) && misses(history, stamp, call)) {
        fail(history, page + ", and so it misses " + call);
      }
      if (mustBeVisible
          && !isKeyOnly
          && call.isRead()
          && scanned.endedBefore(call)
          && !stamp.isEmpty()
          && history.misses(call.stamp, scanned)) {
        fail(history, page + ", but " + call + " goes back behind it");
      }
    }
  }

  private static boolean misses(StampedHistory history, WriteStamp found, StampedCall earlier) {
    return earlier.stamp.isAbsent()
        ? !found.isEmpty() && found.time() <= earlier.stamp.time()
        : history.misses(found, earlier);
  }
}
