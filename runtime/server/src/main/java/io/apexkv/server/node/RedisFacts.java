package io.apexkv.server.node;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.access.Logins;
import io.apexkv.server.loop.Clock;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.protocol.NodeFacts;
import io.apexkv.server.tls.TlsMode;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Tells the Redis port about its node, on the event loop's thread. It only reads the kernel. */
final class RedisFacts implements Supplier<NodeFacts> {

  /** A node that has no map after so long is not in a cluster that is just being founded. */
  private static final long YOUNG_SECONDS = 30;

  private final NodeSettings settings;
  private final NetBounds bounds;
  private final Kernel kernel;
  private final NodeMeters meters;
  private final Clock clock;
  private final long startedNanos;
  private final Logins logins;

  private final boolean isExposedWithDefault;
  private final boolean isExposedWithoutDefault;

  RedisFacts(
      NodeSettings settings,
      NetBounds bounds,
      Kernel kernel,
      NodeMeters meters,
      Logins logins,
      Clock clock) {
    this.settings = settings;
    this.bounds = bounds;
    this.kernel = kernel;
    this.meters = meters;
    this.clock = clock;
    startedNanos = clock.nowNanos();
    this.logins = logins;
    isExposedWithDefault = Exposure.of(settings, false).isPresent();
    isExposedWithoutDefault = Exposure.of(settings, true).isPresent();
  }

  @Override
  public NodeFacts get() {
    ClusterMap map = kernel.map();
    long upSeconds = TimeUnit.NANOSECONDS.toSeconds(clock.nowNanos() - startedNanos);
    boolean mayRise = settings.compatibility().heldLevel() >= ClusterLevel.TWO;
    return new NodeFacts(
        settings.node(),
        settings.port(),
        map.level(),
        mayRise && kernel.mapVersion() == 0 && upSeconds < YOUNG_SECONDS,
        kernel.state() == NodeState.RECOVERING,
        settings.durability() != DurabilityMode.UNSAFE,
        settings.keys().isSecret(),
        logins.known().isDefaultOff() ? isExposedWithoutDefault : isExposedWithDefault,
        settings.tls().peers() == TlsMode.REQUIRE,
        upSeconds,
        meters.clients(),
        bounds.connections(),
        meters.memoryBytes(),
        settings.memoryBytes(),
        map.keyspaces().rows().stream().map(Keyspace::name).toList());
  }
}
