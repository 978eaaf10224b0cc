package io.apexkv.server.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty marker file {@code left}: peers have reported that this server was removed. Its own
 * cluster map can't show that, because map updates stop before the removal. It never prevents a
 * start.
 */
public final class RemovalMarker {

  private static final String FILE_NAME = "left";

  private RemovalMarker() {}

  static void write(Path directory) throws IOException {
    Files.write(directory.resolve(FILE_NAME), new byte[0]);
  }

  /** Whether a data directory has the marker. */
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE_NAME));
  }
}
