package io.apexkv.kernel;

import io.apexkv.kernel.wire.Operation;

/**
 * The bounds of everything that could grow, all in bytes unless named otherwise.
 *
 * @param maxValueBytes longest value, 0 to 1 MiB; keys are 1 to 4,096 bytes
 * @param walSegmentBytes size of a log segment, a positive multiple of 4,096
 * @param logBudgetBytes log that no snapshot covers, and what is kept besides; beyond it, unless a
 *     snapshot advances, values are refused. A small disk lowers it
 * @param keptLogBytes log that is retained though snapshots cover it: at least this, and twice the
 *     data, but at most half of the log budget. The next snapshot comes no later
 * @param tailBytes log entries kept in memory on this node, for all its groups, at most {@link
 *     MemoryPools#tailBytes}; older ones are read back from the log
 * @param appendBytes entries of one append message (one larger entry travels alone)
 * @param appendWindowBytes entries under way to one peer of one group, unacknowledged
 * @param pendingBytes client requests admitted and not answered, on this node; beyond it BUSY
 * @param connectionBytes the same for one connection; beyond it the kernel stops reading from it
 * @param sessionWindow commands that a session may have unanswered: its kept answers
 * @param sessions open sessions of a group; beyond it a new one replaces an idle one, or is refused
 * @param sessionMillis log time after which an unused session expires
 */
public record Limits(
    int maxValueBytes,
    int walSegmentBytes,
    long logBudgetBytes,
    long keptLogBytes,
    long tailBytes,
    int appendBytes,
    int appendWindowBytes,
    int pendingBytes,
    int connectionBytes,
    int sessionWindow,
    int sessions,
    long sessionMillis) {

  /** Longest key, in bytes. */
  public static final int MAX_KEY_BYTES = Operation.MAX_KEY_BYTES;

  /** A server's bounds. */
  public static final Limits DEFAULT =
      new Limits(
          1 << 20,
          64 << 20,
          8L << 30,
          512L << 20,
          64L << 20,
          1 << 20,
          4 << 20,
          64 << 20,
          8 << 20,
          1024,
          10_000,
          600_000);

  /**
   * A server's bounds if it has so much memory. The log's tail and the pending requests get a 64th
   * of it each, 8 to 64 MiB, so that most is left for keys and values. One connection may have a
   * sixteenth of the pending requests: a few clients then wait, instead of being refused.
   */
  public static Limits forMemory(long memoryBytes) {
    int bytes = Math.clamp(memoryBytes / 64, 8 << 20, 64 << 20);
    return DEFAULT.but().tailBytes(bytes).pendingBytes(bytes).connectionBytes(bytes / 16).build();
  }

  public Limits {
    require(maxValueBytes >= 0 && maxValueBytes <= 1 << 20, "values are 0 to 1 MiB");
    if (walSegmentBytes <= 0 || walSegmentBytes % Memory.ALIGNMENT_BYTES != 0) {
      throw new IllegalArgumentException(
          "a segment is a positive multiple of 4,096 bytes, but got " + walSegmentBytes);
    }
    if (logBudgetBytes < 2L * walSegmentBytes) {
      throw new IllegalArgumentException(
          "the log budget covers two segments ("
              + 2L * walSegmentBytes
              + " bytes), but got "
              + logBudgetBytes);
    }
    require(keptLogBytes > 0 && tailBytes > 0, "log bounds");
    require(appendBytes > 0 && appendWindowBytes >= appendBytes, "log bounds");
    require(pendingBytes > 0 && connectionBytes > 0, "requests' bounds are positive");
    require(sessionWindow >= 1 && sessionWindow <= 1 << 16, "a window is 1 to 65,536 commands");
    require(sessions >= 1 && sessionMillis >= 1, "sessions' bounds are positive");
  }

  /**
   * How much log is kept though snapshots cover it, so that a replica which was away for a short
   * time gets what it lacks from the log: twice the data, at least {@link #keptLogBytes()}, at most
   * half of the budget.
   *
   * @param mostLogBytes a smaller budget, if the disk has no room for more
   */
  public long logToKeep(long dataBytes, long mostLogBytes) {
    long budgetBytes = Math.min(logBudgetBytes, mostLogBytes);
    return Math.min(Math.max(2 * dataBytes, keptLogBytes), budgetBytes / 2);
  }

  /** The log's budget, and a segment more for deletions: with fewer keys, snapshots are smaller. */
  public long fullLogBytes() {
    return logBudgetBytes + walSegmentBytes;
  }

  /**
   * What the log's files never exceed. They take the budget, three segments and the tail; and as
   * much again for writes during a slow snapshot, for elections and for changes of the cluster.
   */
  public long mostLogFileBytes() {
    return 2 * (Math.min(logBudgetBytes, Long.MAX_VALUE / 4) + 3L * walSegmentBytes + tailBytes);
  }

  /** A copy that differs in the bounds that you name: {@code DEFAULT.but().sessions(3).build()}. */
  public Builder but() {
    return new Builder(this);
  }

  /** Sets bounds by name. */
  public static final class Builder {
    private int maxValueBytes;
    private int walSegmentBytes;
    private long logBudgetBytes;
    private long keptLogBytes;
    private long tailBytes;
    private int appendBytes;
    private int appendWindowBytes;
    private int pendingBytes;
    private int connectionBytes;
    private int sessionWindow;
    private int sessions;
    private long sessionMillis;

    private Builder(Limits usual) {
      maxValueBytes = usual.maxValueBytes;
      walSegmentBytes = usual.walSegmentBytes;
      logBudgetBytes = usual.logBudgetBytes;
      keptLogBytes = usual.keptLogBytes;
      tailBytes = usual.tailBytes;
      appendBytes = usual.appendBytes;
      appendWindowBytes = usual.appendWindowBytes;
      pendingBytes = usual.pendingBytes;
      connectionBytes = usual.connectionBytes;
      sessionWindow = usual.sessionWindow;
      sessions = usual.sessions;
      sessionMillis = usual.sessionMillis;
    }

    public Builder maxValueBytes(int value) {
      maxValueBytes = value;
      return this;
    }

    public Builder walSegmentBytes(int value) {
      walSegmentBytes = value;
      return this;
    }

    public Builder logBudgetBytes(long value) {
      logBudgetBytes = value;
      return this;
    }

    public Builder keptLogBytes(long value) {
      keptLogBytes = value;
      return this;
    }

    public Builder tailBytes(long value) {
      tailBytes = value;
      return this;
    }

    public Builder appendBytes(int value) {
      appendBytes = value;
      return this;
    }

    public Builder appendWindowBytes(int value) {
      appendWindowBytes = value;
      return this;
    }

    public Builder pendingBytes(int value) {
      pendingBytes = value;
      return this;
    }

    public Builder connectionBytes(int value) {
      connectionBytes = value;
      return this;
    }

    public Builder sessionWindow(int value) {
      sessionWindow = value;
      return this;
    }

    public Builder sessions(int value) {
      sessions = value;
      return this;
    }

    public Builder sessionMillis(long value) {
      sessionMillis = value;
      return this;
    }

    /**
     * Checks all bounds.
     *
     * @throws IllegalArgumentException if one is out of range, or they contradict each other
     */
    public Limits build() {
      return new Limits(
          maxValueBytes,
          walSegmentBytes,
          logBudgetBytes,
          keptLogBytes,
          tailBytes,
          appendBytes,
          appendWindowBytes,
          pendingBytes,
          connectionBytes,
          sessionWindow,
          sessions,
          sessionMillis);
    }
  }

  private static void require(boolean holds, String expectation) {
    if (!holds) {
      throw new IllegalArgumentException(expectation);
    }
  }
}
