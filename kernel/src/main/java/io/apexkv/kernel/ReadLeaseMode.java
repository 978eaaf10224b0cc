package io.apexkv.kernel;

/** Whether a node honours or uses leader leases for local reads (Raft thesis, 6.4.1). */
public enum ReadLeaseMode {
  /** No server of the cluster has ever used a read lease. */
  NONE,
  /** Other servers may use leases, so after a boot this node keeps any promise it may have made. */
  HONOURED,
  /** Like {@link #HONOURED}, and this node also uses leases as a leader. */
  USED
}
