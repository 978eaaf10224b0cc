package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.backup.BackupCommand;
import io.apexkv.cli.server.KeyspaceCommand;
import io.apexkv.cli.users.UserCommand;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.server.node.RunningNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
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
  private List<String> addresses = List.of();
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
              RunningNode.formatted(directory.resolve("n" + id), id, members, groups)));
    }
    return new MapClient(addresses, LONG).await("get a map", map -> map.incarnation() != 0);
  }

  /** Waits for a node whose groups are all as wanted, and forwards the port to it. */
  private void forwardTo(Predicate<GroupStatus> wanted) throws InterruptedException {
    for (int i = 0; ; i++) {
      String address = addresses.get(i % addresses.size());
      if (new MapClient(List.of(address), LONG).describe().groups().stream().allMatch(wanted)) {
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

  /** Bypasses {@link Main}, which would replace the dialer. */
  private Object run(Object command, String words) throws Exception {
    CommandLine line = new CommandLine(command);
    line.setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
    var parsed = line.parseArgs((words + " --servers " + FORWARDED).split(" ", -1));
    return parsed.asCommandLineList().getLast().<Callable<?>>getCommand().call();
  }

  private void assertBackupFails(String cause) {
    Path file = directory.resolve("file");
    UserMistake mistake =
        assertThrows(UserMistake.class, () -> run(new BackupCommand(), file + " --timeout 10"));
    assertTrue(String.valueOf(mistake.getMessage()).contains(cause), mistake::toString);
    assertFalse(Files.exists(file));
  }

  @Test
  void aNewKeyspaceHasItsQuorums() throws Exception {
    start(3, 1);
    forwardTo(ForwardedPortTest::follows);
    assertEquals(0, run(new KeyspaceCommand(), "create a --kind quorum"), out::toString);
    assertEquals(0, run(new KeyspaceCommand(), "create b --kind quorum --sloppy"), out::toString);
    assertFalse(out.toString().contains("no quorum"), out::toString);

    UserMistake unasked =
        assertThrows(UserMistake.class, () -> run(new KeyspaceCommand(), "drop a"));
    assertTrue(String.valueOf(unasked.getMessage()).contains("with its keys"), unasked::toString);
    assertEquals(0, run(new KeyspaceCommand(), "drop a --yes"));
  }

  @Test
  void theNodeBehindThePortConfirmsAChangeOfUsers() throws Exception {
    start(1, 1);
    forwardTo(_ -> true);
    assertEquals(0, run(new UserCommand(), "add anna --role reader"), out::toString);
  }

  @Test
  void aBackupOfOnePartitionNeedsAReplica() throws Exception {
    ClusterMap map = start(3, 1);
    forwardTo(ForwardedPortTest::follows);
    assertEquals(0, run(new BackupCommand(), directory.resolve("whole").toString()));

    dialDirectly();
    new MapClient(addresses, LONG).setCopies(map, 1);
    forwardTo(group -> group.role() == Role.NO_REPLICA && group.leader() != 0);
    assertBackupFails("is reachable from here, and it has no replica of group 1");
  }

  @Test
  void aCutNeedsAllLeaders() throws Exception {
    start(3, 2);
    forwardTo(ForwardedPortTest::follows);
    assertBackupFails("is reachable from here, and it does not lead group");
  }
}
