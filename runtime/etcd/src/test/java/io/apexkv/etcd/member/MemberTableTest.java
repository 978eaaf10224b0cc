package io.apexkv.etcd.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.etcd.member.ClusterMember.State;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberTableTest {
  private static MemberTable founded(int size, Integer... live) {
    List<Member> founders =
        IntStream.rangeClosed(1, size).mapToObj(id -> new Member(id, "h:" + id)).toList();
    return MemberTable.merge(
        ClusterMap.ofFounders(founders, 1), Set.of(live), List.of(), "http://");
  }

  private static MemberTable without(MemberTable table, int server) {
    return table.remove(table.ofServer(server).orElseThrow().id());
  }

  private static ClusterMember unstarted(String address) {
    return new ClusterMember(42, 0, State.LEARNER, "", "http://" + address, List.of());
  }

  private static MemberTable joined(MemberTable table, String address) {
    return MemberTable.merge(
        table.map().with(new ServerRow(4, address, "", 1, ServerRow.State.MEMBER, 9)),
        table.live(),
        table.rows(),
        "http://");
  }

  private static void assertRefused(String words, Runnable change) {
    String message =
        String.valueOf(assertThrows(StatusRuntimeException.class, change::run).getMessage());
    assertTrue(message.contains(words), message);
  }

  @Test
  void onlyAStartedAndUnchangedMemberIsListed() {
    List<String> urls = List.of("http://h:2379");
    MemberTable founded = founded(3, 1);
    assertFalse(founded.lists(1, "", "http://", List.of()));
    long id = founded.ofServer(1).orElseThrow().id();
    MemberTable table =
        founded.with(new ClusterMember(id, 1, State.VOTER, "a", "http://h:1", urls));
    assertTrue(table.lists(1, "a", "http://", urls));
    assertFalse(table.lists(1, "b", "http://", urls));
    assertFalse(table.lists(1, "a", "http://", List.of("http://h:12379")));
    assertFalse(table.lists(1, "a", "https://", urls));
    assertFalse(table.lists(4, "a", "http://", urls));
  }

  @Test
  void threeMembersNeverShrinkToOneVoter() {
    MemberTable running = without(founded(3, 1, 2, 3), 3);
    assertTrue(running.mustStop(3));
    assertEquals(List.of(), running.pendingChanges());
    assertEquals(List.of(new MapChange.Replace(3)), without(founded(3, 1, 2), 3).pendingChanges());
  }

  @Test
  void theSecondOfTwoMembersRunsUntilItHasLostItsVote() {
    MemberTable table = without(founded(2, 1, 2), 2);
    assertFalse(table.mustStop(2));
    assertTrue(table.stillNeeds(table.ofServer(2).orElseThrow().id()));
    assertEquals(List.of(1), policy(table).voters());
    assertEquals(new MapChange.Leave(2), table.pendingChanges().getLast());
  }

  @Test
  void theRemovalOfAStoppedMemberAwaitsTheSmallerQuorum() {
    MemberTable table = without(founded(4, 1, 2, 3), 4);
    assertTrue(table.stillNeeds(table.ofServer(4).orElseThrow().id()));
  }

  @Test
  void aRemovalMustLeaveAQuorum() {
    assertRefused("unhealthy cluster", () -> without(founded(3, 1, 2), 2));
    assertRefused("not enough started members", () -> without(founded(1, 1), 1));
    MemberTable stillFiveVoters = without(without(founded(5, 1, 2, 3), 5), 4);
    MemberTable twoLeft = without(stillFiveVoters, 3);
    assertFalse(twoLeft.mustStop(3));
    assertTrue(twoLeft.stillNeeds(twoLeft.ofServer(3).orElseThrow().id()));
  }

  @Test
  void aSuccessorAtTheSameAddressKeepsTheIdOfItsAddition() {
    assertRefused("Peer URLs already exists", () -> founded(3, 1, 2).add(unstarted("h:3")));
    MemberTable table = joined(without(founded(3, 1, 2), 3).add(unstarted("h:3")), "h:3");
    assertEquals(4, table.member(42).server());
    assertEquals(3, table.members().size());
  }

  @Test
  void aMemberGetsAReplicaOnceItHasJoined() {
    MemberTable table = founded(3, 1, 2, 3).add(unstarted("h:4").with(State.VOTER));
    assertEquals(List.of(), table.pendingChanges());
    assertEquals(founded(3, 1, 2, 3), table.remove(42));
    assertEquals(5, policy(joined(table, "h:4")).copies());
    assertEquals(4, policy(joined(table, "h:4")).minVoters());
  }

  @Test
  void theSecondMemberGetsAVoteWhenItIsPromoted() {
    MemberTable table = joined(founded(1, 1).add(unstarted("h:4")), "h:4");
    assertEquals(List.of(1), policy(table).voters());
    table = new MemberTable(table.map().with(policy(table)), table.live(), table.rows());
    assertEquals(List.of(1, 4), policy(table.with(table.member(42).with(State.VOTER))).voters());
  }

  private static ClusterMap.Policy policy(MemberTable table) {
    return ((MapChange.SetPolicy) table.pendingChanges().getFirst()).policy();
  }

  @Test
  void theVotersAreListedBeforeALearnerJoins() {
    MemberTable table = founded(3, 1, 2, 3).add(unstarted("h:4"));
    assertTrue(table.needsVoterList());
    assertEquals(List.of(1, 2, 3), policy(table).voters());

    table = new MemberTable(table.map().with(policy(table)), table.live(), table.rows());
    assertFalse(table.needsVoterList());
    table = joined(table, "h:4");
    assertEquals(List.of(1, 2, 3), policy(table).voters());
    assertEquals(
        List.of(1, 2, 3, 4), policy(table.with(table.member(42).with(State.VOTER))).voters());
  }

  @Test
  void aLearnerThatARefoundHasListedIsAVoter() {
    MemberTable table = joined(founded(1, 1).add(unstarted("h:4")), "h:4");
    ClusterMap map = table.map().with(new ClusterMap.Policy(1, 1000, 0, 0, List.of(4)));
    assertEquals(
        State.VOTER, MemberTable.merge(map, Set.of(4), table.rows(), "http://").member(42).state());
  }

  @Test
  void aLearnerDoesNotCountWhenAVoterIsRemoved() {
    MemberTable table = without(joined(founded(2, 1, 2).add(unstarted("h:4")), "h:4"), 2);
    assertFalse(table.mustStop(2));
    assertEquals(List.of(1), policy(table).voters());
    assertEquals(3, policy(table).copies());
    assertEquals(new MapChange.Leave(2), table.pendingChanges().getLast());
    ServerRow leaving = table.map().servers().get(1).with(ServerRow.State.LEAVING);
    assertEquals(
        2, policy(new MemberTable(table.map().with(leaving), table.live(), table.rows())).copies());
    assertRefused(
        "not enough started members",
        () -> without(joined(founded(1, 1, 4).add(unstarted("h:4")), "h:4"), 1));
  }

  @Test
  void rowsSurviveTheirEncoding() {
    for (ClusterMember row :
        List.of(
            unstarted("[::1]:1"),
            new ClusterMember(
                1, 2, State.VOTER, "a b\n%", "http://h:1", List.of("http://h:2", "http://h:3")))) {
      assertEquals(row, ClusterMember.decode(row.encode()));
    }
  }

  @Test
  void aWithheldMemberKeepsItsHostsButNoPort() {
    ClusterMember member =
        ClusterMember.decode("1 1 VOTER a http://a:2380 http://a:2379,https://[::1]:2379/");
    assertEquals(List.of("http://a:0", "https://[::1]:0"), member.unreachableClientUrls());
  }
}
