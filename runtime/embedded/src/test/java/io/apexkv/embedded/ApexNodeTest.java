package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexException;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.ClusterId;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.ItemSnapshotWriter;
import io.apexkv.server.backup.PartitionSplit;
import io.apexkv.server.backup.Restore;
import io.apexkv.server.disk.DirectoryLock;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ApexNodeTest {
  @TempDir private Path directory;

  @Test
  void dataSurvivesARestartEvenIfThePortIsTaken() throws IOException {
    ApexNode first = ApexNode.start(directory);
    try (first) {
      first.client().put("k", "v");
      assertTrue(first.client().history("h").create());
    }
    first.terminated().join();
    first.close();
    int port = Address.parse(first.address()).port();
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        ApexNode second = ApexNode.start(directory)) {
      assertEquals(Optional.of("v"), second.client().get("k"));
    }
  }

  @Test
  void aTransactionSpansThePartitionsOfARestoredDirectory() throws Exception {
    Path file = directory.resolve("backup");
    Path data = directory.resolve("data");
    try (BackupWriter writer = new BackupWriter(file)) {
      writer.begin(new BackupHeader(new ClusterId(0, 1), Instant.now(), 1));
      ItemSnapshotWriter empty = new ItemSnapshotWriter(writer);
      empty.beginGroup();
      empty.endGroup(1, 1, 1, 0);
      writer.commit();
    }
    try (BackupFile backup = BackupFile.open(file)) {
      PartitionSplit split = PartitionSplit.plan(backup, 4, _ -> {});
      new Restore(backup, List.of(), split, _ -> {}).into(data, new ClusterId(0, 2), 1);
    }
    try (ApexNode node = ApexNode.start(data)) {
      assertTrue(writesTwoPartitions(node));
    }
  }

  @Test
  void aNewClusterHasCrossPartitionTransactionsAlsoAtAHeldLevel() {
    try (ApexNode node = ApexNode.builder(directory).partitions(4).holdLevel(4).start()) {
      assertTrue(writesTwoPartitions(node));
    }
  }

  @Test
  void anExistingClusterKeepsItsTransactionsOffUntilTheyAreEnabled() {
    ApexNode.builder(directory).partitions(4).crossPartitionTransactions(false).start().close();
    try (ApexNode node = ApexNode.start(directory)) {
      assertThrows(FailedException.class, () -> writesTwoPartitions(node));
    }
    try (ApexNode node = ApexNode.builder(directory).crossPartitionTransactions().start()) {
      assertTrue(writesTwoPartitions(node));
    }
  }

  private static boolean writesTwoPartitions(ApexNode node) {
    return node.client().transact(new Transaction().put("a", "1").put("b", "2")).succeeded();
  }

  @Test
  void aLevelBelow4IsRefusedBeforeAnythingIsWritten() {
    Path data = directory.resolve("data");
    String message =
        assertThrows(
                IllegalArgumentException.class, () -> ApexNode.builder(data).holdLevel(3).start())
            .toString();
    assertTrue(message.contains("level") && message.contains("4"), message);
    assertFalse(Files.exists(data));
    try (ApexNode node = ApexNode.builder(data).holdLevel(4).start()) {
      node.client().history("config").create();
    }
  }

  @Test
  void plainTextBeyondLoopbackIsRefusedBeforeAnythingIsWritten() {
    Path data = directory.resolve("data");
    ApexNodeBuilder builder =
        ApexNode.builder(data).address("192.0.2.1:7001").members("192.0.2.1:7001");
    assertRefused("allowPlainText", builder);
    assertFalse(Files.exists(data));
    assertRefused("not an address of this machine", builder.allowPlainText());
  }

  @Test
  void aRejectedSecondStartKeepsTheDirectoryLocked() throws Exception {
    URL[] server = {DirectoryLock.class.getProtectionDomain().getCodeSource().getLocation()};
    try (var _ = ApexNode.start(directory);
        var redeployed = new URLClassLoader(server, null)) {
      var take = redeployed.loadClass(DirectoryLock.class.getName()).getMethod("take", Path.class);
      assertInstanceOf(
          IOException.class,
          assertThrows(InvocationTargetException.class, () -> take.invoke(null, directory))
              .getCause());
      assertRefused("is in use by process", ApexNode.builder(directory));
      Path locks = Path.of("/proc/locks");
      if (Files.exists(locks)) {
        Object inode = Files.getAttribute(directory.resolve("lock"), "unix:ino");
        assertTrue(Files.readString(locks).contains(":" + inode + " "));
      }
    }
  }

  @Test
  @Tag("full")
  @Tag("long")
  void aBusyApplicationStarvesNeitherTimersNorListeners() throws Exception {
    var done = new CompletableFuture<Void>();
    try (ApexNode node = ApexNode.start(directory)) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        Thread.startVirtualThread(
            () -> {
              while (!done.isDone()) {
                Thread.onSpinWait();
              }
            });
      }
      CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(done::join);
      Duration ttl = Duration.ofHours(1);
      var elected = new CompletableFuture<Boolean>();
      var election = node.client().leaderElection("l", ttl, _ -> elected.complete(true));
      assertTrue(elected.get(1, TimeUnit.MINUTES));
      var waiter = node.client().tryLockAsync("l", ttl, Duration.ofMillis(10));
      assertEquals(Optional.empty(), waiter.get(1, TimeUnit.MINUTES));
      election.close();
    } finally {
      done.complete(null);
    }
  }

  @Test
  @Tag("full")
  void anInterruptedThreadWaitsUntilItHasLeftTheElection() throws Exception {
    try (ApexNode node = ApexNode.start(directory)) {
      var elected = new CompletableFuture<Boolean>();
      var election =
          node.client().leaderElection("l", Duration.ofHours(1), _ -> elected.complete(true));
      assertTrue(elected.get(1, TimeUnit.MINUTES));
      Thread.currentThread().interrupt();
      election.close();
      assertTrue(Thread.interrupted());
      assertEquals(Optional.empty(), node.client().get("l"));
    }
  }

  @Test
  void invalidSettingsSayWhatIsWrong() throws IOException {
    ApexNodeBuilder builder = ApexNode.builder(directory);
    assertThrows(IllegalArgumentException.class, () -> builder.address("127.0.0.1"));
    assertThrows(IllegalArgumentException.class, () -> builder.members("127.0.0.1:1,127.0.0.1:1"));
    assertThrows(IllegalArgumentException.class, () -> builder.electionTimeout(Duration.ZERO));
    assertThrows(
        IllegalArgumentException.class, ApexNode.builder(directory).address("127.0.0.1:1")::start);
    assertThrows(IllegalArgumentException.class, () -> builder.partitions(0));
    assertRefused("needs at least", ApexNode.builder(directory).memoryBytes(1));
    assertRefused("can't be read", ApexNode.builder(directory).tls(directory.resolve("missing")));
    Files.writeString(directory.resolve("notes.txt"), "");
    assertRefused("notes.txt", builder);
  }

  @Test
  @Tag("full")
  @Tag("long")
  void dataMayExceedTheMemoryBudget() {
    byte[] value = new byte[1 << 20];
    try (ApexNode node = ApexNode.start(directory)) {
      for (byte key = 0; key < 120; key++) {
        Arrays.fill(value, key);
        node.client().put(new byte[] {key}, value);
      }
    }
    try (ApexNode node = ApexNode.start(directory)) {
      for (byte key = 0; key < 120; key++) {
        assertEquals(key, node.client().get(new byte[] {key}).orElseThrow()[value.length - 1]);
      }
    }
  }

  @Test
  @Tag("full")
  @Tag("long")
  @Timeout(60)
  void aHaltReachesACallbackThatMayCloseTheNode() throws IOException {
    Path data = directory.resolve("data");
    try (ApexNode node = ApexNode.start(data)) {
      var halt = node.terminated().whenComplete((_, _) -> node.close());
      Files.move(data, directory.resolve("unmounted"));
      Files.createFile(data);
      assertThrows(
          ApexException.class,
          () ->
              IntStream.range(0, 100)
                  .forEach(_ -> node.client().put(new byte[1], new byte[1 << 20])));
      assertInstanceOf(
          ApexNodeException.class, assertThrows(CompletionException.class, halt::join).getCause());
    }
  }

  static void assertRefused(String expected, ApexNodeBuilder builder) {
    String message =
        String.valueOf(assertThrows(ApexNodeException.class, builder::start).getMessage());
    assertTrue(message.contains(expected), message);
  }
}
