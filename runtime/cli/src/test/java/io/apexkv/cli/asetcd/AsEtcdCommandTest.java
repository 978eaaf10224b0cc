package io.apexkv.cli.asetcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AsEtcdCommandTest {
  @TempDir Path directory;

  /** The directory is etcd's, so none of these can start a node. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-heartbeat-interval 100 --experimental-initial-corrupt-check | apex import",
        "--auto-tls=0 --tls-min-version TLS1.2 --cipher-suites= | apex import",
        "--peer-auto-tls | does not support",
        "--client-crl-file crl.pem | does not support",
        "--force-new-cluster | does not support",
        "--force-new-cluster | refound",
        "--client-cert-auth | use http",
        "--client-cert-auth=yes | true or false",
        "--client-cert-auth false | not a known flag",
        "--listen-peer-urls https://127.0.0.1:1 --peer-cert-file a --peer-key-file b |"
            + " --peer-trusted-ca-file",
        "--listen-client-urls unix://a:1 | expected an http",
        "--listen-client-urls http://127.0.0.1:1 | --advertise-client-urls",
        "--max-txn-ops 0 | a positive number",
        "--name | has no value"
      })
  void aMistakeIsExplainedAndChangesNothing(String flags, String words) throws IOException {
    Path member = Files.createDirectory(directory.resolve("member"));
    ApexRun.apex(
            Stream.concat(
                    Stream.of("as-etcd", "--data-dir=" + directory), Stream.of(flags.split(" ")))
                .toArray(String[]::new))
        .ended(64)
        .said(words);
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(member), files.toList());
    }
  }

  @Test
  void flagsOverrideVariables() {
    EtcdFlags flags =
        new EtcdFlags(
            List.of("--name", "a", "--max-wals=5"),
            Map.of("ETCD_NAME", "b", "ETCD_DATA_DIR", "d", "ETCD_VER", "3"));
    assertEquals(List.of("a", "d"), List.of(flags.get("name", ""), flags.get("data-dir", "")));
    assertEquals(Set.of("--max-wals", "ETCD_VER"), flags.ignored());
    assertThrows(
        UserMistake.class, () -> new EtcdFlags(List.of(), Map.of("ETCD_PEER_CRL_FILE", "f")));
  }

  @Test
  void aFileReplacesAllFlags() throws IOException {
    EtcdFlags flags =
        ofFile(
            """
            wal-dir:
            watch-progress-notify-interval: 5000000000
            peer-transport-security: {client-cert-auth: true, auto-tls: false, allowed-cn: []}
            """);
    assertFalse(flags.isSet("name"));
    assertTrue(flags.isSet("peer-client-cert-auth"));
    assertEquals(Duration.ofSeconds(5), new EtcdConfig(flags).endpoint().progressInterval());
    assertThrows(UserMistake.class, () -> ofFile("peer-transport-security: {allowed-cn: [a]}"));
    assertThrows(UserMistake.class, () -> ofFile("name: ["));
  }

  private EtcdFlags ofFile(String text) throws IOException {
    return new EtcdFlags(
        List.of(
            "--name=a", "--config-file=" + Files.writeString(directory.resolve("etcd.yaml"), text)),
        Map.of());
  }

  @Test
  void theInitialClusterCountsOnlyAtTheFirstStart() throws IOException {
    List<String> first = prepare("--initial-cluster=default=http://localhost:2380,a=http://a:1");
    assertTrue(first.containsAll(List.of("--id=2", "--peers=a:1:1,localhost:2380:2")));
    Files.createFile(Files.createDirectory(directory.resolve("apexkv")).resolve("data"));
    assertTrue(first.remove("--bootstrap=true"));
    assertEquals(first, prepare("--initial-cluster-state=existing"));
  }

  @Test
  void aDirectoryThatWasRestoredForAnotherMemberNamesTheRightId() throws Exception {
    DataDirectory.format(directory.resolve("apexkv"), RunningNode.CLUSTER, 1, 1);
    String list = "--initial-cluster=default=http://localhost:2380,";
    String error = assertThrows(UserMistake.class, () -> prepare(list + "a=http://a:1")).toString();
    assertTrue(error.contains("use --id 2"), error);
    assertTrue(prepare(list + "z=http://z:1").contains("--id=1"));
  }

  @Test
  void aRestoreReplacesTheSavedInitialCluster() throws Exception {
    String list = "--initial-cluster=default=http://localhost:2380,";
    assertTrue(prepare(list + "a=http://a:1").contains("--id=2"));
    var groups = List.of(new Superblock.HardState(1, 1, 0));
    DataDirectory.format(
        directory.resolve("apexkv"),
        Superblock.restored(RunningNode.CLUSTER, 1, 1, groups),
        () -> {});
    assertTrue(prepare(list + "z=http://z:1").contains("--id=1"));
    assertFalse(Files.exists(directory.resolve("initial-cluster")));
  }

  private List<String> prepare(String flag) throws IOException {
    return new MemberDataDirectory(
            new EtcdConfig(new EtcdFlags(List.of("--data-dir=" + directory, flag), Map.of())))
        .prepare();
  }
}
