package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.sim.plan.Plan;
import java.util.Set;

/**
 * No group has more sessions than its limit. A client that used its session recently still has it,
 * whatever the servers' clocks do and however many other sessions are opened.
 *
 * <p>The second part is judged by what clients see: when an answered command was first sent, and
 * when another command learns that its session is gone.
 */
public final class SessionsInUse extends Oracle {

  /** Its name. */
  public static final String NAME = "sessions-in-use";

  private static final long MILLI = 1_000_000L;

  /**
   * A session is safe for this part of its time to live after each use: a tenth of it by log time,
   * which is at most a tenth faster than a leader's clock, and that by 5 percent than time.
   */
  private static final int SAFE_PARTS = 12;

  /** Before its first command, a session is safe for only this part of that time. */
  private static final int UNUSED_PARTS = 12;

  /** What a client knows of one session. */
  private static final class Use {
    final LongLongMap sentNanos = new LongLongMap(0);
    long usedNanos = Long.MIN_VALUE / 2;
    boolean isUnused;
  }

  private final boolean isOff;
  private final int atMost;
  private final long safeNanos;
  private final LongMap<Use> uses = new LongMap<>();
  private final LongLongMap endedNanos = new LongLongMap(Long.MIN_VALUE);
  private boolean writesWereLost;

  /**
   * Judges a run of this plan.
   *
   * @param off names of checks that don't judge
   */
  public SessionsInUse(Plan plan, Set<String> off) {
    super(NAME);
    isOff = off.contains(NAME);
    atMost = plan.cluster().limits().sessions();
    safeNanos = plan.cluster().limits().sessionMillis() * MILLI / SAFE_PARTS;
  }

  /** A replica has so many open sessions. */
  public void open(int node, int group, int sessions) {
    if (sessions > atMost && !isOff) {
      throw violation(
          "node "
              + node
              + " keeps "
              + sessions
              + " sessions of group "
              + group
              + ", which may have "
              + atMost);
    }
  }

  /** A session was opened, by a request that was sent at this time. */
  public void opened(int group, long session, long sentNanos) {
    use(group, session).usedNanos = sentNanos;
    use(group, session).isUnused = true;
  }

  /** A client sends a command, perhaps again. */
  public void sent(int group, long session, long number, long nowNanos) {
    Use use = use(group, session);
    if (!use.sentNanos.containsKey(number)) {
      use.sentNanos.put(number, Math.max(1, nowNanos));
    }
  }

  /** A command was applied: at some time after it was first sent. */
  public void applied(int group, long session, long number) {
    Use use = use(group, session);
    use.usedNanos = Math.max(use.usedNanos, use.sentNanos.get(number));
    use.isUnused = false;
  }

  /** Committed entries may be gone, and with them sessions and their last uses. */
  void writesWereLost() {
    writesWereLost = true;
  }

  /** A refounding ends all sessions of its group. */
  void endAll(int group, long nowNanos) {
    endedNanos.put(group, nowNanos);
  }

  /** A command found no session. */
  public void gone(int group, long session, long nowNanos) {
    long usedNanos = use(group, session).usedNanos;
    long idleNanos = nowNanos - usedNanos;
    long limitNanos = use(group, session).isUnused ? safeNanos / UNUSED_PARTS : safeNanos;
    if (idleNanos < limitNanos && usedNanos > endedNanos.get(group) && !isOff && !writesWereLost) {
      throw violation(
          "session "
              + session
              + " of group "
              + group
              + " was used "
              + idleNanos / MILLI
              + " ms ago and is gone");
    }
  }

  private Use use(int group, long session) {
    long key = (long) group << 48 | session;
    Use use = uses.get(key);
    if (use == null) {
      use = new Use();
      uses.put(key, use);
    }
    return use;
  }
}
