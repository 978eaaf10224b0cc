package io.apexkv.etcd.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.users.UserClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.LeaseState;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.tools.trial.ScratchCluster;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies between a real etcd and a real node. {@code .ci/etcd move} has TLS and Kubernetes. */
@Tag("full")
@Tag("long")
@Timeout(300)
@SuppressWarnings("NullAway.Init") // JUnit fills the fields
class EtcdCopyEndToEndTest {

  @TempDir private static Path home;
  private static ScratchCluster cluster;
  private static ApexClient client;

  @TempDir private Path place;
  private LoneEtcd etcd;

  @BeforeAll
  static void startCluster() throws IOException {
    assumeTrue(LoneEtcd.isOnPath("etcd") && LoneEtcd.isOnPath("etcdctl"), "etcd is not installed");
    cluster = ScratchCluster.start(home, 1, Map.of("memory", "512m"));
    client =
        ApexClient.builder(cluster.addresses().getFirst()).timeout(Duration.ofMinutes(1)).build();
  }

  @AfterAll
  static void stopCluster() throws IOException {
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  @BeforeEach
  void startEtcd() throws Exception {
    etcd = new LoneEtcd(place.resolve("source"), null);
    etcd.put("first", 1, 0);
  }

  @AfterEach
  void stopEtcd() {
    etcd.close();
  }

  @Test
  void keysLeasesAndTheRevisionGoThereAndBack() throws Exception {
    etcd.grant(7, 3000);
    etcd.grant(8, 4000);
    for (int revision = 0; revision < 30; revision++) { // enough for two levels of branches
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int key = 0; key < 100; key++) {
        puts.addSuccessBuilder()
            .setRequestPut(LoneEtcd.putOf(key + "/" + revision % 25, 30 * key, 7));
      }
      etcd.keys.txn(puts.build());
    }
    etcd.put("\0", 0, 0);
    etcd.put("k".repeat(3072), 3 << 19, 0);
    etcd.delete("first"); // so no key has the newest revision
    RangeResponse before = etcd.all();

    load("trip", "--json").ended(0).printed("\"imported\":2502", "\"leases\":2", "\"revision\":35");
    load("trip").ended(64).complained("exists");
    Path file = place.resolve("back.db");
    apex("export", "--etcd-snapshot", "--keyspace", "trip", file.toString()).ended(0);

    assertEquals(-1, Files.mismatch(file, throughSnapshot("history")));
    etcd.compact(35);
    assertEquals(-1, Files.mismatch(file, throughSnapshot("compact")));
    // This checks every page.
    assertEquals(
        0, new ProcessBuilder("etcdctl", "snapshot", "status", file.toString()).start().waitFor());
    try (LoneEtcd back = new LoneEtcd(place.resolve("back"), file)) {
      assertTrue(before.getKvsList().equals(back.all().getKvsList()), "the keys differ");
      assertEquals(List.of(3000L, 4000L), List.of(back.leaseSeconds(7), back.leaseSeconds(8)));
      assertEquals(37, back.put("next", 1, 0), "the export has added an empty revision");
      back.revoke(7);
      back.compact(38);
      assertEquals(3, back.all().getCount());
    }
  }

  @Test
  void etcdsWatchFromTheExportedRevisionGetsItsDeletions() throws Exception {
    etcd.grant(7, 3000);
    etcd.put("a", 1, 7);
    etcd.put("b", 1, 7);
    load("deleted").ended(0);
    HistoryCalls calls = new HistoryCalls(client::submit, find("deleted").id());
    long last = BlockingKeyspace.<Long>await(then -> calls.revoke(7, then));
    Path file = place.resolve("deleted.db");
    apex("export", "--etcd-snapshot", "--keyspace", "deleted", file.toString()).ended(0);
    try (LoneEtcd back = new LoneEtcd(place.resolve("back"), file)) {
      assertEquals(1, back.all().getCount());
      assertEquals(last + 1, back.put("next", 1, 0));
      assertEquals(
          List.of("DELETE a 5", "DELETE b 5", "PUT next 6"),
          back.watch(last).getEventsList().stream()
              .map(
                  event ->
                      "%s %s %s"
                          .formatted(
                              event.getType(),
                              event.getKv().getKey().toStringUtf8(),
                              event.getKv().getModRevision()))
              .toList());
    }
  }

  @Test
  void aWatchFromAnImportedRevisionFailsAsCompacted() throws Exception {
    etcd.delete("first");
    load("gap").ended(0).printed("revision 3");
    assertNull(BlockingKeyspace.find(client::submit, "gap").changesAt(3));

    Path file = place.resolve("gap.db");
    apex("export", "--etcd-snapshot", "--keyspace", "gap", file.toString()).ended(0);
    try (LoneEtcd back = new LoneEtcd(place.resolve("back"), file)) {
      long next = back.put("next", 1, 0);
      assertEquals(4, back.watch(3).getCompactRevision());
      assertEquals(next, back.watch(4).getEvents(0).getKv().getModRevision());
    }
  }

  @Test
  void leasesDoNotRunDownDuringTheComparison() throws Exception {
    etcd.grant(8, 3000);
    etcd.grant(7, 5);
    etcd.put("leased", 1, 7);
    Path saved = place.resolve("saved.db");
    etcdctl("snapshot save " + saved);
    AtomicLong comparedNanos = new AtomicLong();
    AtomicInteger lists = new AtomicInteger();
    HistorySender counting =
        (request, then) -> {
          int kind = request.historyPayload().get(RevisionRequest.CLAUSE_AT);
          client.submit(
              request,
              outcome -> {
                boolean isOk = outcome instanceof Outcome.Value page && page.bytes()[0] == 0;
                lists.addAndGet(isOk && kind == RevisionClause.LEASES ? 1 : 0);
                then.completed(outcome);
              });
        };
    EtcdCopier.loadSnapshot(
        saved,
        target(counting, "slow"),
        (step, keys, _) -> {
          if (step.equals("comparing") && keys == 1) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(7));
            comparedNanos.set(System.nanoTime());
          }
        });
    HistoryCalls calls = new HistoryCalls(client::submit, find("slow").id());
    List<LeaseState> leases = BlockingKeyspace.await(calls::leases);
    long sinceMillis = Duration.ofNanos(System.nanoTime() - comparedNanos.get()).toMillis();
    assertEquals(2, leases.size());
    assertTrue(lists.get() <= 2, "the leases were listed " + lists + " times");
    for (LeaseState lease : leases) {
      assertTrue(lease.timeToLiveMillis() - lease.leftMillis() < sinceMillis + 1000, "" + lease);
    }
  }

  @Test
  void whatDoesNotFitIsNamedAndTheNextImportBeginsAnew() {
    String longKey = "\u001b[2J" + "k".repeat(3069);
    etcd.put(longKey, 1, 0);
    assertFalse(load("unfit").ended(1).complained("3073", "kkk").err().contains("\u001b"));
    etcd.delete(longKey);
    etcd.put("huge", (3 << 19) + 1, 0);
    load("unfit").ended(1).complained("'huge'", "TOO_LARGE");
    assertThrows(FailedException.class, () -> client.history("unfit").get("first"));
    etcd.delete("huge");
    etcd.delete("first");
    load("unfit").ended(0).printed("imported 0 keys");
  }

  @Test
  void aWriteDuringTheImportIsToldButNotTheEndOfALease() throws Exception {
    etcd.grant(7, 3000);
    etcd.put("leased", 1, 7);
    EtcdCopier.Copied copied = load("ended", client::submit, () -> etcd.revoke(7));
    assertEquals(2, copied.keys());
    assertNull(copied.changedKey());
    while (client.history("ended").get("leased").isPresent()) {
      Thread.sleep(50);
    }

    copied = load("changed", client::submit, () -> etcd.put("late", 1, 0));
    assertEquals(1, copied.keys());
    assertArrayEquals("late".getBytes(UTF_8), copied.changedKey());

    Runnable compacts = () -> etcd.compact(etcd.put("later", 1, 0));
    UserMistake stop =
        assertThrows(UserMistake.class, () -> load("compacted", client::submit, compacts));
    assertTrue(stop.paragraph().contains("compacted meanwhile"), stop.paragraph());
  }

  @Test
  void aWriteDuringTheExportIsTold() throws Exception {
    load("busy").ended(0);
    EtcdCopier.Copied copied =
        EtcdCopier.save(
            client::submit,
            Optional::empty,
            _ -> false,
            "busy",
            Files.createFile(place.resolve("busy.db")),
            (_, _, _) -> client.history("busy").put("late", "1"));
    assertEquals(1, copied.keys());
    assertArrayEquals("late".getBytes(UTF_8), copied.changedKey());
  }

  @Test
  void theComparisonFindsOneWrongByte() {
    HistorySender damaging =
        (request, completion) -> {
          ByteBuffer payload = request.historyPayload();
          int last = payload.capacity() - 1;
          if (payload.get(RevisionRequest.CLAUSE_AT) == RevisionClause.LOAD) {
            payload.put(last, (byte) ~payload.get(last));
          }
          client.submit(request, completion);
        };
    UserMistake stop = assertThrows(UserMistake.class, () -> load("damaged", damaging, () -> {}));
    assertTrue(stop.paragraph().contains("differs"), stop.paragraph());
  }

  @Test
  void aLiveImportTakesThePasswords() throws Exception {
    etcdctl("user add app:secret");
    load("live").ended(0);
    User app = authOf("live").users().getFirst();
    assertEquals("app", app.getName().toStringUtf8());
    assertTrue(app.getPassword().toStringUtf8().startsWith("$2a$"));
  }

  @Test
  void anImportThatCannotCopyThePasswordsSucceedsOnlyIfAllowed() throws Exception {
    etcdctl("user add app:secret");
    load("whole").ended(0);
    EtcdAuth auth = authOf("whole");
    Path file = Files.createFile(place.resolve("lacking.db"));
    HistoryCalls whole = new HistoryCalls(client::submit, find("whole").id());
    EtcdCopier.writeSnapshot(whole, auth::withoutPasswords, file, () -> {});

    apex("import", file.toString(), "--keyspace=lacking").ended(2).said("--allow-missing-users");
    apex("import", file.toString(), "--keyspace=allowed", "--allow-missing-users").ended(0);
    assertEquals(List.of("app"), authOf("allowed").lostPasswords());
  }

  @Test
  void aRestoreThatIsInterruptedAtAnyRequestStaysProtectedAndResumes() throws Exception {
    etcd.grant(7, 3000);
    etcd.put("leased", 200_000, 7);
    etcd.put("next batch", 200_000, 0);
    etcdctl("user add root:top");
    etcdctl("user grant-role root root");
    etcdctl("auth enable");
    Path saved = place.resolve("saved.db");
    etcdctl("--user=root:top snapshot save " + saved);
    Path directory = place.resolve("restored");
    Files.createDirectories(directory.resolve("member/snap"));
    Files.copy(saved, RestoredDirectory.databaseIn(directory));

    boolean isInterrupted = true;
    for (int requests = 1; isInterrupted; requests++) {
      AtomicInteger left = new AtomicInteger(requests);
      HistorySender dying =
          (request, then) ->
              client.submit(
                  request,
                  outcome ->
                      then.completed(
                          left.decrementAndGet() == 0 ? new Outcome.Unknown("killed") : outcome));
      try {
        EtcdCopier.restore(directory, target(dying, "resumed"));
        isInterrupted = false;
        assertTrue(requests > 8, "it has needed only " + requests + " requests");
      } catch (IOException killed) {
        int id = find("resumed").id();
        if (id != 0 && !authOf("resumed").isEnabled()) {
          HistoryStatus status =
              BlockingKeyspace.await(new HistoryCalls(client::submit, id)::status);
          assertTrue(find("resumed").isLoading() && status.keys() == 0, "keys are unprotected");
        }
      }
      assertEquals(3, EtcdCopier.restore(directory, target(client::submit, "resumed")).keys());
      assertTrue(authOf("resumed").isEnabled());
      client.history("resumed").put("first", "newer");
      EtcdCopier.restore(directory, target(client::submit, "resumed"));
      assertEquals(2, client.history("resumed").get("first").orElseThrow().writes());
      apex("keyspace", "drop", "resumed", "--yes").ended(0);
    }
  }

  @Test
  void usersThatTheClusterRefusesLeaveTheStoreClosed() throws Exception {
    etcdctl("user add root:top");
    etcdctl("user add app:secret");
    etcdctl("user grant-role root root");
    etcdctl("auth enable");
    Path saved = place.resolve("saved.db");
    etcdctl("--user=root:top snapshot save " + saved);
    AtomicInteger refusals = new AtomicInteger(1);
    EtcdCopier.UserWriter refusesOnce =
        (_, change) -> {
          if (refusals.getAndDecrement() > 0) {
            throw new UserMistake("the cluster refuses.", "");
          }
          users().change(change);
        };
    EtcdCopier.Copied copied =
        EtcdCopier.loadSnapshot(
            saved, new EtcdCopier.Target(client::submit, refusesOnce, "closed"), (_, _, _) -> {});
    assertTrue(copied.warnings().toString().contains("root as the only user"));
    assertTrue(authOf("closed").isEnabled());
    assertEquals(1, authOf("closed").users().size());
    assertEquals(List.of(), authOf("closed").lostPasswords());
  }

  @Test
  void aSnapshotWithoutARecordOfUsersIsAnIncompleteCopy() throws Exception {
    assertFalse(load("known").ended(0).says("authentication is disabled"));
    Path file = Files.createFile(place.resolve("old.db"));
    EtcdCopier.save(client::submit, Optional::empty, _ -> false, "known", file, (_, _, _) -> {});
    apex("import", file.toString(), "--keyspace=old").ended(2).said("authentication is disabled");
    apex("import", file.toString(), "--keyspace=accepted", "--allow-missing-users").ended(0);
  }

  @Test
  void mistakesAreExplained() throws IOException {
    String junk = Files.writeString(place.resolve("junk.pem"), "junk").toString();
    assertFalse(
        apex("import", "etcd://root:secret@127.0.0.1:" + etcd.port).ended(64).says("secret"));
    load("default").ended(64).complained("'default'");
    load("a b").ended(64).complained("letters");
    load("a", "--etcd-key", junk).ended(64).complained("--etcd-cert");
    load("a", "--etcd-cacert", junk).ended(64).complained("PEM");
    load("a", "--etcd-cacert", junk + ".absent").ended(64).complained("junk.pem.absent");
    apex("export", "--etcd-snapshot").ended(64);
    Path file = place.resolve("none.db");
    apex("export", "--etcd-snapshot", file.toString()).ended(1).complained("NO_KEYSPACE");
    assertFalse(Files.exists(file));
    etcd.close();
    load("a").ended(3).complained("does not answer");
  }

  /** Imports a snapshot that etcd has written, and exports it again. */
  private Path throughSnapshot(String name) throws Exception {
    String saved = place.resolve(name + ".db").toString();
    assertEquals(
        0,
        new ProcessBuilder(
                "etcdctl", "--endpoints=127.0.0.1:" + etcd.port, "snapshot", "save", saved)
            .start()
            .waitFor());
    apex("import", saved, "--keyspace", name).ended(0);
    apex("export", "--etcd-snapshot", "--keyspace", name, saved + ".back").ended(0);
    return Path.of(saved + ".back");
  }

  /** Does something when the revision is chosen, and nothing is read yet. */
  private EtcdCopier.Copied load(String keyspace, HistorySender sender, Runnable meanwhile)
      throws IOException {
    EtcdAddress source =
        new EtcdAddress(
            "127.0.0.1",
            etcd.port,
            false,
            new ClientTlsFiles("--etcd-", null, null, null),
            Duration.ofMinutes(1));
    EtcdCopier.CopyProgress progress =
        (step, _, _) -> {
          if (step.equals("copying leases")) {
            meanwhile.run();
          }
        };
    return EtcdCopier.load(source, target(sender, keyspace), progress);
  }

  private static EtcdCopier.Target target(HistorySender sender, String keyspace) {
    return new EtcdCopier.Target(sender, (_, change) -> users().change(change), keyspace);
  }

  private static UserClient users() {
    return new UserClient(cluster.addresses());
  }

  private static HistoryName find(String keyspace) throws IOException {
    List<HistoryName> all = BlockingKeyspace.await(then -> HistoryCalls.list(client::submit, then));
    return all.stream()
        .filter(each -> each.name().equals(keyspace))
        .findAny()
        .orElse(new HistoryName(0, keyspace, true));
  }

  private static EtcdAuth authOf(String keyspace) throws IOException {
    return EtcdAuth.of(users().newest().table(), find(keyspace).id());
  }

  private void etcdctl(String words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("etcdctl", "--endpoints=127.0.0.1:" + etcd.port));
    command.addAll(List.of(words.split(" ")));
    assertEquals(0, new ProcessBuilder(command).start().waitFor(), words);
  }

  private ApexRun load(String keyspace, String... more) {
    Stream<String> words =
        Stream.of("import", "etcd://127.0.0.1:" + etcd.port, "--keyspace", keyspace);
    return apex(Stream.concat(words, Stream.of(more)).toArray(String[]::new));
  }

  private static ApexRun apex(String... words) {
    return ApexRun.of(
        Stream.concat(Stream.of(words), Stream.of("--servers", cluster.addresses().getFirst()))
            .toList());
  }
}
