package io.apexkv.bench.command;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Installation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.cli.OutputFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --dir} option: the data directory of a benchmark's servers. */
final class ServerDirectory {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for the data of the servers that this command starts, and for measuring the"
              + " disk. Default: target/bench in the checkout, or in the current directory if you"
              + " run a release.")
  private @Nullable Path given;

  boolean isGiven() {
    return given != null;
  }

  /**
   * Returns the directory, creating it if needed.
   *
   * @throws UserMistake if it can't be created or written
   */
  Path create() throws IOException {
    Path path = given != null ? given.toAbsolutePath() : defaultPath();
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw refused(path, "it is a file");
    }
    try {
      Files.createDirectories(path);
    } catch (FileSystemException failed) {
      throw refused(path, OutputFile.reason(failed));
    }
    if (!Files.isWritable(path)) {
      throw refused(path, "no permission");
    }
    return path;
  }

  /** The default directory for benchmark files. */
  static Path defaultPath() {
    return Installation.workspace().resolve("target", "bench").toAbsolutePath();
  }

  private static UserMistake refused(Path path, String reason) {
    return new UserMistake(
        "servers can't keep their data in '" + path + "': " + reason + ".",
        "Give --dir a directory, new or old, where you may write.");
  }
}
