package io.apexkv.cli.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ./apex} does with Maven's local repository after a build that was interrupted. */
@Tag("full")
class DamagedDownloadsTest {

  @TempDir private Path repository;

  @Test
  void whatIsDamagedIsDeletedAndTheRestIsKept() throws Exception {
    byte[] jar = jar();
    Files.write(repository.resolve("whole.jar"), jar);
    Files.write(repository.resolve("cut.jar"), Arrays.copyOf(jar, jar.length / 2));
    Files.write(repository.resolve("empty.jar"), new byte[0]);
    byte[] withHole = jar.clone();
    Arrays.fill(withHole, 100, 200, (byte) 0);
    Files.write(repository.resolve("hole.jar"), withHole);
    Files.writeString(repository.resolve("whole.pom"), "<project>\n</project>\n");
    Files.writeString(repository.resolve("cut.pom"), "<project>\n<depend");
    Files.writeString(repository.resolve("notes.txt"), "");

    assertEquals(0, run());
    assertEquals(List.of("notes.txt", "whole.jar", "whole.pom"), files());
    assertEquals(1, run(), "nothing is left to do");
  }

  /** A jar whose one entry is stored as it is. */
  private byte[] jar() throws IOException {
    Path file = repository.resolve("whole.jar");
    try (OutputStream out = Files.newOutputStream(file);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      zip.setLevel(0);
      zip.putNextEntry(new ZipEntry("entry"));
      byte[] content = new byte[1000];
      Arrays.fill(content, (byte) 7);
      zip.write(content);
    }
    return Files.readAllBytes(file);
  }

  private int run() throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return new ProcessBuilder(
            java, "-Dmaven.repo.local=" + repository, "../../.mvn/DamagedDownloads.java")
        .inheritIO()
        .start()
        .waitFor();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(repository)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
