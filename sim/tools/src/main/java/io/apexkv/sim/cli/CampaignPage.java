package io.apexkv.sim.cli;

import static io.apexkv.sim.cli.Html.count;
import static io.apexkv.sim.cli.Html.number;

import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.Determinism;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.GuestWork;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.page.PageTemplate;
import io.apexkv.sim.plan.Quantities;
import io.apexkv.sim.world.TraceHash;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The HTML report of a campaign: its verdict, totals, failures and {@link CoverageTables}. */
public final class CampaignPage {

  /** Further failures of the same check are folded away. */
  private static final int OPEN_FAILURES = 3;

  private final ShrunkPlans plans;
  private final CampaignSummary summary;
  private final Totals totals;
  private final Html html = new Html();

  private CampaignPage(ShrunkPlans plans) {
    this.plans = plans;
    this.summary = plans.campaign();
    this.totals = summary.totals();
  }

  /** Renders the complete HTML file. */
  public static String of(CampaignSummary summary) {
    return of(new ShrunkPlans(summary, List.of()));
  }

  /** Renders the HTML file, including each failure's shrunk plan. */
  static String of(ShrunkPlans plans) {
    return new CampaignPage(plans).write();
  }

  private String write() {
    header();
    html.open("main");
    sums();
    failures();
    missing();
    exemptions();
    CoveragePlot.write(html, totals.coverage());
    CoverageTables.pairs(html, totals);
    CoverageTables.marks(html, totals.marks());
    html.close();
    return PageTemplate.report(title() + ": " + verdict(), html.toString());
  }

  private String title() {
    return (summary.isSearch() ? "Guided search of " : "Campaign of ")
        + count(totals.runs(), "seed");
  }

  private String verdict() {
    if (!totals.failed().isEmpty()) {
      return "FAILED";
    }
    return summary.passed() ? "passed" : "FAILED: tested too little";
  }

  private void header() {
    long failed = totals.failed().size();
    String tone = failed > 0 ? "failed" : summary.passed() ? "passed" : "unknown";
    html.open("header").open("h1").text(title() + " ");
    html.element("span", verdict(), "id", "verdict", "class", "badge " + tone).close();
    String message = failed == 0 ? "No seed failed." : count(failed, "seed") + " failed.";
    if (!summary.checksOff().isEmpty()) {
      message += " These checks were off: " + String.join(", ", summary.checksOff()) + ".";
    }
    html.element("p", message, "id", "message");
    String seeds = totals.seeds().brief();
    String facts =
        String.join(
            " · ",
            totals.runs() == 0 ? "no seeds" : "seeds " + seeds,
            number(totals.runsTwice()) + " ran twice",
            "build " + summary.build(),
            "hash of all traces " + TraceHash.hex(totals.hash()));
    html.element("p", facts, "id", "facts");
    String options = Reports.words(summary.replayOptions());
    boolean isOneRange = totals.runs() > 0 && !seeds.contains(",") && totals.coverage().isEmpty();
    if (isOneRange) {
      html.open("p").element("code", Reports.apex("sim", "--seeds", seeds) + options).close();
    } else if (!options.isEmpty()) {
      html.open("p", "class", "faint").text("options: ").element("code", options.strip()).close();
    }
    html.close();
  }

  private void sums() {
    html.open("section", "id", "sums").open("dl");
    sum(Quantities.duration(totals.simulatedNanos()), "simulated");
    sum(Quantities.duration(summary.elapsedNanos()), "of real time");
    sum(number(totals.events()), "events");
    if (summary.isOfGuest()) {
      sum(number(totals.sum(GuestWork.FAULTS)), "faults");
      sum(number(totals.sum(GuestWork.ANSWERS)), "answers to clients");
      sum(number(totals.sum(GuestWork.SUCCESSES)), "successes");
    } else {
      sum(number(totals.acknowledgedWrites()), "writes acknowledged");
      sum(number(totals.acknowledgedReads()), "reads acknowledged");
      sum(number(totals.leaderChanges()), "leader changes");
    }
    if (!totals.coverage().isEmpty()) {
      sum(totals.coverage().branches().percent(), "of the kernel's branches");
      sum(number(totals.corpus().entries().size()), "plans kept");
    }
    html.close().close();
  }

  private void sum(String value, String name) {
    html.open("div").element("dt", name).element("dd", value).close();
  }

  private void failures() {
    List<FailedSeed> known = totals.failures();
    if (known.isEmpty()) {
      return;
    }
    html.open("section", "id", "failures").element("h2", "Failures");
    if (known.size() < totals.failed().size()) {
      String note = "These are the lowest " + count(known.size(), "seed") + ". --json lists all.";
      html.element("p", note, "class", "faint");
    }
    known.stream()
        .collect(Collectors.groupingBy(FailedSeed::check, TreeMap::new, Collectors.toList()))
        .forEach(this::failuresOfCheck);
    html.close();
  }

  private void failuresOfCheck(String check, List<FailedSeed> failures) {
    html.element("h3", check + ": " + count(failures.size(), "seed"));
    int shown = Math.min(OPEN_FAILURES, failures.size());
    list(failures.subList(0, shown));
    if (shown < failures.size()) {
      html.open("details").element("summary", number(failures.size() - shown) + " more");
      list(failures.subList(shown, failures.size()));
      html.close();
    }
  }

  private void list(List<FailedSeed> failures) {
    html.open("ul");
    for (FailedSeed failure : failures) {
      html.open("li").open("p").element("b", "Seed " + failure.seed());
      html.text(", after " + Quantities.duration(failure.timeNanos()) + ": " + failure.message());
      html.close().element("code", command(failure));
      plans
          .of(failure.seed())
          .ifPresent(plan -> html.element("p", "Its shrunk plan:").element("code", plan));
      html.close();
    }
    html.close();
  }

  /** The command that replays a failure, with an HTML page of the run if possible. */
  private String command(FailedSeed failure) {
    long seed = failure.replaySeed();
    List<String> options = failure.replayOptions(summary.replayOptions());
    if (failure.check().equals(Determinism.CHECK)) {
      return Reports.replayTwice(seed, options);
    }
    String replay = Reports.replay(seed, options);
    return summary.isOfGuest() ? replay : replay + " --html seed-" + seed + ".html";
  }

  private void exemptions() {
    if (totals.exemptions().isEmpty()) {
      return;
    }
    String share = number(totals.seedsSkippingCheckClass()) + " of " + count(totals.runs(), "seed");
    html.open("section", "id", "exemptions").element("h2", "Exemptions");
    html.open("p").element("b", share + " skipped a whole class of checks.");
    html.text(" An exemption is a condition under which a run skips or weakens a check.").close();
    html.open("ul");
    totals.exemptions().forEach(this::exemption);
    html.close().close();
  }

  private void exemption(String name, long seeds) {
    if (seeds == 0) {
      return;
    }
    html.open("li").text(name + ": " + count(seeds, "seed") + ". ");
    // A campaign of another build may have exemptions that this build lacks.
    Stream.of(Exemption.values())
        .filter(known -> Mark.labelOf(known).equals(name))
        .forEach(known -> html.element("small", known.story()));
    html.close();
  }

  private void missing() {
    List<String> missing = summary.missing();
    if (!missing.isEmpty()) {
      html.open("section", "id", "missing").element("h2", "Tested too little").open("ul");
      missing.forEach(sentence -> html.element("li", sentence));
      html.close().close();
    }
  }
}
