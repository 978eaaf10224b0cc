package io.apexkv.server.node;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.Checkpoint;
import io.apexkv.server.disk.FileDisk;
import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.protocol.NodeAdmin;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link NodeAdmin} of a running node. */
final class AdminService implements NodeAdmin {

  private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);

  private final NodeSettings settings;
  private final FileDisk disk;
  private final NodeMeters meters;

  private @Nullable Future<Path> checkpoint;
  private Instant checkpointTime = Instant.EPOCH;

  AdminService(NodeSettings settings, FileDisk disk, NodeMeters meters) {
    this.settings = settings;
    this.disk = disk;
    this.meters = meters;
  }

  @Override
  public Optional<Path> checkpoint(Instant time) throws IOException {
    Future<Path> last = checkpoint;
    if (last != null && !last.isDone()) {
      return Optional.empty();
    }
    if (last == null || !time.equals(checkpointTime)) {
      checkpointTime = time;
      checkpoint = disk.runExclusively(() -> createCheckpoint(time));
      return Optional.empty();
    }
    checkpoint = null;
    if (last.state() == Future.State.FAILED) {
      throw new IOException(last.exceptionNow());
    }
    return Optional.of(last.resultNow());
  }

  private Path createCheckpoint(Instant time) throws IOException {
    Path path = Checkpoint.create(settings.dataDirectory(), time);
    LOG.atWarn()
        .addKeyValue("directory", path.toString())
        .log("a copy of the data files was set aside; the node never deletes it");
    return path;
  }

  @Override
  public List<CertificateExpiry> certificates() {
    return meters.endpoints().withOwn(settings.tls(), Instant.now());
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
