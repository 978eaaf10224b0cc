package io.apexkv.admin.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundersTest {

  /** The members are a, b, c and so on. Each lists its founders, or - if it can't found. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a cluster that has not grown, abc abc abc, false",
    "a grown one, abc abc abc abcd, true",
    "one founder has --cluster, abc - abc abcd, false",
    "four joined servers are no founders, - abc abc abcd abce abcf abcg, false",
    "a sole founder, a -, true"
  })
  void findsAGrownClusterWhoseFoundersAllMayFound(String name, String answers, boolean expected) {
    List<Member> members = new ArrayList<>();
    Map<Integer, List<String>> lists = new HashMap<>();
    for (String answer : answers.split(" ", -1)) {
      int id = members.size() + 1;
      members.add(new Member(id, (char) ('a' + id - 1) + ":1"));
      lists.put(id, answer.replace("-", "").chars().mapToObj(c -> (char) c + ":1").toList());
    }

    assertEquals(
        expected, Founders.mayFoundAgain(ClusterMap.ofFounders(members, 1).servers(), lists), name);
  }
}
