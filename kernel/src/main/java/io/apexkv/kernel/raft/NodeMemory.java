package io.apexkv.kernel.raft;

/** What the groups of a node know of its memory. */
final class NodeMemory {

  /** Whether it holds more than its budget, so that its leaders refuse values. */
  boolean overflows;
}
