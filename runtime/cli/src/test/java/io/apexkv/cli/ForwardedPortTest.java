package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.Gateways;
import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.backup.BackupCommand;
import io.apexkv.cli.backup.RestoreCommand;
import io.apexkv.cli.exchange.ExportCommand;
import io.apexkv.cli.exchange.ImportCommand;
import io.apexkv.cli.repl.CliCommand;
import io.apexkv.cli.server.KeyspaceCommand;
import io.apexkv.cli.status.StatusCommand;
import io.apexkv.cli.users.RoleCommand;
import io.apexkv.cli.users.UserClient;
import io.apexkv.cli.users.UserCommand;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.Transaction;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Commands that reach one node, and no server at its advertised address. */
@Tag("full")
@Timeout(120)
class ForwardedPortTest {
  /** The dialer translates it, so nothing connects to this port. */
  private static final String FORWARDED = "127.0.0.1:1";

  private static final Duration LONG = Duration.ofMinutes(1);

  private final List<RunningNode> nodes = new ArrayList<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private List<String> addresses = List.of();
  private String target = "";
  private String given = FORWARDED;
  private UnaryOperator<NodeSettings> settings = UnaryOperator.identity();
  @TempDir private Path directory;

  @BeforeEach
  void dialDirectly() {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
  }

  @AfterEach
  void stop() throws Exception {
    dialDirectly();
    for (RunningNode node : nodes) {
      node.close();
    }
  }

  private ClusterMap start(int servers, int groups) throws Exception {
    List<Member> members = RunningNode.members(servers);
    addresses = members.stream().map(Member::address).toList();
    for (int id = 1; id <= servers; id++) {
      nodes.add(
          RunningNode.start(
              settings.apply(
                  RunningNode.formatted(directory.resolve("n" + id), id, members, groups))));
    }
    return new MapClient(addresses, LONG).await("get a map", map -> map.incarnation() != 0);
  }

  /** Waits for a node whose groups are all as wanted, and forwards the port to it. */
  private void forwardTo(Predicate<GroupStatus> wanted) throws InterruptedException {
    forwardToNode(groups -> groups.stream().allMatch(wanted));
  }

  private void forwardToNode(Predicate<List<GroupStatus>> wanted) throws InterruptedException {
    for (int i = 0; ; i++) {
      String address = addresses.get(i % addresses.size());
      if (wanted.test(new MapClient(List.of(address), LONG).describe().groups())) {
        target = address;
        NodeDialer dialer =
            NodeDialer.PLAIN.through(to -> Optional.of(address).filter(_ -> to.equals(FORWARDED)));
        NodeConnector.configure(_ -> dialer);
        return;
      }
      Thread.sleep(20);
    }
  }

  private static boolean follows(GroupStatus group) {
    return group.role() == Role.FOLLOWER && group.leader() != 0;
  }

  /** Bypasses {@link Main}, which would replace the dialer. A ~ is a space within a word. */
  private Object run(Object command, String words) throws Exception {
    CommandLine line = new CommandLine(command);
    line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    var parsed =
        line.parseArgs(
            Stream.of((words + " --servers " + given).split(" ", -1))
                .map(word -> word.replace('~', ' '))
                .toArray(String[]::new));
    return parsed.asCommandLineList().getLast().<Callable<?>>getCommand().call();
  }

  /** Returns the command's standard output. */
  private String succeed(Object command, String words) throws Exception {
    out.getBuffer().setLength(0);
    assertEquals(0, run(command, words), () -> out.toString() + err);
    return out.toString();
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  @Test
  void aNewKeyspaceHasItsQuorums() throws Exception {
    start(3, 1);
    forwardTo(ForwardedPortTest::follows);
    assertEquals(0, run(new KeyspaceCommand(), "create a --kind quorum"), out::toString);
    assertEquals(0, run(new KeyspaceCommand(), "create b --kind quorum --sloppy"), out::toString);
    assertFalse((out.toString() + err).contains("no quorum"), out::toString);

    UserMistake unasked =
        assertThrows(UserMistake.class, () -> run(new KeyspaceCommand(), "drop a"));
    assertTrue(String.valueOf(unasked.getMessage()).contains("with its keys"), unasked::toString);
    assertEquals(0, run(new KeyspaceCommand(), "drop a --yes"));
  }

  @Test
  void allServersConfirmAChangeOfUsers() throws Exception {
    start(3, 1);
    forwardTo(ForwardedPortTest::follows);
    succeed(new UserCommand(), "add anna --role reader");
    succeed(new RoleCommand(), "grant orders WRITE order:");

    RunningNode other = nodes.get(addresses.get(0).equals(target) ? 1 : 0);
    other.close();
    UserMistake lags = assertThrows(UserMistake.class, () -> run(new UserCommand(), "remove anna"));
    String node = "node " + (nodes.indexOf(other) + 1) + " did not confirm";
    assertTrue(String.valueOf(lags.getMessage()).contains(node), lags::toString);
  }

  @Test
  void theForwardedPortMayBeTheAddressOfAServerThatIsDown() throws Exception {
    start(3, 1);
    given = addresses.getFirst();
    nodes.removeFirst().close();
    NodeDialer dialer =
        NodeDialer.PLAIN.through(to -> Optional.of(addresses.get(1)).filter(_ -> to.equals(given)));
    NodeConnector.configure(_ -> dialer);
    Gateways.use(List.of(given), LONG);
    assertEquals(2, AdminClient.of(given, LONG).call(NodeConnection::describe).node());

    NodeConnector.configure(_ -> dialer);
    succeed(new UserCommand(), "list");
    succeed(new BackupCommand(), file("backup"));
    assertFalse(err.toString().contains("level 5"), err::toString);
  }

  @Test
  void aHeldLevelIsNamedAsTheCause() throws Exception {
    settings = node -> node.withCompatibility(new Compatibility(4));
    start(3, 1);
    forwardTo(ForwardedPortTest::follows);
    succeed(new UserCommand(), "list");
    assertTrue(err.toString().contains("needs level 5"), err::toString);

    err.getBuffer().setLength(0);
    succeed(new BackupCommand(), file("backup"));
    assertTrue(err.toString().contains("needs level 5"), err::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherClusterAtAnAdvertisedAddressGetsNoLogin(boolean needsLogin) throws Exception {
    start(3, 1);
    forwardTo(_ -> true);
    String token = succeed(new UserCommand(), "add boss --role admin").strip();
    List<Member> alone = RunningNode.members(1);
    String foreign = alone.getFirst().address();
    nodes.add(RunningNode.start(RunningNode.formatted(directory.resolve("other"), 1, alone, 1)));
    dialDirectly();
    new MapClient(List.of(foreign), LONG).await("get a map", map -> map.incarnation() != 0);
    if (needsLogin) {
      given = foreign;
      String admin = succeed(new UserCommand(), "add other --role admin").strip();
      NodeConnector.configure(_ -> NodeDialer.PLAIN.as("", admin));
      new UserClient(List.of(foreign))
          .change(table -> table.with(table.users().getFirst().withRoles(List.of())));
      assertTrue(
          new AdminClient(NodeDialer.PLAIN, foreign, LONG)
              .tryCall(NodeConnection::describe)
              .isEmpty());
      given = FORWARDED;
    }
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try (ServerSocket tap = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.startVirtualThread(() -> relay(tap, Address.parse(foreign), received));
      String tapped = "127.0.0.1:" + tap.getLocalPort();
      NodeDialer dialer =
          NodeDialer.PLAIN
              .as("", token)
              .through(to -> Optional.of(to.equals(FORWARDED) ? target : tapped));
      NodeConnector.configure(_ -> dialer);
      succeed(new UserCommand(), "list");
      NodeConnector.configure(_ -> dialer);
      succeed(new CliCommand(), "--timeout 60 -c PUT~a~1");
      NodeConnector.configure(_ -> dialer);
      succeed(new ExportCommand(), file("keys.jsonl"));
      NodeConnector.configure(_ -> dialer);
      var _ = run(new StatusCommand(), "--json");
    }
    assertTrue(received.size() > 0);
    assertFalse(received.toString(StandardCharsets.ISO_8859_1).contains(token));
  }

  /** Relays one connection at a time to a node, and records what the client sends. */
  private static void relay(ServerSocket tap, Address to, ByteArrayOutputStream received) {
    while (!tap.isClosed()) {
      try (Socket client = tap.accept();
          Socket node = new Socket(to.host(), to.port())) {
        Thread.startVirtualThread(
            new FutureTask<>(() -> node.getInputStream().transferTo(client.getOutputStream())));
        for (int next; (next = client.getInputStream().read()) >= 0; ) {
          received.write(next);
          node.getOutputStream().write(next);
        }
      } catch (IOException closed) {
        // The client has left, or the test has ended.
      }
    }
  }

  @Test
  void aBackupThroughAServerWithoutReplicas() throws Exception {
    ClusterMap map = start(3, 1);
    new MapClient(addresses, LONG).setCopies(map, 1);
    forwardTo(group -> group.role() == Role.NO_REPLICA && group.leader() != 0);
    succeed(new CliCommand(), "-c PUT~a~1");
    assertTrue(succeed(new BackupCommand(), file("backup")).contains("saved 1 key"), out::toString);
  }

  /** Each group has one replica, so the snapshots, the changes and the cut need all servers. */
  @Test
  void aBackupBesideAWriterShowsOneMoment() throws Exception {
    ClusterMap map = start(3, 4);
    new MapClient(addresses, LONG).setCopies(map, 1);
    forwardToNode(groups -> groups.stream().anyMatch(group -> group.role() == Role.NO_REPLICA));
    Transaction all = new Transaction();
    IntStream.range(0, 16).forEach(i -> all.increment("counter" + i, 1));
    AtomicBoolean stops = new AtomicBoolean();
    try (ApexClient client = ApexClient.builder(target).timeout(LONG).build()) {
      client.transact(all);
      client.put("long", "v".repeat(1 << 20));
      var writer =
          CompletableFuture.runAsync(
              () -> {
                while (!stops.get()) {
                  client.transact(all);
                }
              },
              Thread::startVirtualThread);
      try {
        assertTrue(succeed(new BackupCommand(), file("backup")).contains("one moment"));
      } finally {
        stops.set(true);
        writer.join();
      }
    }
    dialDirectly();
    stop();
    nodes.clear();

    Path copy = directory.resolve("copy");
    CommandLine restore = new CommandLine(new RestoreCommand()).setOut(new PrintWriter(out));
    assertEquals(0, restore.execute(file("backup"), "--cluster", "5eed2", "--id", "1", "" + copy));
    List<Member> alone = RunningNode.members(1);
    nodes.add(RunningNode.start(RunningNode.settings(1, alone, copy)));
    try (ApexClient client = ApexClient.builder(alone.getFirst().address()).timeout(LONG).build()) {
      assertEquals(1 << 20, client.get("long").orElseThrow().length());
      assertEquals(
          1,
          IntStream.range(0, 16)
              .mapToObj(i -> client.get("counter" + i).orElseThrow())
              .distinct()
              .count());
    }
  }

  @Test
  void theOtherServersAreAskedWithTheCallersPermissions() throws Exception {
    start(3, 2);
    forwardTo(_ -> true);
    String job = succeed(new UserCommand(), "add job --role backup").strip();
    String monitor = succeed(new UserCommand(), "add eye --role monitor").strip();
    succeed(new UserCommand(), "add boss --role admin");
    NodeDialer anonymous = NodeConnector.dialer(FORWARDED);

    NodeConnector.configure(_ -> anonymous.as("", job));
    succeed(new BackupCommand(), file("backup"));

    NodeConnector.configure(_ -> anonymous.as("", monitor));
    Gateways.use(List.of(FORWARDED), LONG);
    for (int id = 1; id <= 3; id++) {
      try (NodeConnection node = AdminClient.of(addresses.get(id - 1), LONG).connect()) {
        assertEquals(id, node.describe().node());
        for (var refused :
            List.of(
                node.ask(ClientCommand.GET_USERS),
                node.ask(ClientCommand.SAVE_SNAPSHOT, 1, 1, 3),
                node.ask(ClientCommand.FETCH_SNAPSHOT, 1, 1, 0, 1),
                node.ask(ClientCommand.CAPTURE_CHANGES, 1, 0),
                node.ask(ClientCommand.FETCH_CHANGES),
                node.ask(ClientCommand.PAUSE_WRITES, 1))) {
          assertTrue(ErrorCause.NOT_ALLOWED.matches(refused.message()), refused.message());
        }
      }
    }
  }

  /** A sloppy keyspace is complete only if every server has reported its hints. */
  @Test
  void aSloppyKeyspaceIsSavedExportedAndImported() throws Exception {
    start(3, 2);
    forwardTo(_ -> true);
    succeed(
        new KeyspaceCommand(), "create carts --kind quorum --sloppy --copies 2 --write 1 --read 2");
    succeed(new CliCommand(), "--timeout 60 --keyspace carts -c PUT~ada~1");
    succeed(new CliCommand(), "-c PUT~a~1");
    succeed(new BackupCommand(), file("backup") + " --timeout 20");
    succeed(new ExportCommand(), file("keys.jsonl"));
    assertTrue(Files.readString(Path.of(file("keys.jsonl"))).contains("ada"));
    succeed(new CliCommand(), "-c DEL~a");
    succeed(new ImportCommand(), file("keys.jsonl"));
    assertEquals("1", succeed(new CliCommand(), "-c GET~a").strip());
  }
}
