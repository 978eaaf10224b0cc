package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies directories as an operator does, and detects changes to them. */
public final class DirectoryCopies {

  private DirectoryCopies() {}

  /** A running node may delete files meanwhile, so a failed attempt is repeated. */
  public static void copy(Path source, Path target) throws IOException {
    ProcessBuilder copy = new ProcessBuilder("cp", "-a", source + "/.", target.toString());
    if (!Subprocess.run(copy).succeeded()) {
      assertTrue(Subprocess.run(copy).succeeded());
    }
  }

  /** The modification time of each file. */
  public static Map<Path, Long> times(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.collect(Collectors.toMap(path -> path, path -> path.toFile().lastModified()));
    }
  }
}
