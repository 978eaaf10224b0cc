package io.apexkv.server.migration;

import java.util.LinkedHashMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The sessions of one old group. They decide which commands of the log had an effect: a client that
 * heard no answer sent its command again, and both copies may be in the log.
 */
final class OldSessions {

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

  /** Comes before each entry. A session that still lives protects all that were used later. */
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
