package io.apexkv.cli.asetcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
        "-heartbeat-interval 100 --experimental-initial-corrupt-check | etcdutl snapshot restore",
        "--auto-tls=0 --tls-min-version TLS1.2 --cipher-suites= | etcdutl snapshot restore",
        "--discovery-srv example.test | does not support",
        "--client-crl-file crl.pem | use http",
        "--peer-cert-allowed-cn a | use http",
        "--listen-peer-urls https://127.0.0.1:1 --peer-auto-tls --peer-client-cert-auth | verifies"
            + " no",
        "--listen-client-urls https://127.0.0.1:1 --client-cert-allowed-hostname a |"
            + " --trusted-ca-file",
        "--listen-peer-urls https://127.0.0.1:1,http://127.0.0.1:2 | one scheme",
        "--cipher-suites ECDHE-RSA-AES128-GCM-SHA256 | Go's names",
        "--cipher-suites TLS_RSA_WITH_RC4_128_SHA --tls-max-version TLS1.2 | no suite",
        "--cipher-suites TLS_AES_128_GCM_SHA256 --tls-min-version TLS1.3 | only to TLS 1.2",
        "--tls-min-version TLS1.3 --tls-max-version TLS1.2 | is above",
        "--tls-min-version TLS1.1 | TLS1.2 or TLS1.3",
        "--force-new-cluster | not a finished restore",
        "--client-cert-auth | use http",
        "--client-cert-auth=yes | true or false",
        "--client-cert-auth false | not a known flag",
        "--listen-peer-urls https://127.0.0.1:1 --peer-cert-file a --peer-key-file b |"
            + " --peer-trusted-ca-file",
        "--listen-client-urls tcp://a:1 | expected an http",
        "--listen-peer-urls unix://a:1 | peers use TCP",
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
        UserMistake.class, () -> new EtcdFlags(List.of(), Map.of("ETCD_PEER_CA_FILE", "f")));
  }

  @Test
  void aTxnLimitThatCannotBeReachedIsReported() {
    EtcdFlags flags = new EtcdFlags(List.of("--max-txn-ops=20000"), Map.of());
    var _ = new EtcdConfig(flags).endpoint();
    assertEquals(
        Set.of("--max-txn-ops (only above 8,192 steps in a Txn; keep the flag)"), flags.ignored());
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
    assertEquals(
        List.of("a", "b"),
        ofFile("peer-transport-security: {allowed-cn: [a, b]}").list("peer-cert-allowed-cn", ""));
    assertEquals(
        Set.of("--socket-reuse-port", "--colour"),
        ofFile("{socket-options: {reuse-port: true}, colour: red}").ignored());
    assertThrows(UserMistake.class, () -> ofFile("peer-transport-security: {allowed-cns: [a]}"));
    assertThrows(UserMistake.class, () -> ofFile("name: ["));
  }

  @Test
  void ofSeveralPeerUrlsEveryMemberChoosesTheSame() throws IOException {
    EtcdConfig config =
        new EtcdConfig(
            ofFile(
                """
                name: a
                listen-peer-urls: http://127.0.0.1:1,http://192.0.2.1:1
                initial-advertise-peer-urls: http://127.0.0.1:1,http://192.0.2.1:1
                initial-cluster: b=http://z:1,b=http://y:1,a=http://192.0.2.1:1,a=http://127.0.0.1:1,
                """));
    assertEquals(List.of("192.0.2.1:1", "y:1"), config.initialCluster());
    assertTrue(config.nodeArguments().contains("--bind=192.0.2.1"));
    assertEquals(
        List.of(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 1)),
        config.otherPeerListeners());
  }

  @Test
  void theInitialClusterMayHaveAnotherNameOfTheHost() throws IOException {
    assertTrue(
        prepare("--initial-cluster=default=http://127.0.0.1:2380")
            .contains("--peers=127.0.0.1:2380:1"));
  }

  @Test
  void aPlainUrlBesideClientCertificatesGetsAWarning() throws IOException {
    Path ca = directory.resolve("ca.pem");
    new CertFolder(directory).issueClient("app", 1);
    EtcdFlags flags =
        ofFile(
            """
            data-dir: %s
            listen-client-urls: https://127.0.0.1:1,http://127.0.0.1:2
            listen-metrics-urls: http://127.0.0.1:3
            client-transport-security:
              {auto-tls: true, client-cert-auth: true, trusted-ca-file: %s, ca-file: %<s}
            """
                .formatted(directory, ca));
    assertEquals(3, new EtcdConfig(flags).endpoint().listeners().size());
    assertEquals(
        Set.of(
            "--client-cert-auth (only at http://127.0.0.1:2)",
            "--ca-file (--trusted-ca-file replaces it)"),
        flags.ignored());
  }

  @Test
  void peersRefuseAVersionThatTheyCannotUse() throws IOException {
    EtcdConfig config =
        new EtcdConfig(
            ofFile(
                """
                data-dir: %s
                listen-peer-urls: https://127.0.0.1:1
                peer-transport-security: {auto-tls: true}
                tls-max-version: TLS1.2
                """
                    .formatted(directory)));
    String error = assertThrows(UserMistake.class, config::peerTls).toString();
    assertTrue(error.contains("only TLS 1.3"), error);
  }

  @Test
  void tokensExpireAsInEtcd() {
    assertEquals(
        new AuthSettings(false, Secrets.BCRYPT_COST, Duration.ofMinutes(5), true),
        EtcdAuthFlags.of(
            new EtcdFlags(
                List.of("--auth-token=simple", "--bcrypt-cost=0", "--client-cert-auth"),
                Map.of())));
    assertEquals(
        new AuthSettings(false, 12, Duration.ofSeconds(5), false),
        auth("--auth-token-ttl=5", "--bcrypt-cost=12"));
    assertEquals(Duration.ofMinutes(5), auth("--auth-token-ttl=0").tokenTtl());
    for (String flag :
        List.of("--auth-token=jwt,sign-method=HS256", "--auth-token-ttl=5m", "--bcrypt-cost=32")) {
      assertThrows(UserMistake.class, () -> auth(flag));
    }
  }

  private static AuthSettings auth(String... flags) {
    return new EtcdConfig(new EtcdFlags(List.of(flags), Map.of())).endpoint().auth();
  }

  private EtcdFlags ofFile(String text) throws IOException {
    return new EtcdFlags(
        List.of(
            "--name=a", "--config-file=" + Files.writeString(directory.resolve("etcd.yaml"), text)),
        Map.of());
  }

  @Test
  void theVersionHasEtcdsLine() {
    ApexRun.apex("as-etcd", "--version").ended(0).printed("ApexKV ", "\netcd Version: 3.7.1\n");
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
  void anOlderDirectoryIsClosedToOtherUsers() throws Exception {
    Path data = Files.createDirectory(directory.resolve("apexkv"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    prepare("--name=default");
    assertTrue(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)).endsWith("---"));
  }

  @Test
  void anHttpMemberIgnoresPeerCertificatesThatItCannotRead() {
    EtcdFlags flags =
        new EtcdFlags(List.of("--data-dir=" + directory, "--peer-cert-file=missing"), Map.of());
    assertFalse(new EtcdConfig(flags).peerTls().isOn());
    assertTrue(flags.ignored().toString().contains("--peer-cert-file"), flags.ignored().toString());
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
