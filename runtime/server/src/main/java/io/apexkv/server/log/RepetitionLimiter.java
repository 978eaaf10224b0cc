package io.apexkv.server.log;

import io.apexkv.kernel.base.Nullable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.event.KeyValuePair;

/**
 * Keeps a log short when something happens again and again: a peer that is away for a day, a client
 * that connects and fails without end.
 *
 * <ul>
 *   <li>A repeated line is left out for one minute, then for 4, 16 and 60 minutes. In between it is
 *       written once, and {@code leftOut} tells how many were left out.
 *   <li>Different lines of one kind about one subject are limited to {@link #LINES_A_MINUTE}, and
 *       are counted in the same way. So a group's memtable flushes do not hide its corruption.
 * </ul>
 *
 * <p>A line that reports a change is always written: for example "peer connected" after "no
 * connection with peer". Used by one thread.
 */
public final class RepetitionLimiter {

  public static final String LEFT_OUT = "leftOut";
  public static final int LINES_A_MINUTE = 60;

  private static final long SHORTEST_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(60);
  private static final int GROWTH = 4;
  private static final int MAX_SUBJECTS = 1_000;
  private static final int MAX_LINES = 16;

  /** Further kinds of lines about a subject share one rate limit. */
  private static final int MAX_KINDS = 64;

  /** What a subject is told by, if a line has it; else every kind of line is a subject. */
  private static final List<String> IDENTITIES = List.of("peer", "group", "server");

  /** Who was it; only the host, since every connection has another port. */
  private static final String REMOTE = "remote";

  private final Map<String, Subject> subjects = new Recent<>(MAX_SUBJECTS);

  /**
   * Returns how many lines were left out before this one, or -1 to leave this one out.
   *
   * @param kind the message before its arguments are filled in
   */
  public long admit(
      String logger, String kind, String message, List<KeyValuePair> pairs, long nowNanos) {
    return subjects
        .computeIfAbsent(logger + " " + subjectOf(kind, pairs), name -> new Subject())
        .hear(kind, contentOf(message, pairs), nowNanos);
  }

  private static String subjectOf(String kind, List<KeyValuePair> pairs) {
    for (KeyValuePair pair : pairs) {
      if (IDENTITIES.contains(pair.key)) {
        return pair.key + " " + pair.value;
      }
    }
    return kind;
  }

  private static String contentOf(String message, List<KeyValuePair> pairs) {
    StringBuilder content = new StringBuilder(message);
    for (KeyValuePair pair : pairs) {
      String value = String.valueOf(pair.value);
      int port = pair.key.equals(REMOTE) ? value.lastIndexOf(':') : -1;
      content.append('\n').append(port < 0 ? value : value.substring(0, port));
    }
    return content.toString();
  }

  /** A map that forgets the entries that were unused for longest. */
  private static final class Recent<V> extends LinkedHashMap<String, V> {
    private final int most;

    Recent(int most) {
      super(16, 0.75f, true);
      this.most = most;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
      return size() > most;
    }
  }

  /** What was said about one thing. */
  private static final class Subject {
    private final Map<String, Line> lines = new Recent<>(MAX_LINES);
    private final Map<String, RateLimit> limits = new HashMap<>();
    private @Nullable String lastKind;

    /** Answers how many lines were left out before this one, or -1 if this one is, too. */
    long hear(String kind, String content, long nowNanos) {
      if (!kind.equals(lastKind)) {
        lines.clear();
        lastKind = kind;
      }
      Line line = lines.get(content);
      if (line != null) {
        return line.hearAgain(nowNanos);
      }
      String key = limits.size() < MAX_KINDS || limits.containsKey(kind) ? kind : "";
      long leftOut = limits.computeIfAbsent(key, _ -> new RateLimit(nowNanos)).admit(nowNanos);
      if (leftOut >= 0) {
        lines.put(content, new Line(nowNanos));
      }
      return leftOut;
    }
  }

  /** Counts lines in windows of one minute. */
  private static final class RateLimit {
    private long minuteBeganNanos;
    private int inThisMinute;
    private long leftOut;

    RateLimit(long nowNanos) {
      minuteBeganNanos = nowNanos;
    }

    /** Returns the number of lines suppressed before this one, or -1 to suppress it. */
    long admit(long nowNanos) {
      if (nowNanos - minuteBeganNanos >= SHORTEST_NANOS) {
        minuteBeganNanos = nowNanos;
        inThisMinute = 0;
      }
      if (++inThisMinute > LINES_A_MINUTE) {
        leftOut++;
        return -1;
      }
      long before = leftOut;
      leftOut = 0;
      return before;
    }
  }

  /** A line that was written. */
  private static final class Line {
    private long writtenNanos;
    private long heardNanos;
    private long silenceNanos = SHORTEST_NANOS;
    private long leftOut;

    Line(long nowNanos) {
      writtenNanos = nowNanos;
      heardNanos = nowNanos;
    }

    long hearAgain(long nowNanos) {
      boolean hadStopped = nowNanos - heardNanos >= silenceNanos;
      heardNanos = nowNanos;
      if (nowNanos - writtenNanos < silenceNanos) {
        leftOut++;
        return -1;
      }
      writtenNanos = nowNanos;
      silenceNanos = hadStopped ? SHORTEST_NANOS : Math.min(GROWTH * silenceNanos, LONGEST_NANOS);
      long before = leftOut;
      leftOut = 0;
      return before;
    }
  }
}
