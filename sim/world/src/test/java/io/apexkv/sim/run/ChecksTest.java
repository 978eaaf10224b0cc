package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChecksTest {

  private static final Pattern NAME = Pattern.compile("(?:String NAME = |super\\()\"([a-z-]+)\"");

  @Test
  void everyCheckInTheSourcesIsNamedByAFeature() throws IOException {
    SortedSet<String> checks = new TreeSet<>(List.of("determinism", "false-death", "death-seen"));
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        NAME.matcher(Files.readString(file)).results().forEach(each -> checks.add(each.group(1)));
      }
    }
    assertEquals(List.copyOf(checks), Features.CHECKS);
  }
}
