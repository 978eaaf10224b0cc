package io.apexkv.sim.world;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.sim.plan.PlannedKeyspace;

/** Creates one quorum keyspace through a client's connection, and drops it if the plan says so. */
public final class KeyspaceSteward {
  private static final long PAUSE_NANOS = 100_000_000;

  private final World world;
  private final PlannedKeyspace planned;
  private final Agenda agenda;
  private final AdministratorLink link;
  private int id;
  private boolean isDropping;

  /** Ready to {@link #create}. */
  public KeyspaceSteward(World world, PlannedKeyspace planned) {
    this.world = world;
    this.planned = planned;
    agenda = new Agenda(world.queue());
    link = new AdministratorLink(world, agenda);
  }

  /** The cluster refuses it until enough servers have joined. */
  public void create() {
    link.change(
        new MapChange.CreateKeyspace(planned.settings()),
        refusal -> {
          if (!refusal.isEmpty()) {
            agenda.at(world.nowNanos() + PAUSE_NANOS, this::create);
          } else if (planned.dropNanos() != PlannedKeyspace.NEVER) {
            agenda.at(Math.max(world.nowNanos(), planned.dropNanos()), this::drop);
          }
        });
  }

  private void drop() {
    link.change(new MapChange.DropKeyspace(id()), refusal -> {});
    isDropping = true;
  }

  /** The keyspace's id; 0 until some node has it in its map. */
  public int id() {
    Keyspace row = id == 0 ? world.newestMap().keyspaces().named(planned.settings().name()) : null;
    id = row == null ? id : row.id();
    return id;
  }

  /** Whether it has asked for the drop. A late request may then create another of this name. */
  public boolean isDropping() {
    return isDropping;
  }
}
