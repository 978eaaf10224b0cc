package io.apexkv.sim.feature.keyspaces;

/** A quorum keyspace under test: the actor that creates it, and its operation history. */
record UsedKeyspace(KeyspaceSteward steward, StampedHistory history) {
  String name() {
    return history.settings().name();
  }
}
