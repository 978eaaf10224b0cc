package io.apexkv.server.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file {@code left}: the others have told this server that it is gone. Its own map can't
 * show that, because a server gets no more maps before it is removed. Only tools read the file.
 */
public final class LeftNote {

  private static final String FILE_NAME = "left";

  private LeftNote() {}

  static void write(Path directory) throws IOException {
    Files.write(directory.resolve(FILE_NAME), new byte[0]);
  }

  /** Whether a data directory has it. */
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE_NAME));
  }
}
