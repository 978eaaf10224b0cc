package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.world.Violation;

/**
 * Liveness of the healed core. Within a time limit, every group has a leader in the core that all
 * nodes of the core follow. At the end, when clients rest, all have applied the same entries.
 *
 * <p>Of what takes time, a method returns its objection, or null. The others throw.
 */
public final class Convergence extends Oracle {

  /** Its name. */
  public static final String NAME = "convergence";

  private boolean judges;

  /** If it does not judge, it throws nothing. */
  public Convergence(boolean judges) {
    super(NAME);
    this.judges = judges;
  }

  /** Nothing is owed any more. */
  public void stopJudging() {
    judges = false;
  }

  /**
   * A group must have one leader.
   *
   * @param leaders how many nodes of the core lead it in the highest term of the core
   */
  public @Nullable Violation unelected(int group, long leaders, long term) {
    return objectIf(
        leaders != 1,
        "group " + group + " has " + leaders + " leaders in the healed core, in term " + term);
  }

  /** In the end, two nodes of the core have applied a group up to the same index. */
  public @Nullable Violation unequal(int group, long oneIndex, long otherIndex) {
    return objectIf(
        oneIndex != otherIndex,
        ("group " + group + " is applied up to " + oneIndex + " on one node of the core")
            + (" and up to " + otherIndex + " on another, after the clients rested"));
  }

  /** In the end, the vote of each replica of the core counts again. */
  public @Nullable Violation inDoubt(int group, boolean isInDoubt) {
    return objectIf(
        isInDoubt, "a replica of group " + group + " is in doubt, though the core is healed");
  }

  /** In the end, nobody waits for an answer any more. */
  public @Nullable Violation unanswered(int pending) {
    return objectIf(
        pending > 0, pending + " operations were never answered, though the core is healed");
  }

  /** Judges the last reads: every key can be read. */
  public void readable(int unread) {
    failIf(unread > 0, unread + " keys could not be read, though the core is healed");
  }

  /** Judges the end of a run whose memory was full: every key can be deleted. */
  public void deletable(int undeleted) {
    failIf(undeleted > 0, undeleted + " keys could not be deleted, though the core is healed");
  }

  /** Judges a memory or disks that were full and have room: they take writes again. */
  public void writable(int refused) {
    failIf(
        refused > 0,
        refused + " writes were refused, though the core is healed and has room again");
  }

  /** Judges how the core served: most of the operations that it owed must be OK. */
  public void served(long ok, long all) {
    failIf(
        3 * ok < all, "the healed core answered only " + ok + " of " + all + " operations with OK");
  }

  /** Judges anything else that a healed cluster owes. */
  public void failIf(boolean isWrong, String what) {
    if (judges && isWrong) {
      throw violation(what);
    }
  }

  private @Nullable Violation objectIf(boolean isWrong, String what) {
    return isWrong ? violation(what) : null;
  }
}
