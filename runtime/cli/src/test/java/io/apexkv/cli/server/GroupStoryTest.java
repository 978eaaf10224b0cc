package io.apexkv.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.LastCampaign;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class GroupStoryTest {

  private static final ClusterMap MAP =
      ClusterMap.ofFounders(
          List.of(new Member(1, "a:1"), new Member(2, "b:1"), new Member(3, "c:1")), 1);
  private static final LastCampaign CAMPAIGN =
      new LastCampaign(5, LastCampaign.Cause.DISCONNECTION, 3, 42_000_000_000L);

  private static GroupReport report(int server, int leader, long votedFor, int troubles) {
    return new GroupReport(
        server, leader, 5, votedFor, 9, 5, 9, troubles, CAMPAIGN, MAP.assignment(1).reported());
  }

  private static String story(
      Map<Integer, GroupReport> reports, Map<Integer, List<Integer>> connected) {
    return String.join(
        " ",
        new GroupStory(new Testimony(1, new TreeMap<>(reports)), MAP, connected, List.of(), false)
            .sentences());
  }

  @Test
  void itSaysWhyTheLeaderWasElectedAndWhoVotedHow() {
    assertEquals(
        "Server 1 leads group 1 in term 5. It campaigned 42s ago, because its connection to the"
            + " leader, server 3, closed. Servers 1 and 2 voted for it. Server 3 did not answer"
            + " this command.",
        story(
            Map.of(1, report(1, 1, 1, 0), 2, report(2, 1, 1, 0)),
            Map.of(1, List.of(2), 2, List.of(1))));
  }

  @Test
  void itNamesTheDamageThatStopsAGroup() {
    GroupReport doubting = report(1, 0, 0, GroupReport.IN_DOUBT);
    Testimony said = new Testimony(1, new TreeMap<>(Map.of(1, doubting, 2, report(2, 0, 0, 0))));
    assertEquals(
        "Damage on server 1 leaves too few intact voters, and a leader without them could lose"
            + " writes. Start server 3 again. If that is impossible, 'apex refound' restores"
            + " service, and may lose writes.",
        new GroupStory(said, MAP, Map.of(1, List.of(2), 2, List.of(1)), List.of(1), false)
            .whyNoLeader());
  }

  @Test
  void allVotersTogetherElectAfterCrashesButNotAfterDamage() {
    assertTrue(twoOfThreeHave(GroupReport.IN_DOUBT).canElectWithout(List.of(), MAP));
    int damaged = GroupReport.IN_DOUBT | GroupReport.DAMAGED;
    assertFalse(twoOfThreeHave(damaged).canElectWithout(List.of(), MAP));
  }

  @Test
  void holesAndLostStatesLeaveNoMajority() {
    assertFalse(twoOfThreeHave(GroupReport.DAMAGED).canElectWithout(List.of(), MAP));
    assertFalse(twoOfThreeHave(GroupReport.STATE_LOST).canElectWithout(List.of(), MAP));
  }

  @Test
  void noOtherLogGoesOnWhileTheMapHasTheBestOneWithoutItsState() {
    GroupReport behind =
        new GroupReport(2, 0, 5, 0, 3, 5, 3, 0, CAMPAIGN, MAP.assignment(1).reported());
    Testimony said =
        new Testimony(1, Map.of(1, report(1, 0, 0, GroupReport.STATE_LOST), 2, behind));
    assertEquals(Optional.of(2), said.bestSurvivor(MAP));
    assertEquals(Optional.of(1), said.bestInMap(MAP));
  }

  @Test
  void aSalvageableSnapshotBeatsALaggingReplicaUnlessItIsIncomplete() {
    GroupReport behind =
        new GroupReport(2, 0, 5, 0, 3, 5, 3, 0, CAMPAIGN, MAP.assignment(1).reported());
    int corrupt = GroupReport.STATE_LOST | GroupReport.SALVAGEABLE;
    Testimony said = new Testimony(1, Map.of(1, report(1, 0, 0, corrupt), 2, behind));
    assertEquals(Optional.of(1), said.salvager(MAP));
    assertEquals(List.of(), said.statelessReplicas(MAP));

    GroupReport truncated = report(1, 0, 0, corrupt | GroupReport.INCOMPLETE);
    assertEquals(
        Optional.of(2), new Testimony(1, Map.of(1, truncated, 2, behind)).bestSurvivor(MAP));
    assertEquals(Optional.of(1), new Testimony(1, Map.of(1, truncated)).salvager(MAP));
  }

  private static Testimony twoOfThreeHave(int troubles) {
    return new Testimony(
        1,
        Map.of(1, report(1, 0, 0, troubles), 2, report(2, 0, 0, troubles), 3, report(3, 0, 0, 0)));
  }

  @Test
  void itNamesTheVotersThatAreMissing() {
    String story = story(Map.of(1, report(1, 0, 0, 0)), Map.of(1, List.of()));
    assertTrue(story.contains("there is no answer from servers 2 and 3"), story);
  }

  @Test
  void itBlamesTheNetworkIfVotersRunButAreNotConnected() {
    String story =
        story(
            Map.of(1, report(1, 0, 0, 0), 2, report(2, 0, 0, 0)),
            Map.of(1, List.of(), 2, List.of()));
    assertTrue(story.contains("none is connected to a majority"), story);
  }

  @Test
  void itSaysThatVotesInDoubtNeedAllVoters() {
    String story =
        story(
            Map.of(1, report(1, 0, 0, GroupReport.IN_DOUBT), 2, report(2, 0, 0, 0)),
            Map.of(1, List.of(2), 2, List.of(1)));
    assertTrue(story.contains("an election needs all voters. Start server 3 again."), story);
  }

  @Test
  void refoundIsNotAdvisedForDamagedTables() {
    Testimony said = twoOfThreeHave(0);
    Map<Integer, List<Integer>> all = Map.of(1, List.of(2, 3), 2, List.of(1, 3), 3, List.of(1, 2));
    for (var connected : List.of(all, Map.of(1, List.<Integer>of()))) {
      String story = new GroupStory(said, MAP, connected, List.of(1, 2), true).whyNoLeader();
      assertTrue(story.contains("keep all data directories"), story);
      assertFalse(story.contains("refound"), story);
    }
  }

  @Test
  void theDryRunNamesEachLossOfACorruptSnapshot() {
    String dropped = "replica of partition 1 is dropped with ALL its keys";
    int salvageable = GroupReport.STATE_LOST | GroupReport.SALVAGEABLE;
    assertTrue(dryRun(GroupReport.STATE_LOST).contains(dropped));
    assertTrue(dryRun(salvageable).contains(dropped), "the second replica");
    assertTrue(dryRun(salvageable).contains("Keys in corrupt blocks are lost"));
    assertFalse(dryRun(salvageable).contains("MANY"));
    assertTrue(dryRun(salvageable | GroupReport.INCOMPLETE).contains("MANY keys of partition 1"));
  }

  @Test
  void aDryRunWarnsOfTornTransactionsOnlyIfTheyAreEnabled() {
    ClusterMap off = ClusterMap.ofFounders(List.of(new Member(1, "a:1")), 2);
    ClusterMap on = off.with(off.policy().withCrossPartitionTransactions());
    assertEquals(List.of(), RecoveryCommand.tornTransactionWarning(off));
    assertTrue(RecoveryCommand.tornTransactionWarning(on).getFirst().contains("TEAR"));
  }

  @Test
  void theDryRunNamesTheWritesThatAReplayGetsWrong() {
    String text = dryRun(GroupReport.STATE_LOST | GroupReport.SALVAGEABLE);
    assertTrue(
        text.contains("guarded writes are lost") && text.contains("comparisons may fail"), text);
  }

  @Test
  void refoundReportsNoSuccessWhileALeaderlessGroupLoads() {
    GroupReport loading = report(1, 0, 0, GroupReport.LOADING);
    List<Testimony> leaderless = List.of(new Testimony(1, Map.of(1, loading)));
    assertThrows(UserMistake.class, () -> RefoundCommand.refuseWhileLoading(leaderless));
    RefoundCommand.refuseWhileLoading(List.of(new Testimony(1, Map.of(1, report(1, 0, 0, 0)))));
  }

  private static String dryRun(int troubles) {
    Testimony said =
        new Testimony(1, Map.of(1, report(1, 0, 0, troubles), 2, report(2, 0, 0, troubles)));
    return RefoundCommand.snapshotWarnings(List.of(said), MAP).toString();
  }
}
