package io.apexkv.cli.offline;

import static io.apexkv.cli.ApexRun.apex;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.offline.UsedDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code apex verify} and {@code apex inspect} on the directory of a node that was stopped. */
class OfflineCommandsTest {

  private static final String SUPERBLOCK = "superblock-0000000000000000";
  private static final String LOG_FILE = "wal-0000000000000001";

  @TempDir static Path temporary;
  private static Path data;
  private static String snapshot = "";

  @BeforeAll
  static void runANode() throws Exception {
    data = temporary.resolve("data");
    UsedDirectory.make(data);
    snapshot = FileNames.of(UsedDirectory.newestSnapshot(data));
  }

  private static ApexRun inspect(String file, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addFirst("inspect");
    arguments.add(data.resolve(file).toString());
    return ApexRun.of(arguments);
  }

  @Test
  void anIntactDirectoryIsSaidToBeIntact() {
    ApexRun run = apex("verify", data.toString()).ended(ExitCodes.OK);
    assertTrue(run.out().startsWith("Intact: node 1 would start. Its log has "), run::out);
    apex("verify", "--json", data.toString()).printed("\"damages\":[],\"wouldStart\":true}");
  }

  @Test
  void damageIsNamedWithItsPlaceAndWhatToDo() throws Exception {
    Path copy = temporary.resolve("damaged");
    UsedDirectory.copy(data, copy);
    FileId end = UsedDirectory.endOfLog(data);
    String name = FileNames.of(end);
    try (RandomAccessFile file = new RandomAccessFile(copy.resolve(name).toFile(), "rw")) {
      file.write(new byte[] {1, 2, 3});
    }
    ApexRun run = apex("verify", copy.toString()).ended(ExitCodes.FAILED);
    List<String> lines = run.out().lines().toList();
    assertTrue(lines.getFirst().startsWith(name + ", offset 0, "), run::out);
    assertTrue(lines.get(1).startsWith("  These bytes are damaged. Batch 1."), run::out);
    assertTrue(run.out().contains("\nNode 1 would start"), run::out);
    assertTrue(lines.stream().allMatch(line -> line.length() <= 80), run::out);
    ApexRun json = apex("verify", "--json", copy.toString());
    String damage = "\"damages\":[{\"file\":\"" + name + "\",\"offset\":0,";
    assertTrue(json.out().contains(damage), json::out);

    for (FileId superblock : Superblock.FILES) {
      flip(copy.resolve(FileNames.of(superblock)), 40);
      flip(copy.resolve(FileNames.of(superblock)), Superblock.SLOT_BYTES + 40);
    }
    apex("verify", copy.toString())
        .ended(ExitCodes.FAILED)
        .said("would not start")
        .said("Leave this node down");
    apex("verify", "--json", copy.toString()).printed("\"wouldStart\":false,\"refusal\":\"");
  }

  @Test
  void inspectNamesTheDamageThatVerifyNames() throws Exception {
    long newest = UsedDirectory.newestSnapshot(data).id();
    String older = FileNames.of(new FileId(FileId.Kind.SNAPSHOT, newest ^ 1));
    Path copy = temporary.resolve("flipped");
    UsedDirectory.copy(data, copy);
    for (String name : List.of(SUPERBLOCK, snapshot, older)) {
      Path file = copy.resolve(name);
      for (int offset : new int[] {0, name.equals(SUPERBLOCK) ? 65_536 : 8192}) {
        flip(file, offset + 20);
        apex("verify", copy.toString())
            .ended(ExitCodes.FAILED)
            .printed(name + ", offset " + offset);
        apex("inspect", file.toString()).ended(ExitCodes.FAILED).printed("bytes are damaged");
        apex("inspect", "--json", file.toString()).printed("\"damages\":[{\"offset\":" + offset);
        flip(file, offset + 20);
      }
    }
  }

  private static void flip(Path path, long offset) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(offset);
      int before = file.read();
      file.seek(offset);
      file.write(before ^ 1);
    }
  }

  @Test
  void verifyNamesDamageOfTheSmallFiles() throws Exception {
    Path copy = temporary.resolve("small");
    UsedDirectory.copy(data, copy);
    ChecksummedTextFile.write(copy.resolve("address"), "host:7001\n");
    ChecksummedTextFile.write(copy.resolve("servers.copy"), "host:7001:1\n");
    Files.writeString(copy.resolve("servers"), "host:7001:1\n");
    for (String name : List.of("address", "servers", "servers.copy")) {
      flip(copy.resolve(name), 3);
      apex("verify", copy.toString()).ended(ExitCodes.FAILED).printed(name + "\n", "would start");
      apex("verify", "--json", copy.toString()).printed("\"damages\":[{\"file\":\"" + name + "\"");
      flip(copy.resolve(name), 3);
    }
    Files.writeString(copy.resolve("address"), ""); // as after a crash
    apex("verify", copy.toString()).ended(ExitCodes.OK);

    Files.writeString(copy.resolve("servers"), "nonsense\n");
    flip(copy.resolve("servers.copy"), 3);
    apex("verify", copy.toString()).ended(ExitCodes.FAILED).printed("would not start");
  }

  @Test
  void eachKindOfFileIsExplained() {
    ApexRun superblock =
        inspect(SUPERBLOCK).printed("boot counter    1\n", "GROUP  TERM  VOTED FOR  REPLICA\n");
    ApexRun log = inspect(LOG_FILE).printed("segment        1\n");
    ApexRun state = inspect(snapshot).printed("keys           40\n");
    for (ApexRun run : List.of(superblock, log, state)) {
      assertEquals(ExitCodes.OK, run.exitCode(), run::toString);
      assertTrue(run.out().lines().allMatch(line -> line.length() <= 80), run::out);
    }
  }

  @Test
  void programsGetOneObjectAndOnRequestOneForEachBatchOrKey() {
    ApexRun log = inspect(LOG_FILE, "--json");
    assertEquals(1, log.out().lines().count());
    assertTrue(log.out().startsWith("{\"kind\":\"log file\",\"state\":\"used\","), log::out);
    ApexRun batches = inspect(LOG_FILE, "--json", "--all");
    String first = "{\"batch\":\"1.1\",\"offset\":0,\"bytes\":4096,\"records\":[{\"group\":1,";
    assertTrue(batches.out().startsWith(first), batches::out);
    ApexRun keys = inspect(snapshot, "--json", "--all");
    assertEquals(41, keys.out().lines().count());
    assertTrue(keys.out().contains(",\"valueBytes\":100000,\"key\":\"key-7\"}\n"), keys::out);
  }

  @Test
  void wrongPathsAreExplained() throws IOException {
    assertRefused(apex("verify", temporary.toString()), "is not a data directory");
    assertRefused(apex("inspect", data.toString()), "./apex verify " + data);
    assertRefused(inspect("wal-0000000000000099"), "there is no file");
    assertRefused(inspect("lock"), "is not a data file");
    Path alone = Files.createDirectory(temporary.resolve("alone")).resolve(LOG_FILE);
    Files.createFile(alone);
    assertRefused(apex("inspect", alone.toString()), "there is no superblock in");
  }

  private static void assertRefused(ApexRun run, String why) {
    run.ended(ExitCodes.WRONG_USE).complained(why);
    assertEquals("", run.out());
  }

  @Test
  void exportReadsACorruptSnapshotUpToItsCorruption() throws Exception {
    Path copy = temporary.resolve("unloadable");
    UsedDirectory.copy(data, copy);
    List<String> all = export(copy, "all.jsonl");
    flip(copy.resolve(snapshot), 350_000);
    flip(copy.resolve(snapshot), 350_000 + UsedDirectory.PARITY_STRIDE_BYTES);
    List<String> withOlder = export(copy, "older.jsonl");
    long older = UsedDirectory.newestSnapshot(data).id() ^ 1;
    Files.delete(copy.resolve(FileNames.of(new FileId(FileId.Kind.SNAPSHOT, older))));

    List<String> front = export(copy, "front.jsonl");
    assertTrue(front.size() >= 3 && front.size() < all.size(), "values have 100,000 bytes");
    assertEquals(all.subList(0, front.size()), front);
    assertEquals(front, withOlder.subList(0, front.size()));
    assertEquals(withOlder.stream().distinct().toList(), withOlder);
    apex("export", "--data-dir", copy.toString()).ended(64);
  }

  private static List<String> export(Path directory, String name) throws IOException {
    Path file = temporary.resolve(name);
    apex("export", "--data-dir", directory.toString(), "--partition", "1", file.toString())
        .ended(2)
        .printed("may be missing, outdated");
    return Files.readAllLines(file).stream().filter(line -> !line.contains("apexkv")).toList();
  }
}
