package io.apexkv.tools.etcdsim;

/** Clients that start in the constructor, and check replies as they arrive. */
interface Workload {

  /** Runs the clients to their end, without faults, and makes the final checks. */
  void finish();
}
