package io.apexkv.cli.local;

import static io.apexkv.cli.ApexRun.apex;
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
      apex("migrate", path("backup"), one, other).ended(0).said("migrated");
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
      run.said("is old: it has disk format version 1");
      run.said("'apex migrate FILE DIR...'");
      assertFalse(run.toString().contains("damaged"), run::toString);
    }
    apex("migrate", data, path("nodes/2")).ended(64).said("expected the name of the file");
    apex("migrate", path("backup"), data).ended(64).said("too few intact directories");
    apex("migrate", "--json", path("backup"), data, path("nodes/2"))
        .ended(0)
        .said("\"nodes\":[1,2]");
    apex("migrate", path("backup"), data, path("nodes/2")).ended(64).said("never overwrites");
    assertEquals(before, files(directory.resolve("nodes")));

    apex("restore", path("backup"), "--cluster=7", "--id=1", path("new")).ended(0).said("restored");
    apex("restore", path("backup"), "--dir", path("up")).ended(0).said("restored");

    flip(Path.of(data, WAL));
    apex("verify", data).ended(1).said("It is also damaged: " + WAL + " has a wrong checksum");
    ApexRun rest = apex("migrate", path("other"), data, path("nodes/2"), path("nodes/3"));
    rest.ended(0).said("is damaged and was left out");
  }

  @Test
  void upMigratesOnceBesideTheOldFiles() throws IOException {
    ReleasedArchive.unpack("cadcf2c8/up-killed", directory);
    ClusterFiles old = new ClusterFiles(directory.resolve("up"));
    ApexRun.on(old.root(), "restart", "all").ended(64).said("can only be migrated together");
    old.pid(2).writeThisProcess();
    up(old).ended(64).said("needs a migration, but node 2 runs");
    Files.delete(old.pid(2).file());
    Files.move(old.data(2), directory.resolve("away"));
    Wipe.delete(List.of(old.data(1)));
    up(old).ended(64).said("too few intact directories");
    Files.move(directory.resolve("away"), old.data(2));

    Map<Path, String> before = files(old.root());
    Files.createDirectories(old.migrating().data(1)); // what a killed migration leaves
    Files.writeString(old.migrating().data(1).resolve(SUPERBLOCK), "half");
    up(old).ended(64).said("Migrated");
    Map<Path, String> after = files(old.root());
    after.keySet().removeIf(file -> file.startsWith(old.migrated().root()));
    assertEquals(before, after);
    LocalCluster migrated = LocalCluster.read(old.migrated());
    assertEquals(LocalCluster.read(old).ports(), migrated.ports());
    assertEquals(Map.of("log-budget", "8589934592"), migrated.nodeOptions());
    assertFalse(up(old).out().contains("Migrated"));

    flip(old.data(3).resolve(SUPERBLOCK));
    up(old).ended(64).said("the old release has run");
    ApexRun.on(old.root(), "down", "--wipe", "--yes").ended(0).said("are gone");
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
}
