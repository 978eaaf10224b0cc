package io.apexkv.console.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileNameTest {

  private static final String UMLAUT_AS_LATIN_1 = ByteText.of(new byte[] {'f', (byte) 0xfc, 'r'});

  @TempDir private Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void aNameOfAnyBytesIsAFile() throws IOException {
    Path file = FileName.of(directory + "/" + UMLAUT_AS_LATIN_1);
    Files.writeString(file, "here");
    assertEquals("here", Files.readString(FileName.of(directory + "/" + UMLAUT_AS_LATIN_1)));
    assertEquals(directory + "/" + UMLAUT_AS_LATIN_1, FileName.text(file));
    assertFalse(FileName.isSayable(file));
    assertTrue(FileName.isSayable(directory));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aRelativeNameIsOneHere() {
    Path file = FileName.of(UMLAUT_AS_LATIN_1 + "/x y%");
    assertTrue(file.startsWith(Path.of("").toAbsolutePath()), file::toString);
    assertTrue(file.endsWith("x y%"), file::toString);
  }

  @Test
  void anOrdinaryNameStaysAsItWasGiven() {
    assertEquals(Path.of("a b/c"), FileName.of("a b/c"));
    assertEquals("a b/c", FileName.text(Path.of("a b/c")));
    assertThrows(InvalidPathException.class, () -> FileName.of("a\0"));
  }
}
