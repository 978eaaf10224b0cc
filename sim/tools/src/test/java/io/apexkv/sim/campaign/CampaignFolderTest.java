package io.apexkv.sim.campaign;

import static io.apexkv.sim.campaign.MadeUpSeeds.BUILD;
import static io.apexkv.sim.campaign.MadeUpSeeds.summary;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.cli.SimCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CampaignFolderTest {

  /** What the first release with campaigns stored. It must open in every later one. */
  private static final String FORMAT_1 =
      """
      {"format":1,"build":"0123","commit":"abc","classPath":"","options":["--features"],\
      "elapsedNanos":9,"seeds":"-2..-1, 7","failed":"7","undecided":"-1",\
      "tables":{"faults":{"gone":7},"sums":{"events":10,"hash":-5}},\
      "marks":[{"label":"gone","story":"old","requiredFrom":25,"enabled":3,"runs":2,"hits":4}],\
      "failures":[{"seed":7,"check":"c","message":"m","event":1,"timeNanos":2,"traceHash":-3,\
      "events":4,"simulatedNanos":5}],"checksum":2119183964}
      """;

  @TempDir private Path top;

  private Path stored(String name, CampaignSummary summary) throws IOException {
    try (CampaignFolder folder = CampaignFolder.open(top.resolve(name))) {
      for (FailedSeed failure : summary.totals().failures()) {
        folder.saveFailure(failure, summary.build(), "report");
      }
      folder.save(summary);
    }
    return top.resolve(name);
  }

  private static void assertRefused(String why, Executable attempt) {
    String message = assertThrows(CampaignRefused.class, attempt).toString();
    assertTrue(message.contains(why), message);
  }

  private static CampaignSummary read(String text) {
    return SummaryFile.read("it", text.getBytes(UTF_8));
  }

  @Test
  void aStoredSummaryOpensWholeAlsoIfItsMarksAreGone() {
    assertEquals(FORMAT_1, SummaryFile.write(read(FORMAT_1)));
  }

  @Test
  void aStoredCampaignIsReportedAlsoIfItsSwarmOptionsAreGone() throws IOException {
    String variant = "options=level-2+level-3+upgrade-to-3";
    Totals totals = read(FORMAT_1).totals();
    totals.fail(new FailedSeed(-1, "held-level", "m", 0, 0, 0, 0, 0, "", "5 " + variant));
    Path folder =
        stored("old", new CampaignSummary(BUILD, List.of("--variant", variant), totals, 1));
    StringWriter out = new StringWriter();
    int exitCode =
        new CommandLine(new SimCommand())
            .setOut(new PrintWriter(out))
            .execute("--merge", folder.toString(), "--html", top.resolve("page.html").toString());
    assertEquals(1, exitCode);
    assertTrue(out.toString().contains("2 seeds failed"), out::toString);
    assertTrue(out.toString().contains(variant), out::toString);
  }

  @Test
  void whatEditorsAddChangesNoValue() {
    String saved = "\uFEFF" + FORMAT_1.replace(",\"", ",\r\n  \"");
    assertEquals(FORMAT_1, SummaryFile.write(read(saved)));
  }

  @Test
  void halfACharacterInAMessageIsNoDamage() {
    CampaignSummary odd = summary(1, 1);
    odd.totals().fail(new FailedSeed(1, "c", "\uD83D.", 0, 0, 0, 0, 0, ""));
    assertEquals(1, read(SummaryFile.write(odd)).totals().failed().size());
  }

  @Test
  void aDamagedOrLaterSummaryIsRefused() {
    for (int length = 0; length < FORMAT_1.length() - 1; length += 5) {
      String cut = FORMAT_1.substring(0, length);
      assertRefused("it is damaged", () -> read(cut));
    }
    assertRefused("'checksum' is missing", () -> read(FORMAT_1.replace("checksum", "sum")));
    assertRefused("do not match its checksum", () -> read(FORMAT_1.replace("-2..-1", "-9..-1")));
    assertRefused("it is damaged", () -> read("[".repeat(100_000)));
    assertRefused("more follows", () -> read(FORMAT_1.repeat(2)));
    assertRefused("Use a newer ApexKV", () -> read("{\"format\":2}"));
  }

  @Test
  void aMergeEqualsOneCampaignAndHasAllFailuresAlsoIfItIsRepeated() throws IOException {
    List<Path> parts = List.of(stored("b", summary(9, 20)), stored("a", summary(1, 8)));
    try (CampaignFolder sum = CampaignFolder.open(top.resolve("sum"))) {
      assertEquals(SummaryFile.write(summary(1, 20)), SummaryFile.write(sum.merge(parts)));
      assertEquals(SummaryFile.write(summary(1, 20)), SummaryFile.write(sum.merge(parts)));
      assertEquals(
          "seed 1\n\n# build: 0123 (commit abc)\n",
          Files.readString(CampaignFolder.scenario(top.resolve("sum"), 7)));
    }
    assertEquals(
        "build: 0123 (commit abc)\nreport  plan:   seed-14.scenario, beside this file\n",
        Files.readString(top.resolve("sum/failures/seed-14.txt")));
  }

  @Test
  void campaignsThatOverlapInPartAreNotMerged() {
    assertRefused(
        "the seeds 8..9 are in b and in another campaign",
        () -> CampaignSummary.merge(Map.of("a", summary(1, 9), "b", summary(8, 10))));
  }

  @Test
  void aFailureIsNotDroppedBecauseItsSeedPassedElsewhere() {
    CampaignSummary unlucky = summary(2, 2);
    unlucky.totals().fail(new FailedSeed(2, "determinism", "", 0, 0, 0, 0, 0, ""));
    assertRefused("seeds 2", () -> CampaignSummary.merge(Map.of("a", summary(1, 3), "b", unlucky)));
  }

  @Test
  void buildsAndOptionsAreNotMixed() throws IOException {
    CampaignSummary otherBuild =
        CampaignSummary.empty(new BuildIdentity("9", "abc", ""), List.of());
    CampaignSummary otherOptions = CampaignSummary.empty(BUILD, List.of("--features"));
    assertRefused(
        "a is of the build 0123 (commit abc), but b is of 9",
        () -> CampaignSummary.merge(Map.of("a", summary(1, 3), "b", otherBuild)));
    try (CampaignFolder folder = CampaignFolder.open(stored("a", summary(1, 3)))) {
      assertRefused("but this command is of 9", () -> folder.resume(otherBuild));
      assertRefused(
          "has no options, but this command has the options --features",
          () -> folder.resume(otherOptions));
    }
  }

  @Test
  void aHalfWrittenFileOfACrashDoesNoHarm() throws IOException {
    for (Path dir : List.of(stored("a", summary(1, 3)), Files.createDirectory(top.resolve("b")))) {
      Files.writeString(dir.resolve("unfinished"), FORMAT_1.repeat(9));
      try (CampaignFolder folder = CampaignFolder.open(dir)) {
        folder.save(folder.resume(summary(1, 3)));
      }
      assertEquals(
          SummaryFile.write(summary(1, 3)), Files.readString(dir.resolve("campaign.json")));
    }
  }

  @Test
  void aFolderInUseOrOfSomethingElseIsRefused() throws IOException {
    try (var _ = CampaignFolder.open(top.resolve("a"))) {
      assertRefused("another campaign runs in", () -> CampaignFolder.open(top.resolve("a")));
    }
    assertRefused("is not the folder of a campaign", () -> CampaignFolder.open(top));
  }
}
