package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Reports UP if a node serves and knows a leader of every partition. */
final class ApexHealthIndicator extends AbstractHealthIndicator {
  private final ApexClient client;
  private final @Nullable String address;

  /**
   * @param address of the embedded node; null to ask any node
   */
  ApexHealthIndicator(ApexClient client, @Nullable String address) {
    super("ApexKV health check failed");
    this.client = client;
    this.address = address;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    ClusterDescription node = address == null ? client.describe() : client.describe(address);
    long leaderless = node.groups().stream().filter(group -> group.leader() == 0).count();
    boolean isUp = node.state() == ClusterDescription.State.SERVING && leaderless == 0;
    health
        .status(isUp ? Status.UP : Status.DOWN)
        .withDetail("node", node.node())
        .withDetail("state", node.state())
        .withDetail("members", node.members().size())
        .withDetail("leaderlessPartitions", leaderless);
  }
}
