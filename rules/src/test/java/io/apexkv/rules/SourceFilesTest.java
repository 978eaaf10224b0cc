package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceFilesTest {

  private static final Path REPOSITORY = Path.of("..");

  @TempDir Path offenders;

  @Test
  void oneNameMeansOneThing() throws IOException {
    assertEquals(List.of(), new SourceFiles(REPOSITORY).withSameName());
  }

  @Test
  void aNameInTwoModulesIsFound() throws IOException {
    Path one = write("a/src/main/java/Node.java");
    Path two = write("b/src/main/java/Node.java");
    write("b/src/test/java/Node.java");
    assertEquals(List.of(one, two), new SourceFiles(offenders).withSameName());
  }

  private Path write(String name) throws IOException {
    Path file = offenders.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.createFile(file);
  }
}
