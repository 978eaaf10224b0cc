package io.apexkv.sim.world;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration;
import java.util.List;

/** Tracks the newest cluster map, and each simulated node's Raft configurations. */
final class ClusterMapTracker {

  private final int groups;

  /** By node and group: the index of its newest configuration after its last batch. */
  private final long[][] configured;

  private ClusterMap newestMap;
  private long newestVersion;

  ClusterMapTracker(World world) {
    groups = world.plan().cluster().groups();
    configured = new long[world.size() + 1][groups + 1];
    newestMap = ClusterMap.ofFounders(World.founders(world.plan().cluster()), groups);
  }

  ClusterMap newestMap() {
    return newestMap;
  }

  long newestVersion() {
    return newestVersion;
  }

  long configurationIndex(SimNode node, int group) {
    return configured[node.id()][group];
  }

  void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0 || subject.firstGroup() > 0) {
      return;
    }
    if (subject.mapVersion() > newestVersion) {
      newestVersion = subject.mapVersion();
      newestMap = subject.map();
    }
    for (int group = 0; group <= groups; group++) {
      Configuration configuration = subject.replica(group).configuration();
      if (configuration.index() != configured[node.id()][group]) {
        node.wasOnlyVoter |= isOnlyVoter(node, configuration);
      }
      configured[node.id()][group] = configuration.index();
    }
  }

  private static boolean isOnlyVoter(SimNode node, Configuration configuration) {
    List<Configuration.Row> voters =
        configuration.rows().stream().filter(Configuration.Row::votes).toList();
    return voters.size() == 1 && voters.getFirst().server() == node.id();
  }
}
