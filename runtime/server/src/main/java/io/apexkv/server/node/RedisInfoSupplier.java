package io.apexkv.server.node;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.loop.Clock;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.protocol.redis.RedisNodeInfo;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Supplies the node's status to the Redis port. Runs on the event loop; only reads the kernel. */
final class RedisInfoSupplier implements Supplier<RedisNodeInfo> {

  /** How long commands wait for a current map. Group 0 may lack a quorum for much longer. */
  private static final long POLICY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final NodeSettings settings;
  private final NetBounds bounds;
  private final Kernel kernel;
  private final NodeMeters meters;
  private final Clock clock;
  private final long startedNanos;
  private final AuthState logins;

  private final boolean isExposedWithDefault;
  private final boolean isExposedWithoutDefault;

  /** Cached by map version, because the check reads the whole map. */
  private boolean balancesLeaders;

  private long mapVersion;
  private boolean hasRecovered;
  private long policyDeadlineNanos;

  RedisInfoSupplier(
      NodeSettings settings,
      NetBounds bounds,
      Kernel kernel,
      NodeMeters meters,
      AuthState logins,
      Clock clock) {
    this.settings = settings;
    this.bounds = bounds;
    this.kernel = kernel;
    this.meters = meters;
    this.clock = clock;
    startedNanos = clock.nowNanos();
    this.logins = logins;
    isExposedWithDefault = ExposureCheck.of(settings, false).isPresent();
    isExposedWithoutDefault = ExposureCheck.of(settings, true).isPresent();
  }

  @Override
  public RedisNodeInfo get() {
    ClusterMap map = kernel.map();
    if (mapVersion != kernel.mapVersion()) {
      mapVersion = kernel.mapVersion();
      balancesLeaders = map.partitions().size() > 1 || !map.isAsFounded();
    }
    long upSeconds = TimeUnit.NANOSECONDS.toSeconds(clock.nowNanos() - startedNanos);
    return new RedisNodeInfo(
        settings.node(),
        settings.port(),
        map.level(),
        balancesLeaders,
        map.policy().crossPartitionTransactions(),
        awaitsPolicy(),
        kernel.state() == NodeState.RECOVERING,
        settings.durability() != DurabilityMode.UNSAFE,
        settings.keys().isSecret(),
        logins.known().isDefaultOff() ? isExposedWithoutDefault : isExposedWithDefault,
        settings.tls().authenticatesPeers(),
        settings.tls().requiresAuthentication(),
        upSeconds,
        meters.clients(),
        bounds.connections(),
        meters.memoryBytes(),
        settings.memoryBytes(),
        map.keyspaces().rows().stream().map(Keyspace::name).toList(),
        settings.bootstrapPeers(),
        logins.etcdKeyspace(),
        logins.peerPortRisk());
  }

  private boolean awaitsPolicy() {
    if (!hasRecovered) {
      hasRecovered = kernel.state() != NodeState.RECOVERING;
      policyDeadlineNanos = clock.nowNanos() + POLICY_WAIT_NANOS;
    }
    boolean isEarly = clock.nowNanos() - policyDeadlineNanos < 0 || kernel.map().incarnation() == 0;
    return isEarly && kernel.mapMayBeOutdated();
  }
}
