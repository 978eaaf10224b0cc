package io.apexkv.etcd.copy;

import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.console.shell.Printable;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
            if (version.revision() < status.revision()
                || lastChanges == null
                || lastChanges.isEmpty()) {
              snapshot.add(version);
            }
            if (version.lease() != 0) {
              leaseSeconds.putIfAbsent(version.lease(), BlockingKeyspace.EXPIRED_LEASE_SECONDS);
            }
            progress.show("reading keys", snapshot.keys(), status.keys());
          });
      // etcd permits a watch from its compact revision, so that needs all of its events. If they
      // are unknown, the file ends with an empty revision, and such a watch fails as compacted.
      for (KeyVersion change : lastChanges == null ? List.<KeyVersion>of() : lastChanges) {
        snapshot.add(change);
      }
      snapshot.write(
          status.revision() + (lastChanges == null ? 1 : 0), leaseSeconds, auth, progress);
      List<String> warnings = warnings(auth);
      return new EtcdCopier.Copied(
          status.revision(),
          status.keys(),
          leaseSeconds.size(),
          null,
          warnings,
          !warnings.isEmpty());
    }
  }

  private static List<String> warnings(@Nullable EtcdAuth auth) {
    if (auth == null) {
      return List.of(
          "The file has no users, so it restores without authentication. To include them, log"
              + " in with the permission 'backup'.");
    }
    List<String> warnings = new ArrayList<>(UserImport.passwordWarning(auth));
    if (auth.equals(UserImport.CLOSED)) {
      warnings.add(
          "The file restores with authentication enabled, and root as the only user. To include"
              + " other users, log in with the permission 'backup'.");
    }
    if (!auth.passwordsUnknownToEtcd().isEmpty()) {
      warnings.add(
          "The passwords of these users work after a restore on ApexKV, but not on etcd: "
              + Printable.of(String.join(", ", auth.passwordsUnknownToEtcd()))
              + ". Before a move to etcd, log in once as each user, or set a password of"
              + " at most 72 bytes. Then save again.");
    }
    return warnings;
  }
}
