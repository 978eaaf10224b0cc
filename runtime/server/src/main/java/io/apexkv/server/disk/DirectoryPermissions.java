package io.apexkv.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Protects a data directory, which has all values and password hashes, whatever the umask is. */
public final class DirectoryPermissions {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryPermissions.class);
  private static final String MODE = "unix:mode";
  private static final int OF_OTHERS = 0b111;

  private DirectoryPermissions() {}

  /**
   * Like {@code chmod o=}. The group keeps its access, which a container's volume may need. A
   * failure is only a warning, because such a volume may belong to another user.
   */
  public static void denyOthers(Path directory) {
    try {
      int mode = (Integer) Files.getAttribute(directory, MODE); // it includes setgid
      if ((mode & OF_OTHERS) != 0) {
        Files.setAttribute(directory, MODE, mode & ~OF_OTHERS);
      }
    } catch (IOException | UnsupportedOperationException failed) {
      LOG.warn("other users may be able to read '{}': {}", directory, failed.toString());
    }
  }
}
