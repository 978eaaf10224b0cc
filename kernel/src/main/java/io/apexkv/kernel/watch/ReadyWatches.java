package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Nullable;

/**
 * A node's watches that have something to do. Those that were up to date and those that catch up
 * take turns. So however many catch up, they take at most every second turn from the others.
 */
public final class ReadyWatches {
  /** They had sent everything, and a change has come. */
  final CursorList woken = new CursorList();

  /** All others. */
  final CursorList behind = new CursorList();

  private boolean isTurnOfWoken;

  /** No watch waits. */
  public ReadyWatches() {}

  /** Whether no watch waits. */
  public boolean isEmpty() {
    return woken.first() == null && behind.first() == null;
  }

  /** The watch whose turn it is; null if none waits. It stays until it has been read. */
  public @Nullable WatchCursor next() {
    isTurnOfWoken = woken.first() != null && (!isTurnOfWoken || behind.first() == null);
    return isTurnOfWoken ? woken.first() : behind.first();
  }
}
