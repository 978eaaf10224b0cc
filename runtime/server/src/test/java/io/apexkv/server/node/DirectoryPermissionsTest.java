package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryPermissionsTest {
  @TempDir Path directory;

  @BeforeEach
  void openToAll() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String permissions() throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }

  @Test
  void onlyItsOwnerCanReadARecording() throws Exception {
    Path file = directory.resolve("recording");
    RecordingFile.create(file).close();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void otherUsersCannotReadAFormattedDirectory() throws Exception {
    DataDirectory.format(directory, new ClusterId(1, 2), 1, 1);
    assertEquals("rwxr-x---", permissions());
  }

  @Test
  void aRejectedDirectoryIsUnchanged() throws Exception {
    Files.createFile(directory.resolve("notes"));
    assertThrows(
        StartRefused.class, () -> DataDirectory.format(directory, new ClusterId(1, 2), 1, 1));
    assertEquals("rwxr-xr-x", permissions());
  }
}
