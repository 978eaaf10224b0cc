package io.apexkv.sim.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.checker.history.HistoryReader;
import io.apexkv.checker.history.RecordedHistory;
import io.apexkv.checker.linearizability.Budget;
import io.apexkv.checker.linearizability.LinearizabilityChecker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.cli.CampaignPage;
import io.apexkv.sim.guest.Counterexample;
import io.apexkv.sim.guest.Guest;
import io.apexkv.sim.guest.NodeContext;
import io.apexkv.sim.guest.Simulation;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clicks through pages in a real browser. Without a Chromium it is skipped, and says so. */
@Tag("full")
@Tag("long")
class PageInBrowserTest {

  /** As in lanes.js. */
  private static final int GUTTER = 132;

  private static final int MOST_ARROWS = 500;

  @TempDir static @Nullable Path folder;
  private static @Nullable Chromium started;
  private static @Nullable Path killedPage;

  @BeforeAll
  static void startBrowser() throws Exception {
    Optional<Path> program = Chromium.find();
    assumeTrue(
        program.isPresent(),
        "no Chromium here: install Debian's package chromium, or set -Dapex.chromium=PROGRAM");
    started = new Chromium(program.orElseThrow(), in("profile"));
    Looks.watch(started);
    killedPage = in("killed.html");
    Files.writeString(killedPage, PageTemplate.page(Killed.byStaleReads()));
  }

  @AfterAll
  static void stopBrowser() throws Exception {
    if (started != null) {
      started.close();
    }
  }

  @BeforeEach
  void theWindowIsWideAndLight() throws Exception {
    browser().show(1600, 1000, "light");
  }

  /** Whatever was clicked: no error, and nothing was asked for but the file. */
  @AfterEach
  void nothingWasComplainedOfAndNothingLeftTheFile() {
    assertEquals(List.of(), browser().takeComplaints());
    List<String> requests = browser().takeRequests();
    assertTrue(requests.stream().anyMatch(url -> url.startsWith("file://")), "the page was opened");
    for (String url : requests) {
      assertTrue(url.startsWith("file://") || url.startsWith("data:"), url);
    }
  }

  private static Path in(String name) {
    return Objects.requireNonNull(folder).resolve(name);
  }

  private static Chromium browser() {
    return Objects.requireNonNull(started);
  }

  private static void openKilled() throws Exception {
    browser().open(Objects.requireNonNull(killedPage));
  }

  private static String text(String id) throws Exception {
    return browser().eval("document.getElementById('" + id + "').innerText").toString();
  }

  private static Object fact(String path) throws Exception {
    return browser().eval("JSON.parse(document.getElementById('data').textContent)." + path);
  }

  private static long span() throws Exception {
    return Long.parseLong(browser().state("until")) - Long.parseLong(browser().state("from"));
  }

  @Test
  void aPageOpensAtTheViolationAndSaysWhatItIs() throws Exception {
    openKilled();
    assertEquals("FAILED: linearizable", text("verdict"));
    assertTrue(text("note").contains("mutant 27 (deposed-leader-reads)"), text("note"));
    assertTrue(text("replay").contains("--mutant deposed-leader-reads"), text("replay"));
    assertEquals("operation", browser().state("selected"));
    assertTrue(text("details").contains("No order of the operations explains"), text("details"));
    assertEquals(fact("focus.key").toString(), browser().state("key"));
    assertTrue(text("culprit").contains("can’t be placed"), text("culprit"));
    assertTrue(text("story").contains("leads in term"), text("story"));
    assertTrue(text("legend").contains("liveness phase: faults are over"), text("legend"));
    long at = Long.parseLong(fact("focus.at").toString());
    assertTrue(Long.parseLong(browser().state("from")) < at, "the violation is in the window");
    assertTrue(Long.parseLong(browser().state("until")) > at, "the violation is in the window");
  }

  /** Nine nodes and three groups, where faults of many kinds lie close together. */
  private static String crowded() {
    StringBuilder plan =
        new StringBuilder("# Crowded.\nnodes 9\ngroups 3\nsafety 2s\nliveness 0s\n");
    plan.append("fault drop on all from 100ms until 2s magnitude 283908\n");
    plan.append("fault crash on leader from 400ms until 600ms\n");
    List<String> kinds =
        List.of("crash", "pause", "partition", "one-way-partition", "stop", "connection-reset");
    for (int i = 0; i < 42; i++) {
      plan.append("fault " + kinds.get(i % kinds.size()) + " on " + (1 + i % 7));
      int from = 900 + 15 * i;
      plan.append(" from " + from + "ms until " + (from + 5 + 40 * (i % 5)) + "ms\n");
    }
    return plan.toString();
  }

  /** In the view that is open, in the whole run and closer; wide and light, narrow and dark. */
  private static void assertReadable() throws Exception {
    for (int width : new int[] {1600, 380}) {
      browser().show(width, 1000, width == 380 ? "dark" : "light");
      for (String key : List.of("j", "0", "+")) {
        browser().press(key);
        assertEquals("", Looks.flaws(browser()), width + " pixels wide, after the key " + key);
      }
      assertEquals(fact("verdict").equals("failed"), Looks.hasRed(browser()), "red");
    }
  }

  @Test
  void aCrowdedRunThatPassedIsReadableAndHasNoRed() throws Exception {
    Plan plan = Objects.requireNonNull(ScenarioReader.read("crowded", crowded()).plan());
    RecordedRun run = RecordedRun.of(plan, KernelSubject.FACTORY, Set.of());
    Path page = in("crowded.html");
    Files.writeString(page, PageTemplate.page(run.page(new Origin("Crowded", "./apex", ""))));
    browser().open(page);
    assertEquals("Every check passed.", text("message"));
    assertTrue(text("story").contains("28.4 % of the frames"), text("story"));
    assertFalse(fact("plan").toString().contains("of a million"));
    assertTrue(text("legend").contains("lost"), text("legend"));
    assertReadable();
  }

  @Test
  void clientsOfTransactionsAndKeyspacesHaveLanes() throws Exception {
    SwarmConfig swarm =
        SwarmConfig.of(
            1,
            SwarmOption.TRANSACTIONS,
            SwarmOption.EVERY_ACTIVITY,
            SwarmOption.KEYSPACES,
            SwarmOption.HISTORY);
    RecordedRun run = RecordedRun.of(Features.plan(swarm), KernelSubject.FACTORY, Set.of());
    Path page = in("features.html");
    Files.writeString(page, PageTemplate.page(run.page(new Origin("Features", "./apex", ""))));
    browser().open(page);
    String labels = Looks.labels(browser());
    for (String api : List.of("txn", "scan", "quorum", "history")) {
      assertTrue(labels.lines().anyMatch(line -> line.matches("client \\d+ " + api)), labels);
    }
    assertEquals(false, fact("requests.some(row => row[7].endsWith('malformed response'))"));
    choose("key", browser().eval("document.querySelector('#key :last-child').value").toString());
    browser().press("n");
    assertTrue(text("details").contains(", sent to node "), text("details"));
    assertEquals("", Looks.flaws(browser()));
  }

  @Test
  void aRunThatFailedIsReadableAndNamesItsCulpritInAnyWindow() throws Exception {
    openKilled();
    assertReadable();
    browser().press("j");
    assertTrue(Looks.labels(browser()).contains("✗ read of"), Looks.labels(browser()));
  }

  private static Totals seed(
      long seed, Map<String, Long> met, Map<String, Long> marks, String failure) {
    Plan plan =
        Objects.requireNonNull(
            ScenarioReader.read("seed", "# A seed.\nseed " + seed + "\n").plan());
    RunResult result =
        new RunResult(
            plan,
            null,
            1,
            1_234_567,
            1,
            1,
            1,
            0,
            0,
            1,
            1,
            1,
            false,
            new TreeMap<>(),
            new TreeMap<>(marks),
            new TreeMap<>(marks),
            new TreeMap<>(met),
            new TreeMap<>());
    return Totals.of(
        failure.isEmpty() ? result : result.failing("<i>check", failure),
        List.of(new Named("common"), new Named("rare")));
  }

  private record Named(String label) implements Mark {
    @Override
    public String story() {
      return "A path.";
    }

    @Override
    public boolean isEnabledBy(Plan plan) {
      return true;
    }

    @Override
    public int withinSeeds() {
      return USUAL_SEEDS;
    }
  }

  private static void openCampaign(Totals totals) throws Exception {
    Path page = in("campaign-" + totals.runs() + ".html");
    BuildIdentity build = new BuildIdentity("f00d", "c0de", "");
    Files.writeString(
        page, CampaignPage.of(new CampaignSummary(build, List.of("--keyspaces"), totals, 1)));
    browser().open(page);
  }

  private static String texts(String selector) throws Exception {
    String all = "[...document.querySelectorAll('" + selector + "')]";
    return browser().eval(all + ".map(each => each.firstChild.textContent).join(' ')").toString();
  }

  @Test
  void aCampaignShowsItsPairsAndMarksAndIsRedOnlyWithAFailure() throws Exception {
    Totals totals = seed(1, Map.of("plain/crash", 2L, "locks/crash", 0L), Map.of("common", 3L), "");
    totals.add(seed(2, Map.of("plain/crash", 1L, "plain/pause", 1L), Map.of(), ""));
    openCampaign(totals);
    assertEquals("passed", text("verdict"));
    assertTrue(text("sums").contains("2,469,134"), text("sums"));
    assertEquals("locks plain", texts("#pairs th.feature"));
    assertEquals("crash 0 2 0 0 pause · 1 0 0", texts("#pairs tbody tr > *"));
    assertEquals("rare 0 2 0 common 1 2 3", texts("#marks tbody tr > *"));
    assertFalse(Looks.hasRed(browser()));
    openCampaign(new Totals());
    assertEquals("FAILED: tested too little", text("verdict"));
    assertFalse(Looks.hasRed(browser()));

    String message = "</p><img src=x> /*style*/ $1 & " + "long".repeat(100);
    totals.add(seed(3, Map.of(), Map.of(), message));
    openCampaign(totals);
    assertEquals("1 seed failed.", text("message"));
    for (String part : List.of("<i>check", message, "./apex sim --seed 3 --keyspaces --html")) {
      assertTrue(text("failures").contains(part), text("failures"));
    }
    browser().show(380, 1000, "dark");
    assertEquals("", Looks.flaws(browser()));
    assertTrue(Looks.hasRed(browser()));
  }

  /** Greets all nodes after a while, and counts the greetings that it gets. */
  private static final class Greeter implements Guest<String> {
    private final NodeContext<String> node;
    private int greetings;

    Greeter(NodeContext<String> node) {
      this.node = node;
    }

    @Override
    public void start() {
      node.after(Duration.ofMillis(30), () -> node.broadcast("hello of " + node.id()));
    }

    @Override
    public void message(int from, String message) {
      greetings++;
    }

    @Override
    public String toString() {
      return greetings + " greetings";
    }
  }

  @Test
  void thePageOfAGuestUsesItsWordsAndNoneOfRaft() throws Exception {
    Simulation<String, Greeter> simulation =
        Simulation.of("greeter", Greeter::new)
            .invariant("few", all -> all.stream().allMatch(each -> each.greetings <= 3))
            .pagesIn(in("guest"));
    browser()
        .open(
            assertThrows(
                    Counterexample.class, () -> simulation.replay("fault crash on 2 from 100ms"))
                .page());
    assertEquals("FAILED: few", text("verdict"));
    assertTrue(
        text("story").contains("node 2 starts with 0 greetings; it died with 3 greetings"),
        text("story"));
    assertEquals("hello of " + fact("frames[0][0]"), fact("guest.messages[0]"));
    browser().click("whole");
    assertNotEquals("0", browser().state("arrows"));
    String all = browser().eval("document.body.innerText").toString();
    for (String word : List.of("term", "commit", "follower", "group")) {
      assertFalse(all.contains(word), word + " in " + all);
    }
    assertReadable();
  }

  @Test
  void zoomingInShowsMessagesAndJumpingComesBack() throws Exception {
    openKilled();
    browser().click("whole");
    assertEquals("0", browser().state("from"));
    long messages = Long.parseLong(browser().state("messages"));
    boolean tooMany = messages > MOST_ARROWS;
    assertTrue(messages > 0, "the run has messages");
    assertEquals(tooMany ? 0 : messages, Long.parseLong(browser().state("arrows")));
    assertEquals(tooMany, text("hint").contains("Zoom in to see messages"), text("hint"));
    browser().click("zoom-in");
    assertTrue(Long.parseLong(browser().state("messages")) < messages, "a part of the messages");
    int zooms = 0;
    while (browser().state("arrows").equals("0") && zooms < 16) {
      long before = span();
      browser().click("zoom-in");
      assertTrue(span() < before, "each click shows less time");
      zooms++;
    }
    assertNotEquals("0", browser().state("arrows"));
    browser().click("later");
    browser().click("jump");
    assertEquals(fact("focus.view[0]").toString(), browser().state("from"));
    assertEquals(fact("focus.view[1]").toString(), browser().state("until"));
  }

  @Test
  void pointingAtAnOperationTellsWhatItIs() throws Exception {
    openKilled();
    double from = Double.parseDouble(browser().state("from"));
    // The longest one in view, since the others may be narrower than a pixel: rows are [process,
    // key, action, outcome, from, until, node, number, text].
    String inView =
        "operations.filter(each => each[1] === "
            + fact("focus.key")
            + " && each[4] > "
            + browser().state("from")
            + " && each[5] > 0 && each[5] < "
            + browser().state("until")
            + ").sort((one, other) => other[5] - other[4] - one[5] + one[4])[0]";
    double middle =
        Double.parseDouble(fact(inView + ".slice(4, 6).reduce((a, b) => (a + b) / 2)").toString());
    String words = fact(inView + "[8]").toString();
    String box = "document.getElementById('lanes').getBoundingClientRect()";
    double width = browser().number(box + ".width") - GUTTER;
    long x = Math.round(browser().number(box + ".x") + GUTTER + (middle - from) / span() * width);
    long top = browser().number(box + ".top");
    boolean found = false;
    for (long y = browser().number(box + ".bottom"); y > top && !found; y -= 5) {
      browser().move(x, y);
      found = browser().state("hovered").equals("operation") && text("tooltip").contains(words);
    }
    assertTrue(found, "'" + words + "' is where its time is");
    assertEquals("false", browser().eval("document.getElementById('tooltip').hidden").toString());
  }

  @Test
  void clickingASentenceOrAnOperationOfThePrefixSelectsIt() throws Exception {
    openKilled();
    browser().press("Escape");
    assertEquals("", browser().state("selected"));
    browser().eval("document.querySelector('#order button').click()");
    assertEquals("operation", browser().state("selected"));
    assertTrue(text("details").matches("(?s).*Number \\d+ of the longest.*"), text("details"));
    browser().eval("document.querySelector('#story button.culprit').click()");
    assertTrue(text("details").contains("No order of the operations explains"), text("details"));
  }

  @Test
  void theFilterShowsOneKeyOrAll() throws Exception {
    openKilled();
    long one = Long.parseLong(browser().state("operations"));
    choose("key", "-1");
    long all = Long.parseLong(browser().state("operations"));
    assertTrue(one > 0 && all > one, one + " operations of the key, " + all + " of all");
    assertEquals("-1", browser().state("key"));
  }

  @Test
  void theScrubberMovesTheWindow() throws Exception {
    openKilled();
    browser().click("zoom-in");
    browser().click("zoom-in");
    long before = Long.parseLong(browser().state("from"));
    long length = span();
    String box = "document.getElementById('overview').getBoundingClientRect()";
    double end = Double.parseDouble(fact("end").toString());
    double width = browser().number(box + ".width") - GUTTER;
    long x =
        Math.round(browser().number(box + ".x") + GUTTER + (before + length / 2.0) / end * width);
    long y = browser().number(box + ".y") + 20;
    int by = before < end / 2 ? 200 : -200; // to where there is room
    browser().drag(x, y, x + by, y);
    long moved = Long.parseLong(browser().state("from")) - before;
    assertTrue(Math.abs(moved - by / width * end) < end / 50, "moved by " + moved);
    assertTrue(Math.abs(span() - length) <= 1, "the window is as long as before");
  }

  @Test
  void keysDoWhatButtonsDo() throws Exception {
    openKilled();
    long before = span();
    browser().press("+");
    assertTrue(span() < before);
    browser().press("ArrowRight");
    browser().press("n");
    assertEquals("operation", browser().state("selected"));
    browser().press("0");
    assertEquals(fact("end").toString(), browser().state("until"));
    browser().press("j");
    assertEquals(fact("focus.view[0]").toString(), browser().state("from"));
  }

  @Test
  void aRecordedHistoryHasClientsAndNoNodes() throws Exception {
    String stale =
        """
        {"process":0,"type":"invoke","f":"write","key":"x","value":"</script><b>1","time":0}
        {"process":0,"type":"ok","f":"write","key":"x","time":10}
        {"process":1,"type":"invoke","f":"write","key":"x","value":"2","time":20}
        {"process":1,"type":"ok","f":"write","key":"x","time":30}
        {"process":2,"type":"invoke","f":"read","key":"x","time":40}
        {"process":2,"type":"ok","f":"read","key":"x","value":"</script><b>1","time":50}
        """;
    RecordedHistory recorded = HistoryReader.of(stale).read(Optional.empty());
    String data =
        HistoryPage.data(
            "stale.jsonl",
            "./apex check stale.jsonl",
            recorded,
            LinearizabilityChecker.check(
                recorded.history(), recorded.model(), Budget.ofSteps(1_000)),
            List.of(new NemesisLines.Mark(3, "kill", "kill node 2")));
    Path page = in("stale.html");
    Files.writeString(page, PageTemplate.page(data));
    browser().open(page);
    assertEquals("key x is not linearizable", text("message"));
    assertTrue(text("culprit").contains("read of \"</script><b>1\""), text("culprit"));
    assertTrue(text("order").contains("1. write"), text("order"));
    assertEquals("3", browser().state("operations"));
    assertEquals("0", browser().state("arrows"));
    assertEquals("1", browser().state("faults"));
    browser().click("zoom-in");
    browser().click("jump");
    assertEquals("operation", browser().state("selected"));
    assertReadable();
  }

  private static void choose(String id, String value) throws Exception {
    browser()
        .eval(
            "{ const choice = document.getElementById('"
                + id
                + "'); choice.value = '"
                + value
                + "'; choice.dispatchEvent(new Event('change')); }");
    browser().settle();
  }
}
