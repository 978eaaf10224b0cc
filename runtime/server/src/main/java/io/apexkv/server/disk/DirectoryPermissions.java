package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Protects a data directory, which has all values and password hashes, whatever the umask is. */
public final class DirectoryPermissions {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryPermissions.class);
  private static final Set<PosixFilePermission> OF_OTHERS =
      Set.of(
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE,
          PosixFilePermission.OTHERS_EXECUTE);

  private DirectoryPermissions() {}

  /**
   * Like {@code chmod o=}. The group keeps its access, which a container's volume may need. A
   * failure is only a warning, because such a volume may belong to another user.
   */
  public static void denyOthers(Path directory) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
      if (permissions.removeAll(OF_OTHERS)) {
        Files.setPosixFilePermissions(directory, permissions);
      }
    } catch (IOException | UnsupportedOperationException failed) {
      LOG.warn("other users may be able to read '{}': {}", directory, failed.toString());
    }
  }
}
