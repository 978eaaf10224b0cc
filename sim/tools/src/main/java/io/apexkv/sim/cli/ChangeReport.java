package io.apexkv.sim.cli;

import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Facts;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.mutants.ChangedSource;
import io.apexkv.sim.mutants.LineProbes.Probe;
import io.apexkv.sim.mutants.LineProbes.Scope;
import io.apexkv.sim.search.AimedSearch;
import io.apexkv.sim.world.TraceHash;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The report of {@code apex sim --changed}, for people and as JSON. */
record ChangeReport(
    String revision,
    GitChange change,
    List<Probe> probes,
    AimedSearch search,
    CampaignSummary summary) {

  private static final int MAX_OTHER_FILES = 10;

  /** Unreached lines are no failure: some code runs only on real servers. */
  boolean passed() {
    return summary.totals().failed().isEmpty() && !summary.isUnfinished();
  }

  String text() {
    String since = " since " + Printable.of(revision);
    List<String> others = change.otherFiles();
    boolean isIdle = change.sources().isEmpty() && summary.totals().runs() == 0;
    if (isIdle && others.isEmpty()) {
      return "nothing has changed" + since + "\nTo test the last commit: --changed HEAD~1";
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    if (!others.isEmpty()) {
      out.println("files with no change that the simulator runs:");
      others.stream()
          .limit(MAX_OTHER_FILES)
          .forEach(path -> out.println("  " + Printable.of(path)));
      if (others.size() > MAX_OTHER_FILES) {
        out.println("  and " + (others.size() - MAX_OTHER_FILES) + " more; --json lists all");
      }
    }
    if (isIdle) {
      return text + "no simulated code has changed" + since + ", so nothing ran";
    }
    printLines(out, since);
    Reports.counts(out, "runs by profile", runsByProfile());
    out.println("seeds: " + summary.totals().seeds().brief());
    String verdict = summary.totals().failed().isEmpty() ? "stopped" : "FAILED";
    return text + "verdict: " + (passed() ? "passed" : verdict);
  }

  private void printLines(PrintWriter out, String since) {
    SortedMap<String, Set<Integer>> unreached = unreached();
    out.print(unreached.isEmpty() ? "" : "changed lines that no run reached:\n");
    unreached.forEach(
        (path, lines) -> {
          SeedSet ranges = new SeedSet();
          lines.forEach(line -> ranges.add(line, line));
          out.println("  " + path);
          out.println(OverlapReport.wrapped("      ", List.of(ranges.toString().split(", "))));
        });
    out.print(withoutLines().isEmpty() ? "" : "files whose change is outside of methods:\n");
    withoutLines().forEach(path -> out.println("  " + path));
    int all = count(changed());
    out.println("lines changed" + since + ": " + all + ", reached: " + (all - count(unreached)));
  }

  String json() {
    Totals totals = summary.totals();
    Facts unreached = new Facts();
    unreached().forEach((path, lines) -> unreached.add(path, List.copyOf(lines)));
    return new Facts()
        .add("passed", passed())
        .add("revision", revision)
        .add("seeds", totals.runs())
        .add("ranges", totals.seeds().toString())
        .add("traceHash", TraceHash.hex(totals.hash()))
        .addMap("profiles", runsByProfile())
        .add("changedLines", count(changed()))
        .add("unreachedLines", unreached)
        .add("changedOutsideMethods", withoutLines())
        .add("notSimulated", change.otherFiles())
        .add("failures", CampaignReport.failures(totals))
        .add("replays", totals.failures().stream().map(this::replay).toList())
        .json();
  }

  private String replay(FailedSeed failure) {
    return Reports.replay(failure.replaySeed(), failure.replayOptions(summary.options()));
  }

  private Map<String, Long> runsByProfile() {
    Map<String, Long> runs = new TreeMap<>();
    search.runsByProfile().forEach((profile, count) -> runs.put(profile.label(), count));
    return runs;
  }

  /** By path: the executable lines that have changed. */
  private SortedMap<String, Set<Integer>> changed() {
    return probes.stream()
        .filter(probe -> probe.scope() == Scope.LINE)
        .collect(
            Collectors.groupingBy(
                probe -> probe.source().path(),
                TreeMap::new,
                Collectors.mapping(Probe::line, Collectors.toCollection(TreeSet::new))));
  }

  private SortedMap<String, Set<Integer>> unreached() {
    SortedMap<String, Set<Integer>> lines = changed();
    for (int number : search.reached(Scope.LINE)) {
      Probe probe = probes.get(number);
      lines.getOrDefault(probe.source().path(), new TreeSet<>()).remove(probe.line());
    }
    lines.values().removeIf(Set::isEmpty);
    return lines;
  }

  /** The files in which no probe can tell whether the change ran. */
  private List<String> withoutLines() {
    Set<String> withLines = changed().keySet();
    return change.sources().stream()
        .map(ChangedSource::path)
        .filter(path -> !withLines.contains(path))
        .toList();
  }

  private static int count(Map<String, Set<Integer>> lines) {
    return lines.values().stream().mapToInt(Set::size).sum();
  }
}
