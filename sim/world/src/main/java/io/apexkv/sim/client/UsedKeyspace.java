package io.apexkv.sim.client;

import io.apexkv.sim.oracle.StampedHistory;
import io.apexkv.sim.world.KeyspaceSteward;

/** A quorum keyspace while a run uses it. */
public record UsedKeyspace(KeyspaceSteward steward, StampedHistory history) {
  public String name() {
    return history.settings().name();
  }
}
