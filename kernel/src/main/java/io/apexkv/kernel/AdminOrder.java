package io.apexkv.kernel;

/** Orders that a node's operator, through its host, may give to the kernel. */
public enum AdminOrder {
  /**
   * Prepare to stop: admit no new request (each is answered that the node is stopping), answer what
   * is pending, then take no part in Raft any more and end the log. {@link Trace#DRAINED} tells
   * that it is done, so that the host may end the process.
   */
  DRAIN,

  /**
   * This node's wall clock may be wrong: it says in elections that no time has passed while it was
   * down. The order must come before the log is read, so directly after the boot.
   */
  SKIP_DOWNTIME,

  /**
   * The cluster is new: if this node writes its first map, that map allows cross-partition
   * transactions. The order must come directly after the boot.
   */
  FOUND_WITH_TRANSACTIONS
}
