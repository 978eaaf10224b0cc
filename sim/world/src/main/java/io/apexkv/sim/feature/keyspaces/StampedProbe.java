package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.feature.keyspaces.StampedCall.Wish;
import io.apexkv.sim.world.World;
import java.util.List;

/** The last client of the quorum keyspaces, for a cluster that is healed and must serve it. */
final class StampedProbe {
  private static final long STEP_NANOS = 1_000_000;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int AT_ONCE = 8;

  /** A heavy tail of delays can fail an attempt in a healed cluster, too. */
  private static final int ATTEMPTS = 5;

  private final World world;
  private long links;
  private String error = "";

  StampedProbe(World world) {
    this.world = world;
  }

  /** Lets time pass until a node has served some requests; returns why it does not, or "". */
  String ask(int node, UsedKeyspace keyspace, List<Wish> wishes) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      attempt(node, keyspace, wishes);
      if (error.isEmpty()) {
        break;
      }
      world.runUntil(world.nowNanos() + PAUSE_NANOS);
    }
    return error;
  }

  private void attempt(int node, UsedKeyspace keyspace, List<Wish> wishes) {
    error = "";
    int endpoint = world.plan().workload().clients();
    StampedLink link = new StampedLink(world, endpoint, node, --links, true, this::heard);
    int sent = 0;
    while (!link.isClosed() && (sent < wishes.size() || link.pending() > 0)) {
      while (link.isOpen() && sent < wishes.size() && link.pending() < AT_ONCE) {
        link.send(keyspace, wishes.get(sent++));
      }
      world.runUntil(world.nowNanos() + STEP_NANOS);
    }
    heard(link.isClosed() ? "no answer" : "");
    link.close();
  }

  private void heard(String result) {
    error = error.isEmpty() ? result : error;
  }
}
