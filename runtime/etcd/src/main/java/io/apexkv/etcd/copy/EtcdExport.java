package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** One export of a keyspace's newest revision as a snapshot of etcd. */
record EtcdExport(BlockingKeyspace source, EtcdCopier.CopyProgress progress) {

  /** Does not look for later changes. */
  EtcdCopier.Copied writeTo(Path file) throws IOException {
    HistoryStatus status = BlockingKeyspace.await(source.calls()::status);
    Map<Long, Long> leaseSeconds = source.leaseSeconds();
    try (EtcdSnapshotWriter snapshot = new EtcdSnapshotWriter(file)) {
      source.read(
          status.revision(),
          version -> {
            snapshot.add(version);
            if (version.lease() != 0) {
              leaseSeconds.putIfAbsent(version.lease(), BlockingKeyspace.EXPIRED_LEASE_SECONDS);
            }
            progress.show("reading keys", snapshot.keys(), status.keys());
          });
      snapshot.write(status.revision(), leaseSeconds, progress);
      return new EtcdCopier.Copied(status.revision(), snapshot.keys(), leaseSeconds.size(), null);
    }
  }
}
