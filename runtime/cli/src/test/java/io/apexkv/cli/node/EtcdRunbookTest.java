package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.DirectoryCopies;
import io.apexkv.cli.users.UserClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Address;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.server.node.Opened;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd's runbooks for restores and a lost quorum, with etcd's own tools, on {@code as-etcd}. */
@Tag("full")
@Tag("long")
@Timeout(600)
class EtcdRunbookTest {
  private static final String ROOT = "--user=root:top ";
  private static final String APP = "--user=app:secret ";
  private static final String GET = "get --print-value-only ";

  @TempDir Path root;
  @AutoClose private final Opened opened = new Opened();

  /** Commands in this process have chosen TLS. */
  @AfterEach
  void dialPlainAgain() {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
  }

  @BeforeAll
  static void requireTools() {
    assumeTrue(
        RunbookMember.isOnPath("etcd") && RunbookMember.isOnPath("etcdctl"),
        "etcd is not installed");
  }

  @Test
  void keysRevisionsLeasesAndLoginsMoveFromEtcdAndBack() throws Exception {
    Path tls = certificates();
    List<RunbookMember> all = members(tls, "a", "b", "c");
    RunbookMember first = all.getFirst();
    for (RunbookMember member : all) {
      member.startEtcd(member.initialFlags(all));
    }
    first.awaitCtl("put app/a 1");
    String lease = first.ctl("lease grant 3000").split(" ", -1)[1];
    run(first, "put app/a 2", "put --lease=" + lease + " app/leased 3", "put other 4");
    run(first, "put gone 5", "del gone", "role add app", "user add app:secret");
    run(first, "role grant-permission app readwrite app/ --prefix", "user grant-role app app");
    run(first, "role grant-permission app read m n", "role grant-permission app write w");
    run(first, "user add --no-password robot");
    enableAuth(first);
    String before = state(first, lease);

    Path there = save(first, ROOT);
    stop(all);
    for (RunbookMember member : all) {
      member.restore(there, all);
      member.start(member.initialFlags(all));
    }
    for (RunbookMember member : all) {
      assertEquals(before, state(member, lease));
    }
    run(first, APP + "put app/later 6", ROOT + "user add late:comer", APP + "del app/a");
    String after = state(first, lease);

    Path back = save(all.getLast(), ROOT);
    stop(all);
    for (RunbookMember member : all) {
      member.restore(back, all);
      member.startEtcd(member.initialFlags(all));
    }
    assertEquals(after, state(first, lease));
    assertEquals("late", first.ctl("--user=late:comer user get late").split("\\s+", -1)[1]);
    first.ctl(ROOT + "lease revoke " + lease);
    assertEquals("", first.ctl(ROOT + GET + "app/leased"));
  }

  @Test
  void aStoredPendingMarkerClosesThePeerPort() throws Exception {
    RunbookMember sole = members(null, "a").getFirst();
    sole.start(sole.initialFlags(List.of(sole)));
    sole.awaitCtl("put secret swordfish");
    enableAuth(sole);
    String[] get = {"cli", "--servers=" + sole.peerAddress, "--keyspace=etcd", "-c", "GET secret"};
    Deployment.await(() -> ApexRun.apex(get).says("may not read"));

    sole.ctl(ROOT + "auth disable");
    Deployment.await(() -> ApexRun.apex(get).says("swordfish"));
    UserClient users = new UserClient(List.of(sole.peerAddress));
    try (ClusterLink link = ClusterLink.await(List.of(sole.peerAddress), "etcd")) {
      int keyspace = link.keyspace();
      RoleRow enabled = new RoleRow(EtcdNames.authEnabled(keyspace), List.of());
      NodeConnector.configure(_ -> NodeDialer.PLAIN.asMember());
      // What 'auth enable' has stored in 0.3.0 below level 4.
      RoleRow pending = new RoleRow("etcd" + keyspace + "-peer-port-closing", List.of());
      users.change(table -> table.with(enabled).with(pending));
    } finally {
      NodeConnector.configure(_ -> NodeDialer.PLAIN);
    }
    Deployment.await(() -> ApexRun.apex(get).says("may not read"));
  }

  /** All that must survive a move. It also checks who is refused. */
  private static String state(RunbookMember member, String lease) throws Exception {
    String keys = member.awaitCtl(ROOT + "get --from-key a -w fields");
    member.tryCtl(GET + "app/leased").said("user name is empty");
    member.tryCtl("--user=app:wrong " + GET + "app/leased").said("authentication failed");
    member.tryCtl(APP + GET + "other").said("permission denied");
    member.tryCtl(APP + GET + "w").said("permission denied");
    member.tryCtl(APP + "put m 1").said("permission denied");
    return String.join(
        "\n",
        keys.replaceAll("\"(ClusterID|MemberID|RaftTerm)\".*", ""),
        member.ctl(APP + GET + "app/leased"),
        member.ctl(ROOT + "lease timetolive --keys " + lease).replaceAll("remaining\\S+", ""),
        member.ctl(ROOT + "user list"),
        member.ctl(ROOT + "role get app"));
  }

  @Test
  void aRestoreSurvivesKillsAndIsNeverRepeated() throws Exception {
    List<RunbookMember> all = members(null, "a", "b", "c");
    RunbookMember first = all.getFirst();
    first.startEtcd(first.initialFlags(List.of(first)));
    first.awaitCtl("put k old");
    for (int i = 1; i <= 300; i++) { // each lease takes the import one write
      HttpText.of(first.clientUrl + "/v3/lease/grant", "{\"TTL\":3000,\"ID\":" + i + "}");
    }
    enableAuth(first);
    Path snapshot = save(first, ROOT);
    stop(all);
    for (RunbookMember member : all) {
      member.restore(snapshot, all);
    }
    var untouched = DirectoryCopies.times(first.data.resolve("member"));

    first.start(List.of());
    first.awaitLog("there is no answer from");
    first.close();
    startAll(all);
    awaitImporter(all);
    stop(all);
    startAll(all);
    RunbookMember killed = awaitImporter(all);
    killed.close();
    RunbookMember survivor = all.get((all.indexOf(killed) + 1) % 3);
    survivor.awaitLog("serves the keyspace");
    survivor.tryCtl(GET + "k").said("user name is empty");
    assertPeerPortIsClosed(survivor);
    assertEquals("old", survivor.awaitCtl(ROOT + GET + "k"));
    assertTrue(survivor.ctl(ROOT + "lease list").startsWith("found 300 leases"));
    survivor.ctl(ROOT + "put k new");

    stop(all);
    assertEquals(untouched, DirectoryCopies.times(first.data.resolve("member")));
    Path original = killed.data;
    killed.useNewDirectory(); // a copy without the files' times
    assertTrue(
        Subprocess.run(new ProcessBuilder("cp", "-r", original.toString(), killed.data.toString()))
            .succeeded());
    startAll(all);
    for (RunbookMember member : all) {
      assertEquals("new", member.awaitCtl(ROOT + GET + "k"));
      assertFalse(member.log().contains("imports the snapshot"));
    }
    assertEquals(
        Files.getLastModifiedTime(killed.data.resolve("member/snap/db")),
        Files.getLastModifiedTime(killed.data.resolve("restored-from")));
  }

  @Test
  void aRestoreKeepsThePeerPortClosedAndTheLeasesFull() throws Exception {
    List<RunbookMember> all = members(null, "a");
    RunbookMember a = all.getFirst();
    a.startEtcd(a.initialFlags(all));
    a.awaitCtl("put k v");
    for (int i = 1; i <= 1000; i++) {
      HttpText.of(a.clientUrl + "/v3/lease/grant", "{\"TTL\":3000,\"ID\":" + i + "}");
    }
    a.ctl("del k");
    enableAuth(a);
    Path snapshot = save(a, ROOT);
    a.close();
    a.restore(snapshot, all);

    a.start(List.of());
    tryAnonymousWritesUntil(a, "imports the snapshot");
    a.close();
    a.start(List.of());
    long importingNanos = tryAnonymousWritesUntil(a, "has restored");
    tryAnonymousWritesUntil(a, "serves the keyspace");
    String lease = a.ctl(ROOT + "lease timetolive 1");
    long seconds = Duration.ofNanos(System.nanoTime() - importingNanos).toSeconds();
    long left = Long.parseLong(lease.replaceAll(".*remaining\\((\\d+)s.*", "$1"));
    assertTrue(left >= 3000 - seconds - 1, lease + " after " + seconds + " s");
    assertPeerPortIsClosed(a);
    a.tryCtl(ROOT + "watch k --rev=3").said("compacted"); // the deletion is not imported
  }

  /** Also ends once the member serves. Returns a time at which the log still lacked the words. */
  private static long tryAnonymousWritesUntil(RunbookMember member, String words) throws Exception {
    Address peer = Address.parse(member.peerAddress);
    long[] lackedNanos = {System.nanoTime()};
    Deployment.await(
        () -> {
          try (Socket socket = new Socket(peer.host(), peer.port())) {
            socket
                .getOutputStream()
                .write(
                    "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
            assertNotEquals('+', socket.getInputStream().read(), "an anonymous write succeeded");
          } catch (IOException _) {
            // The port is not open yet.
          }
          long nowNanos = System.nanoTime();
          String log = member.log();
          boolean isDone = log.contains(words) || log.contains("serves the keyspace");
          lackedNanos[0] = isDone ? lackedNanos[0] : nowNanos;
          return isDone;
        });
    return lackedNanos[0];
  }

  /** If the last import has finished before its kill, any member will do. */
  private static RunbookMember awaitImporter(List<RunbookMember> all) throws Exception {
    List<RunbookMember> found = new ArrayList<>();
    Deployment.await(
        () -> {
          for (RunbookMember member : all) {
            String log = member.log();
            if (log.contains("imports the snapshot") || log.contains("serves the keyspace")) {
              found.add(member);
            }
          }
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  @Test
  void whatCouldLoseOrMixDataIsRefused() throws Exception {
    List<RunbookMember> all = members(null, "a", "b");
    RunbookMember a = all.getFirst();
    RunbookMember b = all.getLast();
    List<RunbookMember> alone = List.of(a);
    a.startEtcd(a.initialFlags(alone));
    a.awaitCtl("put k 1");
    Path older = save(a, "");
    a.ctl("put k 2");
    Path newer = save(a, "");
    a.close();
    assertRefused(a.start(List.of()), "etcd has run");
    a.restore(older, alone);
    a.startEtcd(a.initialFlags(alone));
    a.awaitCtl("put k 3");
    a.close();
    assertRefused(a.start(List.of()), "etcd has run");
    assertFalse(Files.exists(a.data.resolve("apexkv")));

    a.restore(older, all);
    assertRefused(a.start(b.initialFlags(all)), "was restored for the member a");
    b.restore(newer, all);
    for (SpawnedNode node : List.of(a.start(List.of()), b.start(List.of()))) {
      assertRefused(node, "do not restore the same snapshot");
    }
    a.restore(newer, all);
    startAll(all);
    assertEquals("2", a.awaitCtl(GET + "k"));

    // The second restore goes from member to member, while the other one still runs.
    a.close();
    a.restore(older, all);
    a.start(List.of());
    a.awaitLog("still runs another cluster");
    b.close();
    Path used = b.data;
    b.restore(older, all);
    Files.move(used.resolve("member"), root.resolve("earlier"));
    Files.move(b.data.resolve("member"), used.resolve("member"));
    b.data = used;
    assertRefused(b.start(List.of()), "move the folder apexkv away");
    Files.move(used.resolve("apexkv"), root.resolve("aside"));
    b.start(List.of());
    assertEquals("1", b.awaitCtl(GET + "k"));

    // A sole member is restored on its old address, which the old cluster still dials.
    a.close();
    a.restore(newer, alone);
    a.start(a.initialFlags(all));
    assertEquals("2", a.awaitCtl(GET + "k"));
    a.ctl("put k 4");
    assertEquals(1, a.ctl("member list").lines().count());
    assertEquals("1", b.awaitCtl(GET + "--consistency=s k"));
  }

  @Test
  void aCopiedDatabaseIsRestoredWithAllOptionsAndGrows() throws Exception {
    List<RunbookMember> all = members(null, "a", "b");
    RunbookMember a = all.getFirst();
    RunbookMember b = all.getLast();
    a.startEtcd(a.initialFlags(List.of(a)));
    a.awaitCtl("put k old");
    save(a, ""); // it flushes the database
    a.close();
    String wal = "--wal-dir=" + root.resolve("wal");
    List<String> flags = new ArrayList<>(List.of("--skip-hash-check", wal));
    boolean bumps = RunbookMember.isOnPath("etcdutl"); // etcd 3.4 can't
    flags.addAll(bumps ? List.of("--bump-revision=1000", "--mark-compacted") : List.of());
    a.restore(a.data.resolve("member/snap/db"), List.of(a), flags.toArray(String[]::new));
    assertRefused(a.start(List.of()), "no log in member/wal or --wal-dir");
    a.start(a.initialFlags(List.of(a)), wal, "--initial-cluster-state=existing");
    String fields = a.awaitCtl("get --from-key a -w fields");
    assertTrue(fields.contains("\"Revision\" : " + (bumps ? 1002 : 2)), fields);
    assertTrue(fields.contains("\"Count\" : 1"), fields);
    a.ctl("put k new");
    add(a, b);
    assertEquals("new", b.awaitCtl(GET + "k"));
  }

  @Test
  void onlyRootSavesPasswordsAndTheDirectorysOwnerResetsRoot() throws Exception {
    List<RunbookMember> all = members(null, "a");
    RunbookMember a = all.getFirst();
    a.start(a.initialFlags(all));
    a.awaitCtl("put k v");
    run(a, "role add all", "user add app:secret", "user grant-role app all");
    a.ctl("role grant-permission all readwrite  --prefix");
    enableAuth(a);
    assertTrue(hasHashes(save(a, ROOT)));
    assertNotEquals(0, a.tryCtl(APP + "snapshot save " + root.resolve("refused.db")).exitCode());
    Path closed = Files.createFile(root.resolve("closed.db"));
    NodeConnector.configure(_ -> NodeDialer.PLAIN.as("root", "top"));
    try (ApexClient client = NodeConnector.client(List.of(a.peerAddress)).build()) {
      EtcdCopier.save(client::submit, Optional::empty, _ -> true, "etcd", closed, (_, _, _) -> {});
    }
    a.close();

    a.restore(closed, all);
    a.start(List.of());
    a.awaitLog("serves the keyspace");
    assertTrue(a.log().contains("can't log in with them: root"), a.log());
    a.tryCtl(GET + "k").said("user name is empty");
    a.tryCtl(ROOT + GET + "k").said("authentication failed");
    a.close();
    Path reset = Files.writeString(a.data.resolve("reset-root-password"), "\uFEFFtop\r\n");
    a.start(List.of());
    assertEquals("v", a.awaitCtl(ROOT + GET + "k"));
    assertFalse(Files.exists(reset));
  }

  @Test
  void aMemberThatRestartsBetweenDropAndImportStaysClosed() throws Exception {
    Path tls = certificates();
    List<RunbookMember> all = members(tls, "a");
    RunbookMember a = all.getFirst();
    a.start(a.initialFlags(all));
    a.awaitCtl("put k v");
    enableAuth(a);
    Path snapshot = save(a, ROOT);
    String node =
        " --servers=%s --cacert=%2$s/ca.pem --cert=%2$s/node.pem --key=%2$s/node-key.pem"
            .formatted(a.peerAddress, tls);
    ApexRun.apex(("keyspace drop etcd --yes" + node).split(" ")).ended(0);
    a.tryCtl("put k open").said("user name is empty");
    a.close();
    a.start(a.initialFlags(all));
    a.awaitLog("was dropped had authentication");
    ApexRun.apex(("import " + snapshot + node).split(" ")).ended(0);
    a.tryCtl(GET + "k").said("user name is empty");
    assertEquals("v", a.awaitCtl(ROOT + GET + "k"));
  }

  @Test
  void anImportClosesAnOpenPeerPortBeforeItsFirstKey() throws Exception {
    List<RunbookMember> all = members(null, "a");
    RunbookMember a = all.getFirst();
    a.startEtcd(a.initialFlags(all));
    a.awaitCtl("put k v");
    a.ctl("put " + "z".repeat(4000) + " unfit");
    enableAuth(a);
    Path unfit = save(a, ROOT);
    a.ctl(ROOT + "del --prefix z");
    Path fit = save(a, ROOT);
    a.close();
    for (Path snapshot : List.of(unfit, fit)) {
      a.close();
      a.useNewDirectory();
      a.start(a.initialFlags(all));
      a.awaitCtl("put empty store");
      String node = "--servers=" + a.peerAddress;
      ApexRun.apex("keyspace", "drop", "etcd", "--yes", node).ended(0);
      ApexRun.apex("import", snapshot.toString(), node).ended(snapshot.equals(fit) ? 0 : 1);
      assertPeerPortIsClosed(a);
    }
    assertEquals("v", a.awaitCtl(ROOT + GET + "k"));
  }

  private void assertPeerPortIsClosed(RunbookMember member) {
    ApexRun.apex("backup", root.resolve("backup").toString(), "--servers=" + member.peerAddress)
        .ended(64)
        .said("give --user root");
  }

  private static boolean hasHashes(Path snapshot) throws IOException {
    return Files.readString(snapshot, StandardCharsets.ISO_8859_1).contains("$2a$");
  }

  @Test
  void aSurvivorSavesASnapshotAndIsForcedIntoANewCluster() throws Exception {
    List<RunbookMember> all = members(null, "a", "b", "c");
    RunbookMember a = all.getFirst();
    RunbookMember b = all.get(1);
    RunbookMember c = all.getLast();
    String force = "--force-new-cluster";
    for (RunbookMember member : all) {
      member.start(member.initialFlags(all), force);
    }
    String lease = a.awaitCtl("lease grant 3000").split(" ", -1)[1];
    a.ctl("put --lease=" + lease + " k v");
    b.awaitCtl(GET + "k");
    c.awaitCtl(GET + "k");
    a.close();
    assertRefused(a.start(a.initialFlags(all), force), "start without the flag");
    a.start(a.initialFlags(all));
    a.awaitCtl("put other v");
    Deployment.await(() -> a.tryCtl("endpoint hashkv").exitCode() == 0);

    stop(List.of(b, c));
    Path running = save(a, "");
    a.close();

    a.start(a.initialFlags(all), force);
    a.awaitCtl("put k forced");
    assertEquals(1, a.ctl("member list").lines().count());
    b.start(b.initialFlags(all));
    c.start(c.initialFlags(all));
    a.close();
    a.start(a.initialFlags(all), force);
    assertEquals("forced", a.awaitCtl(GET + "k"));
    assertEquals(1, a.ctl("member list").lines().count());
    assertFalse(a.log().contains("a cluster of its own"), a.log());
    stop(List.of(b, c));
    b.useNewDirectory();
    add(a, b);
    assertEquals("forced", b.awaitCtl(GET + "k"));
    b.ctl("put k grown");

    c.restore(running, List.of(c));
    c.startEtcd(c.initialFlags(List.of(c)));
    assertEquals("v", c.awaitCtl(GET + "k"));
    assertTrue(c.ctl("lease timetolive " + lease).contains("TTL(3000s)"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForcedMemberThatHasLostItsUsersStillRequiresALogin(boolean losesAll) throws Exception {
    RunbookMember sole = members(null, "a").getFirst();
    sole.start(sole.initialFlags(List.of(sole)));
    sole.awaitCtl("put secret swordfish");
    Deployment.await(() -> usersVersion(sole) > 0); // so a restarted member waits for later tables
    enableAuth(sole);
    sole.awaitCtl(ROOT + "put later v");
    sole.close();
    corruptUsers(sole, losesAll);
    if (losesAll) {
      Files.writeString(sole.data.resolve("reset-root-password"), "top");
    }

    sole.start(sole.initialFlags(List.of(sole)), "--force-new-cluster");

    sole.awaitCtl(ROOT + "put secret again");
    assertTrue(sole.log().contains("changes of users were lost"), sole.log());
    assertEquals(1, sole.tryCtl(GET + "secret").exitCode());
    assertPeerPortIsClosed(sole);
  }

  @Test
  void aForcedMemberThatNeverHadUsersRequiresNoLogin() throws Exception {
    RunbookMember sole = members(null, "a").getFirst();
    sole.start(sole.initialFlags(List.of(sole)));
    sole.awaitCtl("put k v");
    Deployment.await(() -> usersVersion(sole) > 0);
    sole.awaitCtl("put later v");
    sole.close();
    corruptUsers(sole, true);

    sole.start(sole.initialFlags(List.of(sole)), "--force-new-cluster");

    sole.awaitCtl("put k again");
    assertTrue(sole.log().contains("a cluster of its own"), sole.log());
  }

  /** Corrupts the first or the last user table in the log. Each has the role reader. */
  private static void corruptUsers(RunbookMember member, boolean isFirst) throws IOException {
    try (var segments = Files.newDirectoryStream(member.data.resolve("apexkv"), "wal-*1")) {
      Path log = segments.iterator().next();
      byte[] bytes = Files.readAllBytes(log);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      bytes[isFirst ? text.indexOf("reader") : text.lastIndexOf("reader")]++;
      Files.write(log, bytes);
    }
  }

  private static long usersVersion(RunbookMember member) {
    return new UserClient(List.of(member.peerAddress)).newest().version();
  }

  /** A CA, and a certificate for servers and peers. etcd refuses those of {@code apex certs}. */
  private Path certificates() throws IOException {
    Path folder = Files.createDirectory(root.resolve("tls"));
    String create = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 ";
    for (String options :
        List.of(
            "-subj /CN=ca -keyout ca-key.pem -out ca.pem",
            "-subj /CN=member -keyout node-key.pem -out node.pem -CA ca.pem -CAkey ca-key.pem"
                + " -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1"
                + " -addext extendedKeyUsage=serverAuth,clientAuth")) {
      var openssl = new ProcessBuilder((create + options).split(" ")).directory(folder.toFile());
      assertTrue(Subprocess.run(openssl).succeeded());
    }
    return folder;
  }

  private List<RunbookMember> members(@Nullable Path tls, String... names) {
    List<RunbookMember> all = new ArrayList<>();
    for (String name : names) {
      all.add(new RunbookMember(root, name, tls));
      opened.add(all.getLast());
    }
    return all;
  }

  private static void add(RunbookMember sole, RunbookMember added) throws IOException {
    sole.ctl("member add " + added.name + " --peer-urls=" + added.peerUrl);
    added.start(added.initialFlags(List.of(sole, added)), "--initial-cluster-state=existing");
  }

  /** Without the flags of the first start, which a restored directory does not need. */
  private static void startAll(List<RunbookMember> all) throws IOException {
    for (RunbookMember member : all) {
      member.start(List.of());
    }
  }

  private static void stop(List<RunbookMember> all) throws InterruptedException {
    for (RunbookMember member : all) {
      member.close();
    }
  }

  private static void run(RunbookMember member, String... commands) throws IOException {
    for (String command : commands) {
      member.ctl(command);
    }
  }

  private static void enableAuth(RunbookMember member) throws IOException {
    run(member, "user add root:top", "user grant-role root root", "auth enable");
  }

  private Path save(RunbookMember member, String login) throws Exception {
    Path file = Files.createTempDirectory(root, "saved").resolve("snapshot.db");
    member.awaitCtl(login + "snapshot save " + file);
    return file;
  }

  private static void assertRefused(SpawnedNode node, String words) throws Exception {
    assertEquals(64, node.awaitExit(), node.errors());
    assertTrue(node.errors().replaceAll("\\s+", " ").contains(words), node.errors());
  }
}
