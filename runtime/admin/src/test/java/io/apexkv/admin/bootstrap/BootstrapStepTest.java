package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The rule by which empty directories are formatted. */
class BootstrapStepTest {

  private static final List<Member> ALL =
      List.of(new Member(1, "a:1"), new Member(2, "b:1"), new Member(3, "c:1"));
  private static final ClusterMap FIRST_MAP = ClusterMap.ofFounders(ALL, 1);
  private static final ClusterId OTHER = new ClusterId(0, 7);

  /** Three machines whose answers may be old or missing, and whose disks may be lost. */
  private static final class Machines {
    final List<PeerState> now = new ArrayList<>();
    final List<List<PeerState>> told = new ArrayList<>();
    final Set<String> formatted = new HashSet<>();

    Machines() {
      for (Member member : ALL) {
        now.add(new PeerState.Absent(member));
        told.add(new ArrayList<>(List.of(now.getLast())));
        wipe(member.node() - 1);
      }
    }

    void wipe(int at) {
      set(at, new PeerState.Empty(ALL.get(at), Founder.fresh(at + 1, ALL, 1)));
    }

    void set(int at, PeerState state) {
      now.set(at, state);
      told.get(at).add(state);
    }

    void step(int at, List<PeerState> heard) {
      if (!(now.get(at) instanceof PeerState.Empty(Member member, Founder self))) {
        return;
      }
      List<PeerState> others = heard.stream().filter(one -> !one.peer().equals(member)).toList();
      switch (BootstrapStep.next(self, member.address(), false, others)) {
        case BootstrapStep.Agree(ClusterId id) ->
            set(at, new PeerState.Empty(member, self.agreeing(id)));
        case BootstrapStep.Format(ClusterId id) -> {
          assertTrue(formatted.add(member + " " + id), "formatted twice for one cluster");
          set(at, serving(member, id, 0, FIRST_MAP));
        }
        case BootstrapStep.Join _ -> throw new AssertionError("nobody was replaced");
        case BootstrapStep.Refuse _ -> throw new AssertionError("nobody restores a snapshot");
        case BootstrapStep.Wait _ -> {}
      }
    }
  }

  private static PeerState serving(Member member, ClusterId id, long version, ClusterMap map) {
    return new PeerState.Serving(
        member, id, new MapReport(version, 0, List.of(), map, List.of(), 0));
  }

  @Test
  void noIdIsFormattedTwiceForOneClusterWhateverIsLostOrLate() {
    SplittableRandom random = new SplittableRandom(1);
    int formats = 0;
    for (int run = 0; run < 100; run++) {
      Machines machines = new Machines();
      for (int step = 0; step < 100; step++) {
        List<PeerState> heard = new ArrayList<>();
        for (List<PeerState> past : machines.told) {
          heard.add(
              random.nextInt(3) == 0 ? past.get(random.nextInt(past.size())) : past.getLast());
        }
        if (random.nextInt(15) == 0) {
          machines.wipe(random.nextInt(3));
        }
        machines.step(random.nextInt(3), heard);
      }
      formats += machines.formatted.size();
    }
    assertTrue(formats > 100, "only " + formats + " formats");
  }

  @Test
  void foundersEndInOneClusterInAnyOrder() {
    SplittableRandom random = new SplittableRandom(2);
    for (int run = 0; run < 100; run++) {
      Machines machines = new Machines();
      for (int step = 0; step < 100; step++) {
        machines.step(random.nextInt(3), machines.now);
      }
      assertEquals(
          1,
          machines.now.stream()
              .map(one -> assertInstanceOf(PeerState.Serving.class, one).cluster())
              .distinct()
              .count());
    }
  }

  @Test
  void aMajorityOfEmptyDirectoriesFoundsNothing() {
    assertWaits("no answer from c:1", empty(2, 1), new PeerState.Absent(ALL.get(2)));
  }

  @Test
  void foundersMustHaveTheSamePlan() {
    assertWaits("b:1 is node 2 with founders=1,2,3 groups=4", empty(2, 4), empty(3, 1));
    assertWaits(
        "b:1 is node 3", new PeerState.Empty(ALL.get(1), Founder.fresh(3, ALL, 1)), empty(3, 1));
  }

  @Test
  void aNodeJoinsOnlyWhenTheNewestMapHasNobodyInItsPlace() {
    PeerState old = serving(ALL.get(1), OTHER, 0, FIRST_MAP);
    assertWaits("'apex server replace 1 --servers b:1'", old, empty(3, 1));
    assertWaits(
        "restore every member", new PeerState.Serving(ALL.get(1), OTHER, null), empty(3, 1));

    ClusterMap lost = FIRST_MAP.with(FIRST_MAP.servers().getFirst().with(ServerRow.State.LOST));
    assertEquals(new BootstrapStep.Join("c:1"), next(old, serving(ALL.get(2), OTHER, 5, lost)));

    ClusterMap taken = lost.with(new ServerRow(4, "a:1", "", 150, ServerRow.State.MEMBER, 9));
    assertWaits("server replace 4", old, serving(ALL.get(2), OTHER, 6, taken));
    assertWaits("a cluster exists", new PeerState.Serving(ALL.get(1), OTHER, null), empty(3, 1));
  }

  @Test
  void aNewServerIsNotMistakenForTheOneThatGotItsNumber() {
    ClusterMap four = FIRST_MAP.with(new ServerRow(4, "e:1", "", 150, ServerRow.State.MEMBER, 9));
    List<PeerState> founders = List.of(serving(ALL.get(0), OTHER, 1, four));
    assertEquals(
        new BootstrapStep.Join("a:1"),
        BootstrapStep.next(Founder.fresh(4, ALL, 1), "d:1", false, founders));
    assertWaits(
        "--id 3 is the founder at c:1, but this node is at d:1",
        BootstrapStep.next(Founder.fresh(3, ALL, 1), "d:1", false, founders));
  }

  @Test
  void aNodeDoesNotJoinWithPeersThatTheClusterDoesNotHave() {
    ClusterMap four = FIRST_MAP.with(new ServerRow(4, "e:1", "", 150, ServerRow.State.MEMBER, 9));
    for (Member stranger : List.of(new Member(6, "f:1"), new Member(4, "f:1"))) {
      List<PeerState> others =
          List.of(serving(ALL.get(0), OTHER, 1, four), new PeerState.Absent(stranger));
      assertWaits(
          "--peers has " + stranger,
          BootstrapStep.next(Founder.fresh(5, ALL, 1), "d:1", false, others));
    }
  }

  @Test
  void aLongerListJoinsOnlyThroughTheExistingQuorum() {
    ClusterMap alone = ClusterMap.ofFounders(ALL.subList(0, 1), 1);
    Function<PeerState, BootstrapStep> second =
        first ->
            BootstrapStep.next(Founder.fresh(2, ALL, 1), "b:1", true, List.of(first, empty(3, 1)));
    assertWaits("no answer from a:1", second.apply(new PeerState.Absent(ALL.getFirst())));
    assertWaits("has no quorum", second.apply(serving(ALL.getFirst(), OTHER, 1, alone)));
    MapReport led = new MapReport(1, 1, List.of(), alone, List.of(), 0);
    assertEquals(
        new BootstrapStep.Join("a:1"),
        second.apply(new PeerState.Serving(ALL.getFirst(), OTHER, led)));
  }

  @Test
  void aSuccessorOnANewAddressWaitsUntilItsPredecessorIsReplaced() {
    assertWaits("'apex server replace 1 --servers b:1'", stepAtANewAddress(FIRST_MAP, 3));
    assertEquals(new BootstrapStep.Join("b:1"), stepAtANewAddress(FIRST_MAP, 1));
    ClusterMap lost = FIRST_MAP.with(FIRST_MAP.servers().getFirst().with(ServerRow.State.LOST));
    assertEquals(new BootstrapStep.Join("b:1"), stepAtANewAddress(lost, 3));
  }

  /** The list has d:1 instead of a:1. Server 2 leads, and is connected to one other server. */
  private static BootstrapStep stepAtANewAddress(ClusterMap map, int connected) {
    MapReport report = new MapReport(1, 2, List.of(connected), map, List.of(), 0);
    return BootstrapStep.next(
        Founder.fresh(1, ALL, 1),
        "d:1",
        true,
        List.of(
            new PeerState.Serving(ALL.get(1), OTHER, report), new PeerState.Absent(ALL.get(2))));
  }

  @Test
  void emptyFoundersThatAnOlderClusterMissesFoundNothing() {
    Founder missed = Founder.fresh(1, ALL, 1).missed();
    assertWaits(
        "founds no new one",
        BootstrapStep.next(missed, "a:1", false, List.of(empty(2, 1), empty(3, 1))));
  }

  @Test
  void foundersThatRestoreNeedOneSnapshotAndNeverJoin() {
    Founder self = Founder.fresh(1, ALL, 1).restoring("x").missed();
    PeerState same = new PeerState.Empty(ALL.get(1), Founder.fresh(2, ALL, 1).restoring("x"));
    Founder third = Founder.fresh(3, ALL, 1);
    Function<PeerState, BootstrapStep> with =
        last -> BootstrapStep.next(self, "d:1", false, List.of(same, last));
    assertInstanceOf(
        BootstrapStep.Agree.class,
        with.apply(new PeerState.Empty(ALL.get(2), third.restoring("x"))));
    assertInstanceOf(
        BootstrapStep.Refuse.class,
        with.apply(new PeerState.Empty(ALL.get(2), third.restoring("y"))));
    assertInstanceOf(BootstrapStep.Refuse.class, with.apply(empty(3, 1)));
    assertWaits("still runs another cluster", with.apply(serving(ALL.get(2), OTHER, 0, FIRST_MAP)));
    assertWaits("not restore the same", same, new PeerState.Absent(ALL.get(2)));
  }

  @Test
  void aFounderIsReadFromItsLine() {
    Founder fresh = Founder.fresh(2, ALL, 16);
    for (Founder founder :
        List.of(fresh, fresh.agreeing(OTHER), fresh.missed(), fresh.restoring("r-2"))) {
      assertEquals(Optional.of(founder), Founder.parse(founder.line()));
    }
    assertEquals(Optional.empty(), Founder.parse(fresh.line().replace("none", "0")));
  }

  private static PeerState empty(int node, int groups) {
    return new PeerState.Empty(ALL.get(node - 1), Founder.fresh(node, ALL, groups));
  }

  private static BootstrapStep next(PeerState... others) {
    return BootstrapStep.next(Founder.fresh(1, ALL, 1), "a:1", false, List.of(others));
  }

  private static void assertWaits(String words, PeerState... others) {
    assertWaits(words, next(others));
  }

  private static void assertWaits(String words, BootstrapStep step) {
    String reason = assertInstanceOf(BootstrapStep.Wait.class, step).reason();
    assertTrue(reason.contains(words), reason);
  }
}
