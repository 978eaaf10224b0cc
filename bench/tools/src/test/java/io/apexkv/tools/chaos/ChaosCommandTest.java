package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosCommandTest {

  @TempDir private Path directory;

  @Test
  void whatIsOutOfRangeIsRefusedWithTheRange() {
    refused("--seconds is 9, expected 10 to 3600.", "--seconds", "9");
    refused("--nodes is 2, expected 3 to 9.", "--nodes", "2");
    refused("--keys is 99, expected 100 to 10000.", "--keys", "99");
    refused("--clients is 3, expected 4 to 256.", "--clients", "3");
    refused("--rate is 399, expected 400 to 5000.", "--rate", "399");
  }

  @Test
  void optionsOfAClusterOfItsOwnDoNotGoWithServers() {
    refused("--nodes is for a cluster that", "--servers", "127.0.0.1:1", "--nodes", "3");
    refused("--keep is for a cluster that", "--servers", "127.0.0.1:1", "--keep");
    refused("--disks is for a cluster that", "--servers", "127.0.0.1:1", "--disks");
    refused("--disks does not go with --membership.", "--disks", "--membership");
    refused("'nonsense' is not an address", "--servers", "nonsense");
    refused("--seconds is 0, expected 1 to 3600.", "--servers", "h:1", "--seconds", "0");
  }

  @Test
  void whatCouldNotBeCheckedIsNotBegun() {
    refused(
        "are 18,000,000 operations. The check of more than 3,000,000",
        "--seconds",
        "3600",
        "--rate",
        "5000");
  }

  @Test
  void anUnknownSinIsNamedWithTheKnownOne() {
    refused(
        "'greed' is not a bug that clients can have: expected retry-under-new-session",
        "--client-bug",
        "greed");
  }

  @Test
  void aDirectoryThatHoldsAnythingIsRefusedAndLeftAsItIs() throws Exception {
    Files.createFile(directory.resolve("thesis.tex"));
    refused("is not empty: it holds 'thesis.tex'.", "--dir", directory.toString());
    assertEquals(Set.of("thesis.tex"), everythingBelow());
  }

  @Test
  void aFileIsNoDirectoryForARun() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    refused("is not a directory.", "--dir", file.toString());
    refused("can't make the directory", "--dir", file.resolve("below").toString());
  }

  @Test
  void aHistoryIsNotWrittenOverAFile() throws Exception {
    Path file = Files.writeString(directory.resolve("old.jsonl"), "precious");
    refusedInNewDirectory("already exists, and a history never overwrites", file);
    assertEquals("precious", Files.readString(file));
    assertEquals(Set.of("old.jsonl"), everythingBelow());
  }

  @Test
  void aHistoryThatCannotBeWrittenIsFoundBeforeAnythingStarts() throws Exception {
    refusedInNewDirectory("the history can't be written", directory.resolve("no/such.jsonl"));
    refusedInNewDirectory("where the nodes keep their data", newDirectory().resolve("cluster/x"));
    refusedInNewDirectory("exists, and", newDirectory());
    assertEquals(Set.of(), everythingBelow());
  }

  @Test
  void aHistoryMayLieInTheRunsNewDirectory() throws Exception {
    Path history = newDirectory().resolve("mine.jsonl");
    RunDirectory run = RunDirectory.make("chaos", newDirectory(), history, 1);
    assertEquals(history, run.history());
    assertEquals(Set.of("new", "new/run"), everythingBelow());
  }

  @Test
  void aRunThatTheDiskHasNoRoomForIsRefused() throws Exception {
    UserMistake mistake =
        assertThrows(
            UserMistake.class,
            () -> RunDirectory.make("chaos", newDirectory(), null, Long.MAX_VALUE));
    assertTrue(mistake.paragraph().contains("may write 7.9 EiB"), mistake::paragraph);
    assertEquals(Set.of(), everythingBelow());
  }

  /** Two directories that don't exist yet, so that both would have to be taken back. */
  private Path newDirectory() {
    return directory.resolve("new/run");
  }

  private void refusedInNewDirectory(String problem, Path history) {
    refused(problem, "--dir", newDirectory().toString(), "--history", history.toString());
  }

  private Set<String> everythingBelow() throws IOException {
    try (Stream<Path> below = Files.walk(directory)) {
      return below
          .filter(path -> !path.equals(directory))
          .map(path -> directory.relativize(path).toString())
          .collect(Collectors.toSet());
    }
  }

  private static void refused(String problem, String... options) {
    List<String> arguments = new ArrayList<>(List.of("chaos"));
    arguments.addAll(List.of(options));
    ApexRun.of(arguments).ended(ExitCodes.WRONG_USE).complained(problem);
  }
}
