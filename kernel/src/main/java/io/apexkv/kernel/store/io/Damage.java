package io.apexkv.kernel.store.io;

/**
 * What to do about a data directory that has lost something, in whole sentences.
 *
 * <p>Raft rests on what a node has promised: votes, and entries that it acknowledged. A node that
 * comes back without some of them can make a majority that never had an acknowledged write. So no
 * advice may lead to an older copy of a directory, nor to a new one under the same node id.
 */
public final class Damage {

  /** For every message about it. */
  public static final String ADVICE =
      "Leave this node down: the others serve without it as long as they are a majority. Do not"
          + " start it with an older copy of its directory, nor with a newly formatted one:"
          + " acknowledged writes could be lost. To replace it, run 'apex server replace' with its"
          + " id, and add a new server with 'apex format --join'. See 'A damaged node' in"
          + " docs/guides/repair.md.";

  /** For a directory that another node has refused. */
  public static final String WAY_BACK =
      "If this is the node's latest directory, and a node of another cluster has refused it, stop"
          + " that node and run 'apex readmit' on this directory.";

  /** Behind what was found, where recovery or a read found it. */
  public static final String WHAT_TO_DO = "nothing was changed. " + ADVICE;

  /** Follows advice for the case that the directory is not damaged. */
  public static final String OTHERWISE = " Otherwise: " + ADVICE;

  private Damage() {}

  /** Removes the advice from a message, for a caller that gives its own. */
  public static String withoutAdvice(String message) {
    return message.replace(OTHERWISE, "").replace(ADVICE, "").replace(WAY_BACK, "");
  }
}
