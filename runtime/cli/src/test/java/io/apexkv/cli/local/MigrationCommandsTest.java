package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.ReleasedArchive.ExpectedKey;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.Wipe;
import io.apexkv.kernel.store.Items;
import io.apexkv.server.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands do with real directories of disk format 1. No node starts here. */
@Tag("full")
class MigrationCommandsTest {

  private static final String WAL = "wal-0000000000000001";
  private static final String SUPERBLOCK = "superblock-0000000000000000";

  @TempDir private Path directory;

  @Test
  void everyMajorityHasEveryAcknowledgedWrite() throws Exception {
    requireInEveryMajority("cadcf2c8/nodes-diverged", "nodes/?");
    requireInEveryMajority("cadcf2c8/up-killed", "up/node-?/data");
  }

  private void requireInEveryMajority(String archive, String nodes) throws Exception {
    List<ExpectedKey> expected = ReleasedArchive.unpack(archive, directory);
    for (int node = 1; node <= 3; node++) {
      String one = path(nodes.replace("?", "" + node));
      String other = path(nodes.replace("?", "" + (1 + node % 3)));
      says(0, "with --old-clients", apex("migrate", path("backup"), one, other));
      Map<String, String> found = keysOf(directory.resolve("backup"));
      for (ExpectedKey key : expected) {
        String value = found.remove(key.key());
        if (value != null || !key.state().equals("unknown")) {
          assertEquals(key.state().equals("absent") ? null : key.value(), value, key::key);
        }
      }
      assertEquals(Map.of(), found);
      Files.delete(directory.resolve("backup"));
    }
  }

  @Test
  void commandsCallTheDirectoryOldAndLeaveItAlone() throws IOException {
    ReleasedArchive.unpack("cadcf2c8/nodes-diverged", directory);
    Map<Path, String> before = files(directory.resolve("nodes"));
    String data = path("nodes/1");
    String port = Ports.someFree(1).toString();
    for (ApexRun run :
        List.of(
            apex("verify", data),
            apex("inspect", data + "/" + WAL),
            apex("node", "--id", "1", "--port", port, "--data-dir", data))) {
      assertTrue(run.exitCode() != 0, run::toString);
      says(run.exitCode(), "is old: it has disk format version 1", run);
      says(run.exitCode(), "'apex migrate FILE DIR...'", run);
      assertFalse(run.toString().contains("damaged"), run::toString);
    }
    says(64, "expected the name of the file", apex("migrate", data, path("nodes/2")));
    says(64, "too few intact directories", apex("migrate", path("backup"), data));
    says(0, "\"nodes\":[1,2]", apex("migrate", "--json", path("backup"), data, path("nodes/2")));
    says(64, "never overwrites", apex("migrate", path("backup"), data, path("nodes/2")));
    assertEquals(before, files(directory.resolve("nodes")));

    says(0, "--old-clients", apex("restore", path("backup"), "--cluster=7", "--id=1", path("new")));
    says(0, "restored", apex("restore", path("backup"), "--dir", path("up")));
    assertTrue(Files.readString(directory.resolve("up/cluster")).contains("old-clients=true"));

    flip(Path.of(data, WAL));
    says(1, "It is also damaged: " + WAL + " has a wrong checksum", apex("verify", data));
    ApexRun rest = apex("migrate", path("other"), data, path("nodes/2"), path("nodes/3"));
    says(0, "is damaged and was left out", rest);
  }

  @Test
  void upMigratesOnceBesideTheOldFiles() throws IOException {
    ReleasedArchive.unpack("cadcf2c8/up-killed", directory);
    ClusterFiles old = new ClusterFiles(directory.resolve("up"));
    says(64, "can only be migrated together", ApexRun.on(old.root(), "restart", "all"));
    old.pid(2).writeThisProcess();
    says(64, "needs a migration, but node 2 runs", up(old));
    Files.delete(old.pid(2).file());
    Files.move(old.data(2), directory.resolve("away"));
    Wipe.delete(List.of(old.data(1)));
    says(64, "too few intact directories", up(old));
    Files.move(directory.resolve("away"), old.data(2));

    Map<Path, String> before = files(old.root());
    Files.createDirectories(old.migrating().data(1)); // what a killed migration leaves
    Files.writeString(old.migrating().data(1).resolve(SUPERBLOCK), "half");
    says(64, "Migrated", up(old));
    Map<Path, String> after = files(old.root());
    after.keySet().removeIf(file -> file.startsWith(old.migrated().root()));
    assertEquals(before, after);
    LocalCluster migrated = LocalCluster.read(old.migrated());
    assertEquals(LocalCluster.read(old).ports(), migrated.ports());
    assertEquals(Map.of("log-budget", "8589934592", "old-clients", "true"), migrated.nodeOptions());
    assertFalse(up(old).out().contains("Migrated"));

    flip(old.data(3).resolve(SUPERBLOCK));
    says(64, "the old release has run", up(old));
    says(0, "are gone", ApexRun.on(old.root(), "down", "--wipe", "--yes"));
    assertFalse(Files.exists(old.root()));
  }

  /** The number of groups is refused only after the migration, so no node starts. */
  private static ApexRun up(ClusterFiles files) {
    return ApexRun.on(files.root(), "up", "--groups", "9");
  }

  private static Map<String, String> keysOf(Path file) throws Exception {
    Map<String, String> keys = new TreeMap<>();
    try (BackupFile backup = BackupFile.open(file)) {
      backup.verify();
      backup.items(
          (buffer, at, length) -> {
            byte[] item = new byte[length];
            buffer.get(at, item);
            int value = Items.valueOffset(buffer, at) - at;
            keys.put(
                HexFormat.of().formatHex(item, Items.HEADER_BYTES, value),
                HexFormat.of().formatHex(item, value, length));
          });
    }
    return keys;
  }

  /** The size of each file, and when it was last written. */
  private static Map<Path, String> files(Path root) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }

  private static void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[100] ^= 1;
    Files.write(file, bytes);
  }

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private static ApexRun apex(String... words) {
    return ApexRun.of(List.of(words));
  }

  private static void says(int exitCode, String words, ApexRun run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    assertTrue((run.out() + run.err()).replaceAll("\\s+", " ").contains(words), run::toString);
  }
}
