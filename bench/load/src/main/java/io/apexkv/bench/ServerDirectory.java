package io.apexkv.bench;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.cli.OutputFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Where the servers of a benchmark keep their data. */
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
   * The directory; it is there when this returns.
   *
   * @throws UserMistake if it can't be made or written
   */
  Path make() throws IOException {
    Path place = given != null ? given.toAbsolutePath() : usual();
    if (Files.exists(place) && !Files.isDirectory(place)) {
      throw refused(place, "it is a file");
    }
    try {
      Files.createDirectories(place);
    } catch (FileSystemException failed) {
      throw refused(place, OutputFile.reason(failed));
    }
    if (!Files.isWritable(place)) {
      throw refused(place, "no permission");
    }
    return place;
  }

  /** Where files are that nobody gave a place. */
  static Path usual() {
    return Path.of(System.getProperty("apex.home", ""), "target", "bench").toAbsolutePath();
  }

  private static UserMistake refused(Path place, String reason) {
    return new UserMistake(
        "servers can't keep their data in '" + place + "': " + reason + ".",
        "Give --dir a directory, new or old, where you may write.");
  }
}
