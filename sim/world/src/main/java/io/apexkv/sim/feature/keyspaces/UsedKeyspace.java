package io.apexkv.sim.feature.keyspaces;

/** A quorum keyspace while a run uses it. */
record UsedKeyspace(KeyspaceSteward steward, StampedHistory history) {
  String name() {
    return history.settings().name();
  }
}
