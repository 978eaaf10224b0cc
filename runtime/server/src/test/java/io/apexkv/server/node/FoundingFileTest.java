package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A founding can be interrupted anywhere, and never touches a directory that was used. */
class FoundingFileTest {

  private static final Superblock FIRST = Superblock.formatted(RunningNode.CLUSTER, 1, 1);

  @TempDir Path directory;

  @Test
  void anInterruptedFormatStartsNoNodeAndIsRepeated() throws Exception {
    try (FoundingFile file = FoundingFile.open(directory)) {
      file.save("token");
    }
    DataDirectory.writeSuperblock(directory.resolve(FileNames.of(Superblock.FILE)), FIRST);
    StartRefused refused =
        assertThrows(StartRefused.class, () -> DataDirectory.open(directory, 1, null));
    assertTrue(refused.problem().contains("was interrupted"), refused.problem());

    assertTrue(FoundingFile.isUnused(directory));
    try (FoundingFile file = FoundingFile.open(directory)) {
      assertEquals("token\n", file.saved());
      file.finish(FIRST);
    }
    DataDirectory.open(directory, 1, RunningNode.CLUSTER).close();
    assertFalse(FoundingFile.isUnused(directory));
    assertThrows(StartRefused.class, () -> FoundingFile.open(directory));
  }

  @Test
  void aDirectoryThatLostOnlyItsSuperblockIsNotEmpty() throws Exception {
    Files.createFile(directory.resolve("wal-0000000000000001"));
    assertFalse(FoundingFile.isUnused(directory));
    assertThrows(StartRefused.class, () -> FoundingFile.open(directory));
  }
}
