package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The production Java files of all modules, for rules that class files can't show. */
final class ProductionSources {

  private ProductionSources() {}

  static List<Path> all() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> folders = Files.walk(Path.of(".."), 2)) {
      for (Path root : folders.map(f -> f.resolve("src/main")).filter(Files::exists).toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    assertFalse(sources.isEmpty());
    return sources;
  }
}
