package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.campaign.CampaignAborted;
import io.apexkv.sim.campaign.CampaignRefused;
import io.apexkv.sim.campaign.GuestWork;
import io.apexkv.sim.campaign.SeedWork;
import io.apexkv.sim.guest.Counterexample;
import io.apexkv.sim.guest.Guest;
import io.apexkv.sim.guest.Simulation;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Sabotage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Campaigns from the command line. Most run a guest, because its seeds cost almost nothing. */
@Tag("full")
@Tag("long")
class CampaignRunTest {

  private static final String GUEST =
      " --simulation " + CampaignRunTest.class.getName() + "#fragile";

  @TempDir private Path top;

  private String err = "";

  static final class Idle implements Guest<String> {
    @Override
    public void start() {}

    @Override
    public void request(String request, Consumer<String> reply) {}

    @Override
    public void message(int from, String message) {}
  }

  /** Fails if a node starts for the second time. */
  static Simulation<String, Idle> fragile() {
    return Simulation.<String, Idle>of("fragile", _ -> new Idle())
        .statefulInvariant(
            "no restart",
            () -> {
              int[] starts = {0};
              return _ -> ++starts[0] <= 3;
            })
        .shrinkRuns(5);
  }

  static Simulation<String, Idle> sound() {
    return Simulation.of("sound", _ -> new Idle());
  }

  /** Its nodes wait for ever. */
  static Simulation<String, Idle> stuck() {
    return Simulation.<String, Idle>of(
        "stuck",
        _ -> {
          new Semaphore(0).acquireUninterruptibly();
          return new Idle();
        });
  }

  private String run(int code, SimCommand command, String line) {
    StringWriter out = new StringWriter();
    StringWriter errors = new StringWriter();
    int ended =
        new CommandLine(command)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(errors))
            .execute(line.replace("TOP", top.toString()).split(" "));
    err = errors.toString();
    assertEquals(code, ended, out + err);
    return out.toString().replaceAll("\"elapsedNanos\":\\d+,", "");
  }

  private String run(int code, String line) {
    return run(code, new SimCommand(), line);
  }

  @Test
  void aCampaignThatIsResumedOrMergedHasTheReportOfOneThatRanThrough() throws IOException {
    String whole = run(1, "--json --seeds 1..8" + GUEST).replaceAll("\"seedsRunTwice\":\\d+", "");
    run(1, "--seeds 1..2 --dir TOP/a" + GUEST);
    run(1, "--seeds 1..4 --dir TOP/a" + GUEST);
    assertTrue(err.contains("resuming after 2 seeds"), err);
    run(1, "--seeds 5..8 --minutes 60 --dir TOP/b" + GUEST);
    String merged = run(1, "--json --merge TOP/b TOP/a --dir TOP/sum");
    assertEquals(whole, merged.replaceAll("\"seedsRunTwice\":\\d+", ""));

    String seed = merged.replaceAll("(?s).*\"seed\":(\\d+).*", "$1");
    String plan = Files.readString(top.resolve("sum/failures/seed-" + seed + ".scenario"));
    Counterexample again =
        assertThrows(Counterexample.class, () -> fragile().pagesIn(top).replay(plan));
    assertEquals("no restart", again.check());

    run(64, "--seeds 1..4 --dir TOP/a");
    assertTrue(err.contains("but this command has no options"), err);
  }

  /** Runs seeds of a guest, but leaves the first one open, and then gives up. */
  private static SimCommand losingItsFirstSeed() {
    return new SimCommand(
        (_, work, _) ->
            (seeds, ended) -> {
              seeds.take(1);
              ClassLoader classes = CampaignRunTest.class.getClassLoader();
              ended.accept(
                  SeedWork.run(work.prepare(KernelSubject.FACTORY, classes), seeds.take(1)));
              throw new CampaignAborted("gone", new IllegalStateException());
            });
  }

  @Test
  void aCampaignThatCanNotGoOnNamesItsFailedAndOpenSeeds() {
    run(1, losingItsFirstSeed(), "--json --seeds 0..8" + GUEST);
    assertTrue(err.endsWith("seeds that failed: 1\nseeds that began and did not end: 0\n"), err);
  }

  @Test
  void aFirstSeedThatDidNotEndRunsAgain() throws IOException {
    run(1, losingItsFirstSeed(), "--minutes 60 --dir TOP/a" + GUEST);
    long first = Long.parseLong(err.replaceAll("(?s).*did not end: (\\d+).*", "$1"));
    run(1, losingItsFirstSeed(), "--minutes 60 --dir TOP/a" + GUEST);
    assertTrue(err.endsWith("did not end: " + first + "\n"), err);

    Files.writeString(top.resolve("a/first-seed"), "");
    run(64, "--minutes 60 --dir TOP/a" + GUEST);
    assertTrue(err.contains("first-seed is damaged"), err);
  }

  @Test
  void aCampaignThatWasCutShortPassesOnlyWhenItIsFinished() {
    String options = " --dir TOP/a" + GUEST.replace("fragile", "sound");
    run(1, losingItsFirstSeed(), "--seeds 1..4" + options);
    assertTrue(run(1, "--merge TOP/a").contains("it was stopped, or still runs"));
    run(0, "--seeds 1..4" + options);
    run(0, "--merge TOP/a");
  }

  @Test
  void aFolderThatHasMovedNamesItsPlansWhereTheyAre() throws IOException {
    run(1, "--seeds 1 --dir TOP/a" + GUEST);
    Path plan = Files.move(top.resolve("a"), top.resolve("b")).resolve("failures/seed-1.scenario");
    assertTrue(run(1, "--merge TOP/b --html TOP/page.html").contains("plan:   " + plan));
    assertTrue(Files.readString(top.resolve("page.html")).contains(plan.toString()));
    run(64, "--merge TOP/b --html TOP/b/campaign.json");
  }

  @Test
  void aSeedThatHangsIsKeptAsAFailure() {
    System.setProperty("apex.seedSeconds", "1");
    try {
      run(1, "--seeds 1 --dir TOP/a" + GUEST.replace("fragile", "stuck"));
    } finally {
      System.clearProperty("apex.seedSeconds");
    }
    String merged = run(1, "--merge TOP/a");
    assertTrue(merged.contains("FAILED seed 1, check hang"), merged);
    assertTrue(Files.exists(top.resolve("a/failures/seed-1.txt")));
  }

  @Test
  void theAssertStatementsOfAUserCount() throws IOException {
    Path source = top.resolve("Mine.java");
    Files.writeString(source, "class Mine { static void make() { assert false : 42; } }");
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, source.toString()));
    try (URLClassLoader classes = new URLClassLoader(new URL[] {top.toUri().toURL()})) {
      classes.clearAssertionStatus();
      Exception refused =
          assertThrows(CampaignRefused.class, () -> GuestWork.simulations("Mine#make", classes));
      assertTrue(refused.toString().endsWith("AssertionError: 42"), refused::toString);
    }
  }

  @Test
  void aFailureThatCanNotBeStoredIsStillPrinted() throws IOException {
    run(1, "--seeds 1 --dir TOP/a" + GUEST);
    Files.createDirectory(top.resolve("a/unfinished"));
    String out = run(1, "--seeds 1..8 --jobs 1 --dir TOP/a" + GUEST);
    assertEquals(2, out.lines().filter(each -> each.startsWith("FAILED seed")).count(), out);
  }

  @Test
  void aCampaignBecomesAPageWithTheCommandOfEachFailure() throws IOException {
    run(64, "--seeds 1..8 --html TOP/no/page.html" + GUEST);
    String json = run(1, "--json --seeds 1..8 --html TOP/page.html" + GUEST);
    String seed = json.replaceAll("(?s).*\"seed\":(\\d+).*", "$1");
    String page = Files.readString(top.resolve("page.html"));
    assertTrue(page.contains("<code>./apex sim --seed " + seed + " --simulation "), page);
    assertTrue(page.contains("<code>./apex sim --seeds 1..8 --simulation "), page);
  }

  @Test
  void aFailureOfTheKernelIsKeptWithItsBuildAndItsScenario() throws IOException {
    SimCommand broken = new SimCommand(Sabotage.FORGETFUL_DISK, top);
    String out =
        run(1, broken, "--seeds 1 --dir TOP/a --shrink-runs 3 --without-check determinism");
    Path scenario = top.resolve("a/failures/seed-1.scenario");
    assertTrue(out.contains("./apex scenario --without-check determinism " + scenario), out);
    assertTrue(Files.readString(scenario).startsWith("# Shrunk from seed 1, which fails the"));
    assertTrue(out.contains("checks that were off: determinism"), out);
    assertTrue(err.contains("FAILED seed 1; shrinking its plan"), err);
    String report = Files.readString(top.resolve("a/failures/seed-1.txt"));
    assertTrue(report.matches("(?s)build: \\p{XDigit}{16} .*FAILED seed 1, check durab.*"), report);
  }
}
