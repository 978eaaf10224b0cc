package io.apexkv.kernel.route;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.replica.KeyLocks;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.state.LockTable;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that one pass over a group's {@link HeldRequests} skips, because they wait for
 * locked keys or a backup. Later requests of their lanes wait behind them. So does a PREPARE of one
 * of their keys, or a stream of transactions could starve a request that needs several keys.
 */
final class LockWaits {

  private final ArrayDeque<ForwardedRequest> skipped = new ArrayDeque<>();
  private final LongLongMap lanes = new LongLongMap(0);
  private final List<KeySpan> spans = new ArrayList<>();
  private final LockTable<Boolean> wanted = new LockTable<>();
  private final List<KeySet> waiters = new ArrayList<>();

  void beginPass() {
    lanes.clear();
    spans.clear();
    wanted.clear();
    waiters.clear();
  }

  void skip(ForwardedRequest held, long lane) {
    skipped.addLast(held);
    lanes.put(lane, 1);
  }

  boolean hasLane(long lane) {
    return lanes.containsKey(lane);
  }

  void want(KeySet keys) {
    waiters.add(keys);
    wanted.lock(keys.keys(), true);
    KeySpan span = keys.revoked() == 0 ? keys.span() : KeySpan.ALL; // any key may be in the lease
    if (span != null) {
      spans.add(span);
    }
  }

  /** Whether a skipped request waits for one of a PREPARE's keys. */
  boolean isWanted(KeySet keys) {
    for (KeySpan span : spans) {
      for (ByteBuffer key : keys.keys()) {
        if (span.contains(key, 0, key.capacity())) {
          return true;
        }
      }
    }
    return wanted.ownerOf(keys) != null;
  }

  /** Whether a skipped request may wait for the earlier slices of a slice with these keys. */
  boolean waitsBelow(KeySet slice, KeyLocks locks) {
    ByteBuffer start = slice.lowestKey();
    for (KeySet waiter : waiters) {
      if (locks.isLockedBelow(waiter, start)) {
        return true;
      }
    }
    return false;
  }

  /** Ends the pass, and returns the skipped requests to the front of their queue. */
  void returnTo(ArrayDeque<ForwardedRequest> queue) {
    while (!skipped.isEmpty()) {
      queue.addFirst(skipped.removeLast());
    }
  }
}
