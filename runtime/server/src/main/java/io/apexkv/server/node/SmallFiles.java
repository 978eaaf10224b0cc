package io.apexkv.server.node;

import io.apexkv.server.disk.CheckedText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The text files beside a node's data files. No scrub reads them; a start writes them again. */
public final class SmallFiles {

  /** The name of the file with what the node last called its own address. */
  public static final String ADDRESS = "address";

  private SmallFiles() {}

  /**
   * A small file that does not hold what was written there.
   *
   * @param what a sentence without its full stop
   */
  public record Damaged(String name, String what) {}

  /** Checks those that a data directory has. */
  public static List<Damaged> damages(Path directory) {
    List<Damaged> damages = new ArrayList<>();
    for (String name : List.of(ADDRESS, JoinedServers.COPY)) {
      if (CheckedText.isDamaged(directory.resolve(name))) {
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
