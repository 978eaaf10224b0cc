package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** One export of a keyspace's newest revision as a snapshot of etcd. */
record EtcdExport(BlockingKeyspace source, EtcdCopier.CopyProgress progress) {

  /**
   * Does not look for later changes.
   *
   * @param users yields null if the caller may not read them
   */
  EtcdCopier.Copied writeTo(Path file, Supplier<@Nullable EtcdAuth> users) throws IOException {
    HistoryStatus status = BlockingKeyspace.await(source.calls()::status);
    EtcdAuth auth = users.get(); // not earlier, or protected keys could lack their protection
    Map<Long, Long> leaseSeconds = source.leaseSeconds();
    List<KeyVersion> lastChanges = source.changesAt(status.revision());
    try (EtcdSnapshotWriter snapshot = new EtcdSnapshotWriter(file)) {
      source.read(
          status.revision(),
          version -> {
            if (version.revision() < status.revision() || lastChanges.isEmpty()) {
              snapshot.add(version);
            }
            if (version.lease() != 0) {
              leaseSeconds.putIfAbsent(version.lease(), BlockingKeyspace.EXPIRED_LEASE_SECONDS);
            }
            progress.show("reading keys", snapshot.keys(), status.keys());
          });
      // etcd permits a watch from its compact revision, so that needs all of its events.
      for (KeyVersion change : lastChanges) {
        snapshot.add(change);
      }
      snapshot.write(status.revision(), leaseSeconds, auth, progress);
      return new EtcdCopier.Copied(
          status.revision(), status.keys(), leaseSeconds.size(), null, warnings(auth));
    }
  }

  private static List<String> warnings(@Nullable EtcdAuth auth) {
    return auth == null
        ? List.of(
            "The file has no users, so it restores without authentication. To include them, log"
                + " in with the permission 'backup'.")
        : UserImport.passwordWarning(auth);
  }
}
