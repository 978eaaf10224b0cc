package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.bootstrap.AddressAnnouncer;
import io.apexkv.admin.bootstrap.Joining;
import io.apexkv.admin.bootstrap.Labels;
import io.apexkv.cli.DirectoryCopies;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server moves, and its old address goes to a cluster with the same id. */
@Tag("full")
@Tag("long")
@Timeout(120)
class AddressesTest {

  @TempDir Path directory;
  @AutoClose private final Opened opened = new Opened();

  @Test
  void theOthersFollowAServerAndNobodyTakesTheStrangerForIt() throws Exception {
    List<Member> places = RunningNode.members(4);
    List<Member> founders = places.subList(0, 3);
    String first = founders.getFirst().address();
    String old = founders.getLast().address();
    String moved = places.getLast().address();
    start(1, founders, "1");
    start(2, founders, "2");
    NodeSettings before = start(3, founders, "3");
    await(new AddressAnnouncer(before, false)::tryAnnounce);
    assertFalse(third(first).hasMoved());
    long risen = report(old).version();
    await(() -> keptMap(directory.resolve("3")) >= risen); // else it would forget the identity

    opened.closeNewest();
    List<Member> itsView = List.of(founders.get(0), founders.get(1), new Member(3, moved));
    AddressAnnouncer announcer = new AddressAnnouncer(start(3, itsView, "3"), false);
    await(announcer::tryAnnounce);
    await(() -> third(first).address().equals(moved));
    await(() -> report(moved).connected().containsAll(List.of(1, 2))); // it dials nobody
    assertEquals(moved, Files.readAllLines(directory.resolve("3/address")).getFirst());
    assertTrue(report(first).map().isAsFounded(), "a move alone begins no rebalancing");
    try (ApexClient client = ApexClient.connect(first)) {
      assertEquals(moved, client.describe(first).addressOf(3));
    }

    start(1, List.of(new Member(1, old)), "stranger");
    await(() -> report(old).map().incarnation() != 0);
    List<String> both = List.of(first, old);
    String refusal = assertThrows(UserMistake.class, () -> Reachable.at(both)).getMessage();
    assertTrue(String.valueOf(refusal).contains("although both have the id"), refusal);
    assertThrows(UserMistake.class, () -> ClusterViews.require(both));
    try (ApexClient client = ApexClient.connect(first + "," + old)) {
      String failure = assertThrows(FailedException.class, () -> client.put("k", "v")).getMessage();
      assertTrue(String.valueOf(failure).startsWith("WRONG_CLUSTER"), failure);
    }
  }

  @Test
  void aServerThatHasMissedTheFirstMapIsFollowedToo() throws Exception {
    List<Member> places = RunningNode.members(4);
    List<Member> founders = places.subList(0, 3);
    String first = founders.getFirst().address();
    String moved = places.getLast().address();
    start(3, founders, "3");
    await(() -> report(founders.getLast().address()).version() == 0);
    opened.closeNewest();
    start(1, founders, "1");
    start(2, founders, "2");
    await(() -> report(first).map().incarnation() != 0);

    List<Member> itsView = List.of(founders.get(0), founders.get(1), new Member(3, moved));
    await(new AddressAnnouncer(start(3, itsView, "3"), false)::tryAnnounce);
    await(() -> report(moved).map().incarnation() != 0);
    await(() -> third(first).address().equals(moved));
  }

  /** The node has no connection to the leader, as if a newer leader dialled its old address. */
  @Test
  void aServerWithoutAMapAnnouncesItsMove() throws Exception {
    List<Member> places = RunningNode.members(3);
    Member founder = places.getFirst();
    Member moved = new Member(2, places.getLast().address());
    Path data = directory.resolve("2");
    start(1, List.of(founder), "1");
    await(() -> report(founder.address()).map().incarnation() != 0);
    Joining.run(data, List.of(founder.address()), places.get(1).address(), Labels.DEFAULT);

    start(2, List.of(Member.withoutAddress(1), moved), "2");
    await(
        new AddressAnnouncer(RunningNode.settings(2, List.of(founder, moved), data), false)
            ::tryAnnounce);

    assertEquals(moved.address(), report(founder.address()).map().servers().getLast().address());
  }

  @Test
  void anOlderCopyDoesNotAnnounceAMove() throws Exception {
    List<Member> places = RunningNode.members(5);
    List<Member> founders = places.subList(0, 3);
    List<Member> all = places.subList(0, 4);
    String first = founders.getFirst().address();
    String own = all.getLast().address();
    Path data = directory.resolve("4");
    Path copy = directory.resolve("copy");
    for (int node = 1; node <= 3; node++) {
      start(node, founders, "" + node);
    }
    await(() -> report(first).map().incarnation() != 0);
    Joining.run(data, List.of(first), own, Labels.DEFAULT);
    DirectoryCopies.copy(data, copy);
    start(4, all, "4");
    await(() -> report(own).connected().containsAll(List.of(1, 2, 3)));
    opened.closeNewest();

    // The copy dials no peer, so that no handshake halts it.
    Member moved = new Member(4, places.getLast().address());
    List<Member> itsView = new ArrayList<>(founders);
    itsView.add(moved);
    start(
        4,
        itsView.stream()
            .map(one -> one.equals(moved) ? one : Member.withoutAddress(one.node()))
            .toList(),
        "copy");
    AdminClient client = AdminClient.of(moved.address(), Duration.ofMinutes(1));
    await(() -> client.call(NodeConnection::describe).bootCounter() > 0);
    assertFalse(new AddressAnnouncer(RunningNode.settings(4, itsView, copy), false).tryAnnounce());
    assertEquals(own, report(first).map().servers().getLast().address());
  }

  private NodeSettings start(int node, List<Member> members, String name) throws Exception {
    Path data = directory.resolve(name);
    if (!Files.exists(data)) {
      DataDirectory.format(data, RunningNode.CLUSTER, node, 1);
    }
    NodeSettings settings = RunningNode.settings(node, members, data);
    opened.add(RunningNode.start(settings));
    return settings;
  }

  /** The version of the map that a node has after a restart, without any other. */
  private static long keptMap(Path data) throws IOException {
    byte[] file = Files.readAllBytes(data.resolve(FileNames.of(Superblock.FILE)));
    return Objects.requireNonNull(SuperblockFile.read(ByteBuffer.wrap(file)).newest())
        .mapCommitIndex();
  }

  private static ServerRow third(String address) throws IOException {
    return Objects.requireNonNull(report(address).map().server(3));
  }

  private static MapReport report(String address) throws IOException {
    try (NodeConnection node = NodeDialer.PLAIN.connection(address, Duration.ofSeconds(30))) {
      return node.map();
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (true) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (IOException ignored) {
        // The node still recovers.
      }
      Thread.sleep(10);
    }
  }
}
