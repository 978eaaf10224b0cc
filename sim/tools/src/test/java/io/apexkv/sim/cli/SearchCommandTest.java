package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Sabotage;
import io.apexkv.sim.search.Corpus;
import io.apexkv.sim.shrink.OwnPlanRunner;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.TraceHash;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Serializable;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
@Tag("long")
class SearchCommandTest {
  private final StringWriter out = new StringWriter();

  @TempDir private Path folder;

  record ForgetfulDisk() implements SubjectFactory, Serializable {
    @Override
    public byte[] format(Config config, int level) {
      return Sabotage.FORGETFUL_DISK.format(config, level);
    }

    @Override
    public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
      return Sabotage.FORGETFUL_DISK.boot(config, level, seed, host, lateness);
    }
  }

  /** Runs a command, in which {@code ~} stands for the test's folder. Returns its output. */
  private String run(int exitCode, Object command, String arguments) {
    out.getBuffer().setLength(0);
    PrintWriter writer = new PrintWriter(out);
    String[] words =
        Stream.of(arguments.split(" "))
            .map(word -> word.replace("~", folder.toString()))
            .toArray(String[]::new);
    assertEquals(
        exitCode,
        new CommandLine(command).setOut(writer).setErr(writer).execute(words),
        out::toString);
    return out.toString();
  }

  private Totals stored(String name) throws IOException {
    return CampaignFolder.read(List.of(folder.resolve(name))).values().iterator().next().totals();
  }

  @Test
  void searchesResumeMergeAndGiveACorpus() throws IOException {
    String search = "--search --jobs 1 --without-check determinism ";
    run(0, new SimCommand(), search + "--corpus --seeds 1..1 --dir ~/a");
    Corpus.Entry first = stored("a").corpus().entries().getFirst();
    assertEquals(Variants.recipe(Corpus.packaged().getFirst()), first.recipe());
    run(0, new SimCommand(), search + "--seeds 1..2 --dir ~/a");
    run(0, new SimCommand(), search + "--seeds 3..3 --dir ~/b");

    String json =
        run(
            0,
            new SimCommand(),
            "--merge ~/a ~/b --dir ~/sum --json --html ~/page --write-corpus ~/corpus");

    assertTrue(stored("sum").corpus().entries().contains(first));
    long covered = stored("sum").coverage().branches().covered();
    assertTrue(covered > stored("a").coverage().branches().covered());
    assertTrue(json.contains("\"coverage\":{\"coveredBranches\":" + covered), json);
    assertTrue(
        Files.readString(folder.resolve("page"))
            .contains("Branches of the kernel: " + Html.number(covered)));
    assertTrue(Files.readAllLines(folder.resolve("corpus")).contains(first.recipe()));
    CampaignSummary asCorpus =
        new CampaignSummary(new BuildIdentity("", "", ""), List.of("--corpus"), stored("b"), 0);
    assertTrue(asCorpus.missing().getFirst().startsWith("the corpus covers"));
  }

  @Test
  void aFindingReplaysAndShrinks() throws IOException {
    run(
        1,
        new SimCommand(new ForgetfulDisk(), folder),
        "--search --seeds 1..1 --dir ~/a --shrink-runs 5");
    FailedSeed failure = stored("a").failures().getFirst();
    Matcher replay =
        Pattern.compile("replay: ./apex sim (.*)").matcher(run(1, new SimCommand(), "--merge ~/a"));
    assertTrue(replay.find());

    String again =
        run(1, new SimCommand(new ForgetfulDisk(), folder), replay.group(1).replace("'", ""));

    assertTrue(again.contains("trace hash " + TraceHash.hex(failure.traceHash())), again);
    String scenario = Files.readString(CampaignFolder.scenario(folder.resolve("a"), 1));
    assertTrue(scenario.startsWith("# Shrunk from"), scenario);
    assertEquals(
        failure.check(),
        new OwnPlanRunner(new ForgetfulDisk()).run(scenario, Set.of()).failedCheck());
  }

  @Test
  void aComparisonResumesAndCountsCensoredHunts() throws IOException {
    Files.writeString(
        folder.resolve("hunts"), "search,10,1,60,1500,3,true\nseeds,10,1,60,60000,70,false\n");
    String table = run(0, new MutantsCommand(), "10 --compare-search ~/hunts");
    assertTrue(table.replaceAll(" +", " ").contains("total 1.5 s (1/1) 60.0 s (0/1)"), table);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--search|found --search alone, expected --minutes with it",
        "--search --minutes 1 --features|found --features with --search",
        "--corpus --seeds 1..2|found --seeds with --corpus",
        "--seeds 1..2 --write-corpus x|expected --search with it",
        "--seed 1 --variant groups|expected NAME=VALUE",
        "--seed 1 --variant groups=9|expected a number from 1 to 8",
        "--seed 1 --variant faults=fire|found 'fire' in the variant, expected one of drop,",
        "--seed 1 --variant inject=crash:1|expected FAULT:NODE:START_US:LENGTH_MS"
      })
  void invalidOptionsAreRefused(String arguments, String message) {
    assertTrue(run(64, new SimCommand(), arguments).contains(message), out::toString);
  }
}
