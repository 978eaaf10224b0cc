package io.apexkv.server.migration;

import java.util.LinkedHashMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The client sessions of one disk format 1 group. They deduplicate commands during replay, because
 * a retried command may be in the log twice.
 */
final class V1Sessions {

  private static final class OpenSession {
    private final int window;
    private final long timeToLiveMillis;

    /** The numbers from {@link #lowest} on that were applied. */
    private final NavigableSet<Long> applied = new TreeSet<>();

    private long lowest = 1;
    private long usedMillis;

    OpenSession(int window, long timeToLiveMillis, long usedMillis) {
      this.window = window;
      this.timeToLiveMillis = timeToLiveMillis;
      this.usedMillis = usedMillis;
    }

    boolean hasExpired(long logTimeMillis) {
      return logTimeMillis - usedMillis > timeToLiveMillis;
    }
  }

  /** By id; the least recently used one is first. */
  private final SequencedMap<Long, OpenSession> sessions = new LinkedHashMap<>();

  /** Expires sessions before each entry, in LRU order, stopping at the first live session. */
  void expire(long logTimeMillis) {
    while (!sessions.isEmpty() && sessions.firstEntry().getValue().hasExpired(logTimeMillis)) {
      sessions.pollFirstEntry();
    }
  }

  void open(long id, int window, int atMost, long timeToLiveMillis, long logTimeMillis) {
    sessions.putLast(id, new OpenSession(window, timeToLiveMillis, logTimeMillis));
    while (sessions.size() > Math.max(0, atMost)) {
      sessions.pollFirstEntry();
    }
  }

  void close(long id) {
    sessions.remove(id);
  }

  /** Whether a command has an effect. Also one without an effect renews its session. */
  boolean admit(long id, long number, long lowestUnanswered, long logTimeMillis) {
    OpenSession session = sessions.get(id);
    if (session == null) {
      return false;
    }
    sessions.putLast(id, session);
    session.usedMillis = logTimeMillis;
    session.lowest = Math.max(session.lowest, lowestUnanswered);
    session.applied.headSet(session.lowest).clear();
    return number >= session.lowest
        && number - session.lowest < session.window
        && session.applied.add(number);
  }
}
