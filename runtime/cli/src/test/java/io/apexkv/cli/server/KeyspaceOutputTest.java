package io.apexkv.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.health.Health;
import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceReport.Clock;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.ring.CopyMoves;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the commands say of a keyspace whose copies are on servers 1 to 3 of 4. */
class KeyspaceOutputTest {

  private static final long NOW_MILLIS = 1_000_000;
  private static final Holding.Steps STEPS = new Holding.Steps(true, false, false, 0, 0);

  private final ClusterMap map =
      ClusterMap.ofFounders(
          IntStream.rangeClosed(1, 4).mapToObj(id -> new Member(id, "h:" + id)).toList(), 1);
  private final Map<Integer, KeyspaceReport> reports = new TreeMap<>();

  KeyspaceOutputTest() {
    IntStream.rangeClosed(1, 3).forEach(server -> report(server, holding(10, 0, 7)));
    report(4, holding(0, 0, 0));
  }

  @Test
  void copiesAreEqualOnlyIfTheirDigestsAreAndNoHintWaits() {
    assertEquals(
        List.of("All copies of carts are equal, and no hint waits: 10 keys."),
        verdict(true).sentences());

    report(2, holding(10, 0, 8));
    report(4, holding(0, 3, 0));
    assertEquals(
        List.of("Copies differ in 1 of 64 partitions.", "3 hints must still be delivered."),
        verdict(true).sentences());
    assertTrue(verdict(true).facts().json().contains("\"equal\":false,\"unequalPartitions\":[5]"));
  }

  @Test
  void aSilentServerCountsIfItMayHaveACopyOrAHint() {
    reports.remove(4);
    assertTrue(verdict(false).isEqual());
    assertEquals(List.of("No report from server 4."), verdict(true).problems());
    reports.remove(3);
    assertEquals(List.of("No report from server 3."), verdict(false).problems());
  }

  @Test
  void theSummaryTellsOfHintsTombstonesAndMissingQuorums() {
    assertEquals("no hints, no copies differ", state(false).summary());
    long deleted = Stamp.time(NOW_MILLIS - 125_000);
    report(1, new Holding(1, 1, STEPS, 10, 2, deleted, 1, 64, List.of()));
    reports.remove(2);
    reports.remove(3);
    assertEquals("1 hint, 64 copies may differ, oldest tombstone 2m5s", state(true).summary());
    assertTrue(state(false).summary().endsWith("no quorum answers for 64 of 64 partitions"));
    assertEquals(10, state(true).keys());
  }

  @Test
  void aKeyspaceWithoutQuorumMakesTheClusterUnavailable() {
    Health raft = new Health(Health.Level.HEALTHY, 4, 4, true, null, List.of(), List.of());
    KeyspaceSurvey survey = new KeyspaceSurvey(List.of(state(false).keyspace()), reports);
    assertTrue(raft.with(survey).isHealthy());
    KeyspaceReport loading =
        new KeyspaceReport(NOW_MILLIS, 0, List.of(), KeyspaceReport.Counts.NONE, List.of());
    reports.put(2, loading);
    assertEquals(Health.Level.DEGRADED, raft.with(survey).level());
    reports.put(3, loading);
    assertEquals(Health.Level.UNAVAILABLE, raft.with(survey).level());
    assertEquals(0, state(true).partitionsWithoutQuorum(), "server 4 stands in");
  }

  @Test
  void storedStampsThatBlockWritesMakeTheClusterUnavailable() {
    Health raft = new Health(Health.Level.HEALTHY, 4, 4, true, null, List.of(), List.of());
    KeyspaceSurvey survey = new KeyspaceSurvey(List.of(state(false).keyspace()), reports);
    KeyspaceReport.Lead lead = new KeyspaceReport.Lead(0, Stamp.time(NOW_MILLIS + 125_000));
    reports.put(
        1,
        new KeyspaceReport(
            NOW_MILLIS,
            0,
            List.of(holding(0, 0, 0)),
            KeyspaceReport.Counts.NONE,
            List.of(),
            lead,
            0));
    assertEquals(Health.Level.UNAVAILABLE, raft.with(survey).level());
    assertTrue(survey.clockRemarks("node").getFirst().contains("stamps are 2m5s ahead"));
    report(2, holding(0, 0, 0), new Clock(1, -125_000));
    assertTrue(survey.stampsAhead().isEmpty(), "only the clock of server 1 is wrong");
  }

  @Test
  void aKeyIsExplainedByItsCopies() {
    assertEquals(List.of(), new KeyspaceExplanation(state(false)).problems());
    reports.remove(2);
    reports.remove(3);
    KeyspaceExplanation story = new KeyspaceExplanation(state(false));
    assertEquals(
        List.of(
            "Its copies are on servers 1, 2 and 3.",
            "No copy answers on servers 2 and 3.",
            "A read needs 2 and a write 2, so the key has no quorum."),
        story.sentences(5));
    assertTrue(story.problems().getFirst().endsWith("64 of its 64 partitions have no quorum."));
  }

  @Test
  void aNewKeyspaceGetsCopiesOnDeadServersOnlyIfItNeedsThem() {
    Keyspace unplaced = Keyspace.unplaced(1, state(false).keyspace().settings());
    for (int alive = 2; alive <= 3; alive++) {
      int last = alive;
      Liveness.Seen seen = server -> server <= last ? Liveness.READY : Liveness.DEAD;
      Keyspace placed = new CopyMoves().next(map, unplaced, seen, _ -> null);
      assertEquals(Keyspace.PARTITIONS, Long.bitCount(placed.partitionsOn(3)));
      assertEquals(0, placed.partitionsOn(4));
      assertEquals(placed, new CopyMoves().next(map, placed, seen, _ -> null));
    }
  }

  @Test
  void onlyTheClockThatDiffersFromMostIsNamed() {
    report(1, holding(0, 0, 0), new Clock(2, 2500), new Clock(3, -2));
    report(2, holding(0, 0, 0), new Clock(1, -2501), new Clock(3, -2502));
    report(3, holding(0, 0, 0), new Clock(1, -1), new Clock(2, 2500));
    assertEquals(
        List.of("the clock of node 2 is 2.50 s ahead, so its writes can beat later ones; set it"),
        new KeyspaceSurvey(List.of(), reports).clockRemarks("node"));
  }

  @Test
  void aClusterIsNotAtRestWhileAServerLacksItsShareOfCopies() {
    Keyspace uneven = state(false).keyspace();
    Keyspace moving = new CopyMoves().next(map, uneven, _ -> Liveness.READY, _ -> null);
    assertFalse(isAtRest(uneven));
    assertFalse(isAtRest(moving));
    assertTrue(isAtRest(moving.placed(moving.next(), moving.next())));
  }

  @Test
  void wrongSettingsAreRefusedBeforeAnyNodeIsAsked() {
    refused("one linearizable keyspace", "keyspace create a --kind linearizable");
    refused("W + R must be more than the 3 copies", "keyspace create a --kind quorum --read 1");
    refused("letters, digits", "cli --keyspace a/b GET k");
  }

  private static void refused(String words, String line) {
    ApexRun run = ApexRun.apex(line.split(" ", -1)).ended(ExitCodes.WRONG_USE);
    assertTrue(run.err().replaceAll("\\s+", " ").contains(words), run::toString);
  }

  private boolean isAtRest(Keyspace keyspace) {
    return KeyspaceSurvey.isAtRest(
        map.with(KeyspaceTable.NONE.with(keyspace)), _ -> Liveness.READY);
  }

  private KeyspaceVerdict verdict(boolean isSloppy) {
    return new KeyspaceVerdict(state(isSloppy), map.servers());
  }

  private KeyspaceState state(boolean isSloppy) {
    List<List<Integer>> copies = Collections.nCopies(Keyspace.PARTITIONS, List.of(1, 2, 3));
    KeyspaceSettings settings = new KeyspaceSettings("carts", 3, 2, 2, isSloppy, 60_000);
    return new KeyspaceState(Keyspace.unplaced(1, settings).placed(copies, copies), reports);
  }

  private void report(int server, Holding holding, Clock... clocks) {
    reports.put(
        server,
        new KeyspaceReport(
            NOW_MILLIS, 0, List.of(holding), KeyspaceReport.Counts.NONE, List.of(clocks)));
  }

  /** All keys are in partition 5. */
  private static Holding holding(long keys, long hints, long digest) {
    List<Long> digests = new ArrayList<>(Collections.nCopies(Keyspace.PARTITIONS, 0L));
    digests.set(5, digest);
    return new Holding(1, 1, STEPS, keys, 0, 0, hints, 0, digests);
  }
}
