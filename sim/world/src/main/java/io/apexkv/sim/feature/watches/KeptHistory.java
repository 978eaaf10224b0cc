package io.apexkv.sim.feature.watches;

import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * A process says that a history is gone only if it may be. That needs a change above the watch's
 * version which the process need not have, for one of these reasons:
 *
 * <ul>
 *   <li>A snapshot has replaced it.
 *   <li>It was applied before the process took its first watch of the group.
 *   <li>So many bytes were changed since that the least history can be full.
 * </ul>
 */
final class KeptHistory {
  /** More than a change takes besides its key and values, with the links of a few topics. */
  private static final int CHANGE_BYTES = 256;

  private static final long NOT_WATCHED = Long.MAX_VALUE;

  private final int node;
  private final long promisedBytes;

  // By group.
  private final long[] loaded;
  private final long[] watchedSince;

  /** Of each change: its version, and the bytes of all changes before it. */
  private final LongQueue[] changes;

  private final TreeMap<String, Integer> longestValues;
  private long changedBytes;

  /** The last change, until {@link #checkLastChange} has seen it. */
  private @Nullable AppliedChange unchecked;

  /**
   * @param promisedBytes of changes that the process has memory for in any case
   * @param longestValues by key, shared by all processes: no previous value is longer
   */
  KeptHistory(int node, int groups, long promisedBytes, TreeMap<String, Integer> longestValues) {
    this.node = node;
    this.promisedBytes = promisedBytes;
    this.longestValues = longestValues;
    loaded = new long[groups + 1];
    watchedSince = new long[groups + 1];
    changes = new LongQueue[groups + 1];
    Arrays.fill(watchedSince, NOT_WATCHED);
    Arrays.setAll(changes, group -> new LongQueue());
  }

  void applied(AppliedChange change) {
    unchecked = change;
    String value = change.value();
    int length = value == null ? 0 : value.length();
    changes[change.group()].addLast(change.version());
    changes[change.group()].addLast(changedBytes);
    changedBytes +=
        CHANGE_BYTES
            + change.key().length()
            + length
            + longestValues.merge(change.key(), length, Math::max);
  }

  /** Finds a silent gap at once, even if no watch resumes just before it. */
  void checkLastChange(Subject subject) {
    AppliedChange change = unchecked;
    unchecked = null;
    if (change != null && !subject.replica(change.group()).accountsForChange(change.version())) {
      throw new Violation(
          WatchedChanges.NAME,
          "node "
              + node
              + " neither keeps nor reports as gone the change of "
              + change.key()
              + " with version "
              + change.version());
    }
  }

  void loaded(int group, long index) {
    loaded[group] = index;
  }

  /** The process has made or dropped its replica. */
  void beginsAnew(int group) {
    watchedSince[group] = NOT_WATCHED;
    unchecked = null;
  }

  /** The process serves a watch, and has applied the log so far. */
  void watched(int group, long applied) {
    watchedSince[group] = Math.min(watchedSince[group], applied);
  }

  /** The process tells a watch that has all up to a version that the history is gone. */
  void gone(int group, long complete) {
    LongQueue all = changes[group];
    int first = 0;
    while (first < all.size() && all.get(first) <= complete) {
      first += 2;
    }
    boolean mayBeGone =
        complete < loaded[group]
            || (first < all.size()
                && (all.get(first) <= watchedSince[group]
                    || changedBytes - all.get(first + 1) > promisedBytes));
    if (!mayBeGone) {
      throw new Violation(
          WatchedChanges.NAME,
          "node "
              + node
              + " says that the history of group "
              + group
              + " after version "
              + complete
              + " is gone, but it must have it");
    }
  }
}
