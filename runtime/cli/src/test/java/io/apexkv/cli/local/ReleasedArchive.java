package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The archives in {@code src/test/releases}. The README there describes them. */
final class ReleasedArchive {

  private static final Path FOLDER = Path.of("../../runtime/cli/src/test/releases");
  private static final String ENDING = ".tar.gz";

  /**
   * A line of {@code expected.tsv}.
   *
   * @param key in hex, like the value
   */
  record ExpectedKey(
      String state,
      String keyspace,
      String key,
      String value,
      long version,
      long secondsToLive,
      String lease) {}

  private ReleasedArchive() {}

  /** Such as {@code 255c56e3/format-2}. */
  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.walk(FOLDER)) {
      return files
          .map(file -> FOLDER.relativize(file).toString())
          .filter(name -> name.endsWith(ENDING))
          .map(name -> name.substring(0, name.length() - ENDING.length()))
          .sorted()
          .toList();
    }
  }

  /** Unpacks an archive, and returns what its cluster must have. */
  static List<ExpectedKey> unpack(String name, Path directory) throws IOException {
    // Most of a segment is a hole. The system's tar keeps it one.
    String archive = FOLDER.resolve(name + ENDING).toString();
    Process tar =
        new ProcessBuilder("tar", "-xzf", archive, "--no-same-owner", "-C", directory.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(tar.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, tar.onExit().join().exitValue(), said);
    return Files.readAllLines(directory.resolve("expected.tsv")).stream()
        .map(line -> line.split("\t", -1))
        .map(
            row ->
                new ExpectedKey(
                    row[0],
                    row[1],
                    row[2],
                    row[3],
                    Long.parseLong(row[4]),
                    Long.parseLong(row[5]),
                    row[6]))
        .toList();
  }
}
