package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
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
    "one more server has no quorum, abc, abc abc abc, x, 0",
    "two more have, abcd, abc abc abc abcd, x, 1",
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
}
