package io.apexkv.etcd.copy;

import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.EtcdAuth;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A data directory that {@code etcdutl snapshot restore} has created, and on which etcd has not
 * run. So its database has all of its data. The directory is only read.
 *
 * @param name of the member that it was restored for
 * @param peerUrls each member's URLs, by its name
 * @param digest equal for equal keys, leases, users and revisions
 * @param hasAuth whether authentication is enabled
 */
public record RestoredDirectory(
    String name, SortedMap<String, List<String>> peerUrls, String digest, boolean hasAuth) {

  public static Path databaseIn(Path directory) {
    return directory.resolve("member/snap/db");
  }

  /**
   * @param walDirectory etcd's {@code --wal-dir}; if it has no log, the usual folder is read
   * @throws UserMistake if it is any other data directory of etcd
   */
  public static RestoredDirectory read(Path directory, Path walDirectory) {
    Path database = databaseIn(directory);
    try (Arena arena = Arena.ofConfined()) {
      List<Path> logs = logsIn(walDirectory);
      logs = logs.isEmpty() ? logsIn(directory.resolve("member/wal")) : logs;
      if (logs.isEmpty() || !Files.exists(database)) {
        throw new IOException(
            logs.isEmpty() ? "it has no log in member/wal or --wal-dir" : "it has no database");
      }
      RestoredWal wal = logs.size() > 1 ? null : RestoredWal.read(logs.getFirst()).orElse(null);
      if (wal == null) {
        throw new UserMistake(
            ("etcd has run on '%s', so the log in '%s' may hold writes that its database lacks."
                    + " It was left untouched.")
                .formatted(directory, logs.getFirst().getParent()),
            "Start etcd on it, and run 'etcdctl snapshot save'. Then run 'etcdutl snapshot"
                + " restore' into a new --data-dir on every member, and start with that.");
      }
      EtcdSnapshotReader snapshot = new EtcdSnapshotReader(database, false, arena);
      if (snapshot.appliedIndex() != wal.peerUrls().size()) { // the last step of a restore sets it
        throw new IOException("its database does not belong to its log");
      }
      EtcdAuth auth = snapshot.auth();
      return new RestoredDirectory(
          wal.name(), wal.peerUrls(), snapshot.digest(), auth != null && auth.isEnabled());
    } catch (IOException invalid) {
      throw new UserMistake(
          "'%s' is a data directory of etcd, but not a finished restore: %s. It was left untouched."
              .formatted(
                  directory,
                  invalid instanceof EOFException ? "its log is incomplete" : invalid.getMessage()),
          "Run 'etcdutl snapshot restore' into a new --data-dir, and start with that and the same"
              + " --wal-dir. For an empty member, give an empty --data-dir.");
    }
  }

  private static List<Path> logsIn(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".wal")).toList();
    }
  }
}
