package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.spring.ApexAutoConfiguration.LocalNode;
import java.util.Optional;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/**
 * Reports UP if a node serves and knows a leader of every partition. An embedded node must also be
 * ready.
 */
final class ApexHealthIndicator extends AbstractHealthIndicator {
  private final ApexClient client;
  private final @Nullable LocalNode local;

  /**
   * @param local the embedded node; null to ask any node
   */
  ApexHealthIndicator(ApexClient client, @Nullable LocalNode local) {
    super("ApexKV health check failed");
    this.client = client;
    this.local = local;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) {
    ClusterDescription node =
        local == null
            ? NodeHealth.preferHealthy(
                client.describe(), address -> NodeHealth.ask(client, address))
            : client.describe(local.address());
    Optional<String> reason = local == null ? Optional.empty() : local.notReadyReason().get();
    reason.ifPresent(text -> health.withDetail("reason", text));
    boolean isUp = NodeHealth.isHealthy(node) && reason.isEmpty();
    health
        .status(isUp ? Status.UP : Status.DOWN)
        .withDetail("node", node.node())
        .withDetail("state", node.state())
        .withDetail("members", LocalNode.countMembers(local, node))
        .withDetail("leaderlessPartitions", NodeHealth.leaderlessPartitions(node));
  }
}
