package io.apexkv.console.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PathConverterTest {

  @Test
  void onlyALeadingTildeIsTheHomeDirectory() {
    assertTrue(PathConverter.of("~").isAbsolute());
    assertEquals(PathConverter.of("~").resolve("a b"), PathConverter.of("~/a b"));
    for (String literal : new String[] {"a/~/b", "~a", "./~/a"}) {
      assertEquals(Path.of(literal), PathConverter.of(literal));
    }
  }

  @Test
  void aTildeIsRefusedIfTheLiteralPathExists() throws IOException {
    Path literal = Files.createDirectories(Path.of("~", "data"));
    try {
      String said = assertThrows(UserMistake.class, () -> PathConverter.of("~/data")).paragraph();
      assertTrue(said.contains("'./~/data' exists"), said);
    } finally {
      Files.delete(literal);
      Files.delete(Path.of("~"));
    }
  }
}
