package io.apexkv.server.node;

import io.apexkv.server.disk.ChecksummedTextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The text metadata files in a data directory. Scrubs skip them; startup rewrites them. */
public final class MetadataFiles {

  /** The name of the file with the node's last advertised address. */
  public static final String ADDRESS = "address";

  private MetadataFiles() {}

  /**
   * A corrupt metadata file.
   *
   * @param what a sentence without its full stop
   */
  public record Damaged(String name, String what) {}

  /** Verifies the metadata files in a data directory. */
  public static List<Damaged> damages(Path directory) {
    List<Damaged> damages = new ArrayList<>();
    for (String name : List.of(ADDRESS, JoinedServers.COPY)) {
      if (ChecksummedTextFile.isDamaged(directory.resolve(name))) {
        damages.add(new Damaged(name, "The file does not match its checksum"));
      }
    }
    if (JoinedServers.differsFromCopy(directory)) {
      String what = "The file does not match '" + JoinedServers.COPY + "', which counts";
      damages.add(new Damaged(JoinedServers.FILE_NAME, what));
    }
    return damages;
  }
}
