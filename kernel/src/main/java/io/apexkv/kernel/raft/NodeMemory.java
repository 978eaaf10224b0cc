package io.apexkv.kernel.raft;

/** The node's memory pressure, shared by its Raft groups. */
final class NodeMemory {

  /** Whether memory use exceeds the budget, so that leaders on this node reject values. */
  boolean overflows;
}
