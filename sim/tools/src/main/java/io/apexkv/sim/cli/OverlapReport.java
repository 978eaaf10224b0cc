package io.apexkv.sim.cli;

import io.apexkv.console.text.Facts;
import io.apexkv.sim.campaign.OverlapTally;
import io.apexkv.sim.campaign.OverlapTotals;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Reports which faults overlapped which features: a summary as text, and all counts as JSON. */
final class OverlapReport {

  private static final int COLUMNS = 80;

  private OverlapReport() {}

  static void print(PrintWriter out, OverlapTotals pairs) {
    List<OverlapTally> all = pairs.all();
    if (all.isEmpty()) {
      return;
    }
    long met = all.stream().filter(pair -> pair.runs() > 0).count();
    long held = all.stream().filter(pair -> pair.seeds() > 0).count();
    out.println("pairs of feature and fault: " + met + " met, of " + held + " that plans held");
    byFeature(out, "never met:", pairs.neverOverlapped(), OverlapReport::wrapped);
    byFeature(out, "in no plan together:", pairs.neverTogether(), OverlapReport::line);
    printIdle(out, pairs.idle());
  }

  /** Prints the faults that fired while no operation was in flight, most frequent first. */
  static void printIdle(PrintWriter out, SortedMap<String, Long> idle) {
    long sum = idle.values().stream().mapToLong(Long::longValue).sum();
    out.println("faults that struck while nothing was under way: " + sum);
    List<String> kinds =
        idle.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(kind -> kind.getKey() + " " + kind.getValue())
            .toList();
    if (!kinds.isEmpty()) {
      out.println(line("  ", kinds));
    }
  }

  private static void byFeature(
      PrintWriter out,
      String title,
      List<OverlapTally> pairs,
      BiFunction<String, List<String>, String> form) {
    SortedMap<String, List<String>> faults = new TreeMap<>();
    for (OverlapTally pair : pairs) {
      faults.computeIfAbsent(pair.feature(), feature -> new ArrayList<>()).add(pair.fault());
    }
    if (!faults.isEmpty()) {
      out.println("  " + title);
    }
    faults.forEach((feature, kinds) -> out.println(form.apply("    " + feature + ": ", kinds)));
  }

  /** All items, in as many lines as they need. */
  static String wrapped(String head, List<String> items) {
    StringBuilder text = new StringBuilder(head + items.getFirst());
    for (String item : items.subList(1, items.size())) {
      int used = text.length() - text.lastIndexOf("\n") - 1;
      boolean fits = used + (", " + item + ",").length() <= COLUMNS;
      text.append(fits ? ", " : ",\n      ").append(item);
    }
    return text.toString();
  }

  /** As many items as fit into one line, and the number of the others. */
  private static String line(String head, List<String> items) {
    int shown = items.size();
    String line = head + String.join(", ", items);
    while (line.length() > COLUMNS && shown > 1) {
      shown--;
      String more = " and " + (items.size() - shown) + " more";
      line = head + String.join(", ", items.subList(0, shown)) + more;
    }
    return line;
  }

  static Facts json(OverlapTally pair) {
    Facts json = new Facts().add("feature", pair.feature()).add("fault", pair.fault());
    return json.add("seeds", pair.seeds())
        .add("runs", pair.runs())
        .add("meetings", pair.overlaps());
  }
}
