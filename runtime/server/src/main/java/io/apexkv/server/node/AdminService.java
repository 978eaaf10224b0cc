package io.apexkv.server.node;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.Checkpoint;
import io.apexkv.server.disk.FileDisk;
import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.protocol.redis.EndpointRegistry;
import io.apexkv.server.protocol.redis.NodeAdmin;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;

/** The {@link NodeAdmin} of a running node. */
final class AdminService implements NodeAdmin {

  private final NodeSettings settings;
  private final FileDisk disk;
  private final NodeMeters meters;
  private final EndpointRegistry endpoints = new EndpointRegistry();

  /** Checkpoints whose result was not polled yet. Concurrent requests share one checkpoint. */
  private final Map<Instant, Future<Path>> requested = new HashMap<>();

  private @Nullable Future<Path> latest;

  AdminService(NodeSettings settings, FileDisk disk, NodeMeters meters) {
    this.settings = settings;
    this.disk = disk;
    this.meters = meters;
  }

  @Override
  public Optional<Path> checkpoint(Instant time) throws IOException {
    Future<Path> checkpoint = requested.computeIfAbsent(time, this::startOrJoin);
    if (!checkpoint.isDone()) {
      return Optional.empty();
    }
    requested.keySet().remove(time);
    if (checkpoint.state() == Future.State.FAILED) {
      throw new IOException(checkpoint.exceptionNow());
    }
    return Optional.of(checkpoint.resultNow());
  }

  private Future<Path> startOrJoin(Instant time) {
    if (latest == null || latest.isDone()) {
      latest = disk.runExclusively(() -> Checkpoint.create(settings.dataDirectory(), time));
    }
    return latest;
  }

  @Override
  public List<CertificateExpiry> certificates() {
    return meters.endpoints().withOwn(settings.tls(), Instant.now());
  }

  @Override
  public EndpointRegistry endpoints() {
    return endpoints;
  }

  @Override
  public void reportEndpoint(String endpoint, List<CertificateExpiry> certificates) {
    meters.endpoints().report(endpoint, certificates, Instant.now());
  }

  @Override
  public List<HistoryTraffic> historyTraffic() {
    return meters.historyTraffic();
  }
}
