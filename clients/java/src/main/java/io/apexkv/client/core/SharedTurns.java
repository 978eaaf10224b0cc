package io.apexkv.client.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Lets only a few streams of a client have a long change at a time, in the order of asking. */
final class SharedTurns {
  private static final int MOST_HOLDERS = 8;

  private final List<WatchStream> holders = new ArrayList<>();
  private final ArrayDeque<WatchStream> line = new ArrayDeque<>();

  /** Whether a stream has a turn. If not, it is in line for one. */
  boolean ask(WatchStream stream) {
    if (!isHeldBy(stream) && !line.contains(stream)) {
      (holders.size() < MOST_HOLDERS ? holders : line).add(stream);
    }
    return isHeldBy(stream);
  }

  boolean isHeldBy(WatchStream stream) {
    return holders.contains(stream);
  }

  /** A stream gives up its turn, or its place in the line. */
  void release(WatchStream stream) {
    if (!holders.remove(stream)) {
      line.remove(stream);
    } else if (!line.isEmpty()) {
      WatchStream next = line.removeFirst();
      holders.add(next);
      next.getsSharedTurn();
    }
  }
}
