package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.CoverageThresholds;
import io.apexkv.sim.campaign.MarkTally;
import io.apexkv.sim.marks.KnobMark;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/**
 * The rare paths of a campaign as a table, the rarest on top. A path that was never reached fails
 * the campaign only if the campaign is large and enough of its seeds made the path possible.
 */
final class MarkTable {

  private MarkTable() {}

  static void print(PrintWriter out, List<MarkTally> marks, long seeds) {
    int columns = "MARK".length();
    for (MarkTally tally : marks) {
      columns = Math.max(columns, tally.label().length());
    }
    row(out, columns, "MARK", "ENABLED IN", "REQUIRED FROM", "HIT IN", "HITS");
    for (MarkTally tally : marks) {
      row(
          out,
          columns,
          tally.label(),
          Long.toString(tally.enabled()),
          tally.requiredFrom() == Integer.MAX_VALUE
              ? "never"
              : Integer.toString(tally.requiredFrom()),
          Long.toString(tally.runs()),
          Long.toString(tally.hits()));
    }
    if (seeds < CoverageThresholds.SEEDS_FOR_MARKS) {
      out.println(
          "Rare paths are required only from " + CoverageThresholds.SEEDS_FOR_MARKS + " seeds on.");
    }
    List<String> unreached =
        marks.stream()
            .filter(tally -> tally.hits() == 0)
            .flatMap(tally -> KnobMark.knobLabel(tally.label()).stream())
            .sorted()
            .toList();
    if (!unreached.isEmpty()) {
      out.println(OverlapReport.wrapped("limits never reached: ", unreached));
    }
  }

  private static void row(
      PrintWriter out,
      int columns,
      String mark,
      String enabled,
      String required,
      String runs,
      String hits) {
    String format = "%-" + columns + "s  %10s  %13s  %6s  %10s";
    out.println(String.format(Locale.ROOT, format, mark, enabled, required, runs, hits));
  }
}
