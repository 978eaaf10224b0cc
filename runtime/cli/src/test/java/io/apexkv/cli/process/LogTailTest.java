package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {

  @TempDir private Path directory;
  private Path log;

  @BeforeEach
  void begin() throws IOException {
    log = directory.resolve("log");
    append("a\nb\n");
  }

  @Test
  void nothingIsMissedWhenTheLogGoesOnInANewFile() throws Exception {
    LogTail tail = LogTail.fromEnd(log);
    append("c\n");
    assertEquals(List.of("c"), tail.added());
    append("d\n");
    rotate();
    append("e\n");
    assertEquals(List.of("d", "e"), tail.added());
    append("f\n");
    assertEquals(List.of("f"), tail.added());
    assertEquals(List.of(), tail.added());
  }

  @Test
  void theLastLinesMayBeInThePartBefore() throws Exception {
    rotate();
    append("c\n");
    assertEquals(List.of("b", "c"), LogTail.last(log, 0, 2));
    assertEquals(List.of("a", "b", "c"), LogTail.last(log, 0, 9));
    assertEquals(List.of(), LogTail.last(log, 0, 0));
  }

  @Test
  void whatWasSaidSinceAMomentIsFoundAfterTheFileWasChanged() throws Exception {
    long mark = LogTail.size(log);
    append("c\n");
    assertEquals(List.of("c"), LogTail.last(log, mark, 9));
    rotate();
    append("d\n");
    assertEquals(List.of("c", "d"), LogTail.last(log, mark, 9));
  }

  @Test
  void whereThereIsNoFileThereAreNoLines() throws Exception {
    assertEquals(List.of(), LogTail.last(directory.resolve("none"), 0, 9));
    assertEquals(List.of(), LogTail.fromEnd(directory.resolve("none")).added());
  }

  private void append(String text) throws IOException {
    Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private void rotate() throws IOException {
    Files.move(log, directory.resolve("log.1"));
  }
}
