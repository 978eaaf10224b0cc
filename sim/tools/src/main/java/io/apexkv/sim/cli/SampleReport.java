package io.apexkv.sim.cli;

import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.sim.mutants.random.Labels;
import io.apexkv.sim.mutants.random.MutantResult;
import io.apexkv.sim.mutants.random.Mutation;
import io.apexkv.sim.mutants.random.Score;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** The results of a sample of random mutants, as text or JSON. */
record SampleReport(List<MutantResult> results, Labels labels) {
  private static final String INDENT = "    ";

  /**
   * @param withKills whether killed mutants are listed too
   */
  List<String> lines(boolean withKills) {
    List<String> lines = new ArrayList<>();
    for (MutantResult result : results) {
      if (withKills || result.killer().isEmpty()) {
        lines.add(headline(result));
        for (String detail : details(result)) {
          Paragraph.lines(Printable.of(detail), TerminalWidth.USUAL - INDENT.length())
              .forEach(line -> lines.add(INDENT + line));
        }
        lines.add("");
      }
    }
    Score all = Score.of(results, labels);
    Table table = new Table().left("PACKAGE").right("KILLED", "SURVIVED", "UNREACHED", "LABELLED");
    byPackage().forEach((name, score) -> addRow(table, name, score));
    addRow(table, "all", all);
    lines.addAll(table.lines(false));
    lines.add("");
    if (all.killed() > 0) {
      lines.addAll(Paragraph.lines("Killed by: " + killsByCheck(), TerminalWidth.USUAL));
    }
    lines.add("Raw score: " + ratio(all.killed(), all.total()));
    lines.add("Without labelled mutants: " + ratio(all.killed(), all.unlabelled()));
    return lines;
  }

  private static String headline(MutantResult result) {
    Mutation mutation = result.mutation();
    return String.format(
        Locale.ROOT,
        "%-9s %s %s:%d",
        result.status().label(),
        mutation.id(),
        mutation.file(),
        mutation.line());
  }

  private List<String> details(MutantResult result) {
    List<String> details =
        new ArrayList<>(List.of(result.mutation().source(), result.mutation().change()));
    if (result.coveringPlans() > 0) {
      details.add(
          "covering plans: "
              + result.coveringPlans()
              + ", runs: "
              + result.runs()
              + ", changed traces: "
              + result.changedTraces());
    }
    result
        .killer()
        .ifPresent(
            killer ->
                details.add(killer.plan() + " fails " + killer.check() + ": " + killer.message()));
    labels.reason(result).ifPresent(reason -> details.add("label: " + reason));
    return details;
  }

  private String killsByCheck() {
    Map<String, Integer> kills = new TreeMap<>();
    results.forEach(
        result ->
            result.killer().ifPresent(killer -> kills.merge(killer.check(), 1, Integer::sum)));
    return kills.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(entry -> entry.getKey() + " " + entry.getValue())
        .collect(Collectors.joining(", "));
  }

  private Map<String, Score> byPackage() {
    return results.stream()
        .collect(
            Collectors.groupingBy(
                result -> result.mutation().packageName(),
                TreeMap::new,
                Collectors.collectingAndThen(Collectors.toList(), part -> Score.of(part, labels))));
  }

  private static void addRow(Table table, String name, Score score) {
    table.row(
        List.of(
            Table.Cell.of(name),
            Table.Cell.of(score.killed()),
            Table.Cell.of(score.survived()),
            Table.Cell.of(score.unreached()),
            Table.Cell.of(score.labelled())));
  }

  private static String ratio(long killed, long total) {
    return killed + " of " + total + (total == 0 ? "" : " (" + 100 * killed / total + " %)");
  }

  /** Writes the properties of a JSON object. */
  void write(JsonGenerator json) {
    write(json, Score.of(results, labels));
    json.writeObjectPropertyStart("packages");
    byPackage()
        .forEach(
            (name, score) -> {
              json.writeObjectPropertyStart(name);
              write(json, score);
              json.writeEndObject();
            });
    json.writeEndObject();
    json.writeArrayPropertyStart("mutants");
    for (MutantResult result : results) {
      json.writeStartObject();
      result.write(json);
      labels.reason(result).ifPresent(reason -> json.writeStringProperty("label", reason));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Score score) {
    json.writeNumberProperty("killed", score.killed());
    json.writeNumberProperty("survived", score.survived());
    json.writeNumberProperty("unreached", score.unreached());
    json.writeNumberProperty("labelled", score.labelled());
    json.writeNumberProperty("rawScore", (double) score.killed() / score.total());
    if (score.unlabelled() > 0) {
      json.writeNumberProperty("adjustedScore", (double) score.killed() / score.unlabelled());
    }
  }
}
