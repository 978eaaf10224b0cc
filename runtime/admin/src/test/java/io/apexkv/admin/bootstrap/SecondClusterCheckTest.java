package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecondClusterCheckTest {

  private static List<String> addresses(String hosts) {
    return hosts.chars().filter(Character::isLetter).mapToObj(host -> (char) host + ":1").toList();
  }

  /**
   * @param hosts a letter for each member
   * @param lists the founders that each member lists: - if it can't found, ? if it is down
   * @param refusedBy 0 if the join is allowed
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a sole founder, a, a, x, 1",
    "a sole founder with --cluster, a, -, x, 0",
    "a sole founder that has grown before, ab, a -, x, 1",
    "an interrupted join, ab, a ?, b, 0",
    "two founders, ab, ab ab, x, 1",
    "three founders, abc, abc abc abc, x, 1",
    "the first successor at another address, bc, abc abc, x, 0",
    "three founders that have grown before, abcd, abc abc abc abcd, x, 1",
    "also while a founder is down, abcd, ? abc abc -, x, 2",
    "one founder's option suffices, abcde, abc - abc abcd abce, x, 0",
    "founders that are replaced at other addresses, bcd, abc abc -, x, 1",
    "a founder that is replaced at its address, bcde, abc abc - -, a, 0"
  })
  void aJoinIsRefusedIfTheClusterCouldOutliveFoundersThatMayFoundAgain(
      String name, String hosts, String lists, String joining, int refusedBy) {
    List<String> addresses = addresses(hosts);
    List<Member> members =
        IntStream.range(0, addresses.size())
            .mapToObj(i -> new Member(i + 1, addresses.get(i)))
            .toList();
    Map<Integer, List<String>> founders = new HashMap<>();
    String[] answers = lists.split(" ", -1);
    for (int i = 0; i < answers.length; i++) {
      if (!answers[i].equals("?")) {
        founders.put(i + 1, addresses(answers[i]));
      }
    }

    var found =
        SecondClusterCheck.unsafeFounder(
            ClusterMap.ofFounders(members, 1), joining + ":1", founders);

    assertEquals(refusedBy, found.map(ServerRow::id).orElse(0), name);
  }

  @Test
  void silenceDoesNotPassForSafeOptions() throws IOException {
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> hangUpOnAll(closed));
      List<String> seeds = List.of("127.0.0.1:" + closed.getLocalPort());
      ClusterMap map = ClusterMap.ofFounders(List.of(new Member(1, seeds.getFirst())), 1);
      ClusterId id = new ClusterId(0, 1);
      UserMistake refusal =
          assertThrows(
              UserMistake.class,
              () -> SecondClusterCheck.beforeJoin(NodeDialer.PLAIN, seeds, id, map, "x:1"));
      assertTrue(refusal.paragraph().contains("too few servers"), refusal.paragraph());
      assertThrows(
          UserMistake.class, () -> AdminClient.awaitInfo(NodeDialer.PLAIN, seeds, Duration.ZERO));
    }
  }

  private static void hangUpOnAll(ServerSocket server) {
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  @Test
  void aQuorumOfLaterServersDecidesWithoutTheFounder() {
    ClusterMap map = ClusterMap.ofFounders(List.of(new Member(1, "a:1")), 1);
    for (int id = 2; id <= 3; id++) {
      map = map.with(new ServerRow(id, id + ":1", "", 1, ServerRow.State.MEMBER, id));
    }
    map = map.with(new ClusterMap.Policy(3, ClusterMap.Policy.DEFAULT_DEAD_AFTER_MILLIS));
    assertTrue(SecondClusterCheck.isConclusive(map, Set.of(1)));
    assertFalse(SecondClusterCheck.isConclusive(map, Set.of(2)));
    assertTrue(SecondClusterCheck.isConclusive(map, Set.of(2, 3)));
  }
}
