package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Nullable;

/**
 * A queue of watches that allocates nothing. A watch is in at most one, and can leave it at once.
 */
public final class CursorList {
  private @Nullable WatchCursor first;
  private @Nullable WatchCursor last;

  /** An empty queue. */
  public CursorList() {}

  /** The watch that has waited longest; null if there is none. */
  public @Nullable WatchCursor first() {
    return first;
  }

  /** Puts a watch at the end, wherever it was. */
  void addLast(WatchCursor watch) {
    remove(watch);
    watch.list = this;
    watch.before = last;
    if (last == null) {
      first = watch;
    } else {
      last.behind = watch;
    }
    last = watch;
  }

  /** Takes a watch out of its queue, if it is in one. */
  static void remove(WatchCursor watch) {
    CursorList list = watch.list;
    if (list == null) {
      return;
    }
    if (watch.before == null) {
      list.first = watch.behind;
    } else {
      watch.before.behind = watch.behind;
    }
    if (watch.behind == null) {
      list.last = watch.before;
    } else {
      watch.behind.before = watch.before;
    }
    watch.list = null;
    watch.before = null;
    watch.behind = null;
  }
}
