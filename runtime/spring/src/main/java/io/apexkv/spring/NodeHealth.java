package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Judges what nodes say of themselves, for the health indicator and the meters. */
final class NodeHealth {
  private NodeHealth() {}

  /**
   * Waits at most a second, so that an unreachable node delays no probe or scrape for long.
   *
   * @param address null to ask any node
   */
  static CompletableFuture<ClusterDescription> ask(ApexClient client, @Nullable String address) {
    return client.describeAsync(address).orTimeout(1, TimeUnit.SECONDS);
  }

  static long leaderlessPartitions(ClusterDescription node) {
    return node.groups().stream().filter(group -> group.leader() == 0).count();
  }

  static boolean isHealthy(ClusterDescription node) {
    return node.state() == ClusterDescription.State.SERVING && leaderlessPartitions(node) == 0;
  }

  /**
   * Returns a healthy member's description, or {@code first} if there is none. A node that is cut
   * off from its peers knows no leader, although the cluster serves.
   *
   * @param describe asks the node at an address
   */
  static ClusterDescription preferHealthy(
      ClusterDescription first, Function<String, CompletableFuture<ClusterDescription>> describe) {
    if (isHealthy(first)) {
      return first;
    }
    List<CompletableFuture<ClusterDescription>> others =
        first.members().stream()
            .filter(member -> member.node() != first.node())
            .map(member -> describe.apply(member.address()))
            .toList();
    return others.stream()
        .map(answer -> answer.exceptionally(unreachable -> first).join())
        .filter(NodeHealth::isHealthy)
        .findFirst()
        .orElse(first);
  }
}
