package io.apexkv.cli.process;

import io.apexkv.server.net.ClusterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** The key of a local cluster. The first start of a node makes it. */
final class LocalKey {

  private LocalKey() {}

  /** Makes the file if it is missing: whole or not at all, and only for its owner to read. */
  static void makeIfMissing(ClusterFiles files) throws IOException {
    if (Files.exists(files.key())) {
      return;
    }
    Path draft = Files.createTempFile(files.root(), "cluster-key", ".new");
    try {
      Files.writeString(
          draft, ClusterKeys.generate(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(draft, files.key(), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
