package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.World;

/** Creates one quorum keyspace through a client's connection, and drops it if the plan says so. */
final class KeyspaceSteward {
  private static final long PAUSE_NANOS = 100_000_000;

  private final World world;
  private final PlannedKeyspace planned;
  private final AdministratorLink link;
  private int id;
  private boolean isDropping;

  KeyspaceSteward(World world, PlannedKeyspace planned) {
    this.world = world;
    this.planned = planned;
    link = new AdministratorLink(world);
  }

  /** The cluster refuses it until enough servers have joined. */
  void create() {
    link.change(
        new MapChange.CreateKeyspace(planned.settings()),
        refusal -> {
          if (!refusal.isEmpty()) {
            world.after(PAUSE_NANOS, this::create);
          } else if (planned.dropNanos() != PlannedKeyspace.NEVER) {
            world.after(Math.max(0, planned.dropNanos() - world.nowNanos()), this::drop);
          }
        });
  }

  private void drop() {
    link.change(new MapChange.DropKeyspace(id()), refusal -> {});
    isDropping = true;
  }

  /** The keyspace's id; 0 until some node has it in its map. */
  int id() {
    Keyspace row = id == 0 ? world.newestMap().keyspaces().named(planned.settings().name()) : null;
    id = row == null ? id : row.id();
    return id;
  }

  /** Whether it has asked for the drop. A late request may then create another of this name. */
  boolean isDropping() {
    return isDropping;
  }
}
