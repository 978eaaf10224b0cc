package io.apexkv.server.node;

import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.file.Path;

/** The error for a data directory whose disk format this release can't run. */
public final class UnsupportedDiskFormat {

  private UnsupportedDiskFormat() {}

  /**
   * @param version the format version in an intact superblock
   */
  public static StartRefused refusal(Path directory, int version) {
    return version == 1
        ? new StartRefused(
            "'" + directory + "' is old: it has disk format version 1, which needs a migration.",
            "For a local cluster, 'apex up' does that. For any other, stop all nodes and give their"
                + " data directories to 'apex migrate FILE DIR...'. See docs/guides/upgrading.md.")
        : new StartRefused(
            "'%s' has disk format version %d, but this program reads versions %d to %d."
                .formatted(directory, version, Superblock.VERSION, Superblock.NEWEST_VERSION),
            "Run the version of ApexKV that wrote it.");
  }
}
