package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The TLA+ models in {@code docs/models} hold, and each of their rules is needed. */
@Tag("full")
@Tag("long")
class ModelsTest {

  private static final Path MODELS = Path.of("..", "docs", "models").toAbsolutePath().normalize();

  /** TLC's exit code when an invariant does not hold. */
  private static final int VIOLATED = 12;

  /** Its exit code when a temporal property does not hold. */
  private static final int STARVED = 13;

  private static final String SLICES = "Key = {\"a\", \"b\", \"c\"}";

  /**
   * A model, and how to run TLC on it.
   *
   * @param workers with one, TLC always finds the same violation first
   * @param tier the highest of the JVM's compilers; a short run is fastest with 1
   */
  private record Model(String name, String workers, int tier) {}

  private static final Model DOUBT = new Model("Doubt", "auto", 4);
  private static final Model MEMBERSHIP = new Model("Membership", "1", 1);
  private static final Model RANGE_REPAIR = new Model("RangeRepair", "1", 1);
  private static final Model TWO_PHASE_COMMIT = new Model("TwoPhaseCommit", "1", 1);
  private static final Model PROXIES = new Model("ProxyLease", "1", 1);
  private static final Model SLICE_ORDER = new Model("SliceOrder", "1", 1);
  private static final Model READS = new Model("CrossPartitionRead", "1", 1);
  private static final Model EXPIRY = new Model("ExpiringRead", "1", 1);
  private static final Model WINDOWS = new Model("PipelineWindow", "1", 1);
  private static final Model HOLDS = new Model("ReadHolds", "1", 1);

  @TempDir private Path folder;

  @Test
  void aReplicaThatLostEntriesDoesNoHarm() throws Exception {
    check(DOUBT, 0, "No error has been found", "Unsafe = FALSE");
  }

  @Test
  void whereMemoryCountsAllVotersTogetherMayElect() throws Exception {
    check(DOUBT, 0, "No error has been found", "Unsafe = TRUE", "MaxCrashes = 1", "MaxDamages = 0");
  }

  @Test
  void aLeaderThatForgetsNothingCommitsWhatALaterOneLacks() throws Exception {
    check(DOUBT, VIOLATED, "LeaderCompleteness is violated", "Forget = FALSE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"InDoubt", "Abstain", "NoteFirst"})
  void withoutOneOfTheRulesOfDamageALeaderLacksTheOnlyEntry(String rule) throws Exception {
    String says = "LeaderCompleteness is violated";
    check(DOUBT, VIOLATED, says, rule + " = FALSE", "MaxLog = 1", "MaxDamages = 3");
  }

  @Test
  void damageOfAllReplicasStopsTheGroup() throws Exception {
    check(DOUBT, 0, "No error has been found", "MaxLog = 1", "MaxDamages = 3");
  }

  @Test
  void jointChangesKeepCommittedEntriesAndNeverLeaveAGroupStuck() throws Exception {
    check(MEMBERSHIP, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @CsvSource({
    "JointCountsTheUnion, CommittedEntriesStay",
    "NoJointStep, CommittedEntriesStay",
    "ChangesBeforeCommit, CommittedEntriesStay",
    "SurvivesTruncation, CommittedEntriesStay",
    "DroppedReplicaReturns, CommittedEntriesStay",
    "OnlyVotersCampaign, SomebodyCanBeElected",
    "LearnerRefusesToVote, SomebodyCanBeElected"
  })
  void eachBugOfMembershipIsFound(String name, String invariant) throws Exception {
    check(MEMBERSHIP, VIOLATED, invariant + " is violated", bug(name));
  }

  @Test
  void aRepairedBlockYieldsTheItemsOfTheAppliedIndex() throws Exception {
    check(RANGE_REPAIR, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PeerBehindRun",
        "PeerAhead",
        "CompactionKeepsOldIndex",
        "RewriteKeepsOldIndexes",
        "NoTombstone",
        "PeerOmitsDueKeys",
        "EvictionIsForgotten",
        "StaysEvictable"
      })
  void eachBugOfRangeRepairIsFound(String name) throws Exception {
    check(RANGE_REPAIR, VIOLATED, "ReadsAreRightOrFail is violated", bug(name));
  }

  @Test
  void slicesAreSerializableAndStarveNobody() throws Exception {
    check(TWO_PHASE_COMMIT, 0, "No error has been found", SLICES, "MaxAttempts = 1");
    check(SLICE_ORDER, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ResolvesBySlice", "FusedCoversSlices"})
  void eachBugOfSlicesIsFound(String name) throws Exception {
    String says = "Serializable is violated";
    String alone = "INVARIANTS Serializable";
    check(TWO_PHASE_COMMIT, VIOLATED, says, bug(name), SLICES, "MaxAttempts = 1", alone);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HoldNeverYields",
        "HoldAlwaysYields",
        "NeverPassesWaiters",
        "AlwaysPassesWaiters",
        "Descends"
      })
  void eachBugOfTheOrderOfSlicesIsFound(String name) throws Exception {
    check(SLICE_ORDER, STARVED, "Temporal properties were violated", bug(name));
  }

  @Test
  void twoPhaseCommitIsSerializableAndAppliesOnce() throws Exception {
    check(TWO_PHASE_COMMIT, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @CsvSource({
    "ReadIgnoresIntent, Serializable",
    "WriteIgnoresIntent, Serializable",
    "LockedKeyExpires, Serializable",
    "IntentTimesOut, Serializable",
    "PrepareIsResent, Serializable",
    "DecidesInLaterTerm, Serializable",
    "ReleasesInDoubt, Serializable",
    "FusesBeforeVotes, Serializable",
    "FusesInLaterTerm, Recoverable",
    "FusedIgnoresIntent, Recoverable",
    "FusedHasNoReceipt, Recoverable",
    "ResolvesWhileRunning, Serializable",
    "DeposedLeaderResolves, Serializable",
    "ResolvesFromAppliedState, Serializable",
    "CompletesEarly, Serializable",
    "RetryDecidesAgain, AtMostOnce"
  })
  void eachBugOfTwoPhaseCommitIsFound(String name, String invariant) throws Exception {
    String alone = "INVARIANTS " + invariant; // another invariant may fail in an earlier state
    check(TWO_PHASE_COMMIT, VIOLATED, invariant + " is violated", bug(name), alone);
  }

  @Test
  void remoteKeysEndAfterTheirLease() throws Exception {
    check(PROXIES, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PollsName",
        "LeaderDenies",
        "ProxyBeforeLink",
        "EndPassesIntent",
        "VotesWithoutProxy"
      })
  void eachBugOfProxyLeasesIsFound(String name) throws Exception {
    check(PROXIES, VIOLATED, "Safe is violated", bug(name));
  }

  @Test
  void aValidatedReadShowsOneInstant() throws Exception {
    check(READS, 0, "No error has been found", bug("none"));
    check(READS, 0, "No error has been found", "MaxWrites = 4", "MaxElections = 0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ValidateIgnoresIntent",
        "IgnoresExpiry",
        "SkipsReadIndex",
        "IgnoresEpoch",
        "IgnoresRound"
      })
  void eachBugOfCrossPartitionReadsIsFound(String name) throws Exception {
    check(READS, VIOLATED, "OneInstant is violated", bug(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NoBarrier", "ComparesValues"})
  void theBugsOfReadsThatNeedSeveralWritesAreFound(String name) throws Exception {
    check(
        READS, VIOLATED, "OneInstant is violated", bug(name), "MaxWrites = 4", "MaxElections = 0");
  }

  @Test
  void aValidatedCutShowsTheWritesOfOneInstant() throws Exception {
    check(READS, 0, "No error has been found", "IsCut = TRUE");
    check(READS, 0, "No error has been found", "IsCut = TRUE", "MaxWrites = 4", "MaxElections = 0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SpanIgnoresInserts", "SpanIgnoresDeletes", "ValidateIgnoresIntent"})
  void eachBugOfCutsIsFound(String name) throws Exception {
    String says = "OneInstant is violated";
    check(READS, VIOLATED, says, bug(name), "IsCut = TRUE", "MaxWrites = 4", "MaxElections = 0");
  }

  @Test
  void aWideReadShowsExpiriesBetweenTheSameWrites() throws Exception {
    check(EXPIRY, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NoLastRound", "KeepsFirstExpiries"})
  void eachBugOfExpiringReadsIsFound(String name) throws Exception {
    check(EXPIRY, VIOLATED, "BetweenTheSameWrites is violated", bug(name));
  }

  @Test
  void holdsStarveNobody() throws Exception {
    check(HOLDS, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"NoHolds", "NeverYields", "AlwaysYields", "WaitsForLaterHolds", "TurnsOfLeaders"})
  void eachBugOfHoldsIsFound(String name) throws Exception {
    check(HOLDS, STARVED, "Temporal properties were violated", bug(name));
  }

  @Test
  void crossingPipelinesHaveASerialOrder() throws Exception {
    check(WINDOWS, 0, "No error has been found", bug("none"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SharesAcrossNodes", "IgnoresReservation", "PlacesLapsed", "PassesHeld"})
  void eachBugOfWindowsIsFound(String name) throws Exception {
    check(WINDOWS, VIOLATED, "InOrder is violated", bug(name));
  }

  private static String bug(String name) {
    return "Bug = \"" + name + "\"";
  }

  /** Runs TLC on a model with other values of some constants. */
  private void check(Model model, int exitCode, String says, String... lines)
      throws IOException, InterruptedException {
    String settings = Files.readString(MODELS.resolve(model.name() + ".cfg"));
    for (String line : lines) {
      String constant = line.substring(0, line.indexOf(' ') + 1);
      assertTrue(settings.contains(constant), line);
      settings = settings.replaceFirst(constant + ".*", line);
    }
    String specification = model.name() + ".tla";
    Files.write(folder.resolve(specification), Files.readAllBytes(MODELS.resolve(specification)));
    Files.writeString(folder.resolve(model.name() + ".cfg"), settings);
    Path output = folder.resolve("output");
    Process tlc =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseParallelGC",
                "-XX:TieredStopAtLevel=" + model.tier(),
                "-cp",
                System.getProperty("java.class.path"),
                "tlc2.TLC",
                "-workers",
                model.workers(),
                specification)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    int code = tlc.waitFor();
    String told = Files.readString(output);
    assertTrue(told.contains(says), told);
    assertEquals(exitCode, code, told);
  }
}
