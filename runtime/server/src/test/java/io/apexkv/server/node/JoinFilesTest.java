package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class JoinFilesTest {
  private static final List<Member> SERVERS =
      List.of(new Member(1, "a:7001"), new Member(4, "[::1]:7004"));
  private static final Superblock FIRST = Superblock.joined(new ClusterId(1, 2), 4, 8);

  @TempDir private Path directory;

  @Test
  void anInterruptedJoinGoesOnWithItsTokenAndNoNodeStartsBefore() throws Exception {
    long token;
    try (JoinFiles first = JoinFiles.begin(directory)) {
      token = first.token();
      refused("is in use", () -> JoinFiles.begin(directory));
    }
    Files.writeString(superblock(), "half written");
    refused("was interrupted", () -> DataDirectory.open(directory, 4, null));
    assertFalse(JoinFiles.isComplete(directory));
    try (JoinFiles second = JoinFiles.begin(directory)) {
      assertEquals(token, second.token());
      second.finish(FIRST, SERVERS);
    }
    assertEquals(SERVERS, JoinFiles.servers(directory));
    try (DataDirectory opened = DataDirectory.open(directory, 4, null)) {
      assertTrue(opened.superblock().has(Superblock.JOINED));
    }
  }

  @Test
  void aDirectoryThatHasJoinedNeverJoinsAgainEvenWithoutItsSuperblock() throws Exception {
    try (JoinFiles files = JoinFiles.begin(directory)) {
      files.finish(FIRST, SERVERS);
    }
    refused("is already formatted, for node 4", () -> JoinFiles.begin(directory));
    Files.delete(superblock());
    refused("is not empty", () -> JoinFiles.begin(directory));
  }

  @Test
  void aDamagedListOfServersIsNamed() throws Exception {
    assertEquals(List.of(), JoinFiles.servers(directory), "a founder has none");
    Files.writeString(directory.resolve("servers"), "nonsense\n");
    refused("can't be read as lines of host:port:id", () -> JoinFiles.servers(directory));
  }

  @Test
  void eachCopyOfTheListOfServersMendsTheOther() throws Exception {
    try (JoinFiles files = JoinFiles.begin(directory)) {
      files.finish(FIRST, SERVERS);
    }
    for (String name : List.of("servers", "servers.copy")) {
      Path file = directory.resolve(name);
      String intact = Files.readString(file);
      for (String damaged : List.of(intact.replace("7001", "7003"), intact.substring(0, 9), "")) {
        Files.writeString(file, damaged);
        assertEquals(SERVERS, JoinFiles.servers(directory));
        JoinedServers.repair(directory);
        assertEquals(intact, Files.readString(file));
      }
    }
  }

  private Path superblock() {
    return directory.resolve(FileNames.of(Superblock.FILE));
  }

  private static void refused(String words, Executable attempt) {
    String problem = assertThrows(StartRefused.class, attempt).problem();
    assertTrue(problem.contains(words), problem);
  }
}
