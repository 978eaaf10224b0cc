package io.apexkv.bench.report;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.Figure;
import io.apexkv.bench.Floors;
import io.apexkv.bench.Machine;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.console.text.Facts;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON of every benchmark: one object with {@code figures}. A load test adds {@code machine},
 * {@code results}, and {@code absent}, which says why a system lacks results. Times are in
 * nanoseconds and CPU time in microseconds per operation, unless a name says otherwise.
 */
public final class ReportJson {

  private static final double[] PERCENTILES = {50, 90, 99, 99.9, 99.99};
  private static final int OVER_TIME = 50;
  private static final double SECOND = 1e9;
  private static final String FIGURES = "figures";
  private static final String ABSENT = "absent";

  private ReportJson() {}

  public static String of(List<Figure> figures, Map<String, String> absent) {
    return withAbsent(addFigures(new Facts(), figures), absent);
  }

  static String of(
      Machine machine,
      List<BenchResult> results,
      Map<String, String> absent,
      Map<String, String> guarantees) {
    Facts json = new Facts();
    json.object("machine")
        .add("cpu", machine.cpu())
        .add("cores", machine.cores())
        .add("system", machine.system())
        .add("java", machine.java())
        .add("loadAverage", machine.loadAverage())
        .add("quiet", machine.isQuiet());
    json.add("results", results.stream().map(ReportJson::result).toList());
    addFigures(json, Figure.ofComparison(results));
    if (!guarantees.isEmpty()) {
      guarantees.forEach(json.object("guarantees")::add);
    }
    return withAbsent(json, absent);
  }

  private static String withAbsent(Facts json, Map<String, String> absent) {
    if (!absent.isEmpty()) {
      absent.forEach(json.object(ABSENT)::add);
    }
    return json.json();
  }

  private static Facts addFigures(Facts json, List<Figure> figures) {
    return json.add(FIGURES, figures.stream().map(ReportJson::figure).toList());
  }

  private static Facts figure(Figure one) {
    Facts json = new Facts().add("name", one.name()).add("ours", one.ours());
    json.add("against", one.against()).add("other", one.other()).add("unit", one.unit());
    return json.add("lowerIsBetter", one.isLowerBetter()).add("ratio", one.ratio());
  }

  private static Facts result(BenchResult result) {
    Measurement measured = result.measured();
    Facts json = new Facts().add("system", result.system()).add("load", measured.name());
    addLoad(json, measured.load());
    addMeasurement(json, measured);
    String error = measured.firstError();
    if (error != null) {
      json.add("firstError", error);
    }
    ReadBack read = result.readBack();
    if (read != null) {
      Facts readBack = json.object("readBack").add("keys", read.keys()).add("lost", read.lost());
      if (read.trouble() != null) {
        readBack.add("trouble", read.trouble());
      }
    }
    Floors floors = result.floors();
    if (floors != null) {
      addMeasurement(json.object("echo"), floors.echo());
      json.add("ofEcho", result.ofEcho());
      Floors.Writes writes = floors.writes();
      if (writes != null) {
        json.object("syncedWrites")
            .add("mode", writes.mode())
            .add("batchBytes", writes.batchBytes())
            .add("putsPerBatch", writes.puts())
            .add("perSecond", writes.perSecond())
            .add("slowestNanos", writes.slowestNanos())
            .add("cpuMicrosPerPut", writes.cpuMicrosPerPut());
        json.add("ofSyncedWrites", result.ofWrites());
      }
    }
    return json;
  }

  private static void addLoad(Facts json, Load load) {
    json.add("connections", load.connections())
        .add("depth", load.depth())
        .add("keys", load.keys())
        .add("valueBytes", load.valueBytes())
        .add("readPercent", load.readPercent())
        .add("zipf", load.zipf())
        .add("sessions", load.sessions())
        .add("rate", load.rate())
        .add("threads", load.threads())
        .add("warmUpSeconds", load.warmUpNanos() / SECOND)
        .add("seconds", load.nanos() / SECOND);
  }

  private static void addMeasurement(Facts json, Measurement measured) {
    json.add("operations", measured.operations()).add("perSecond", measured.perSecond());
    json.add("errors", measured.errors()).add("longestPauseMillis", measured.longestPauseMillis());
    json.add("latencyNanos", latency(measured.latency()));
    json.add("correctedLatencyNanos", latency(measured.corrected()));
    Facts cpuMicros = json.object("cpuMicrosPerOperation");
    int process = 0;
    for (Measurement.Cpu cpu : measured.cpu()) {
      cpuMicros.add(++process + " " + cpu.process(), cpu.microsPerOperation());
    }
    json.add("writtenBytesPerOperation", measured.writtenBytesPerOperation());
    double[] rates = measured.overTime(OVER_TIME);
    json.add("perSecondOverTime", Arrays.stream(rates).mapToObj(Math::round).toList());
  }

  private static Facts latency(Histogram latency) {
    Facts json = new Facts();
    for (double percentile : PERCENTILES) {
      json.add("p" + percentile, latency.getValueAtPercentile(percentile));
    }
    return json.add("max", latency.getMaxValue()).add("mean", latency.getMean());
  }

  /** The figures of a report; none if a system was absent from it. */
  public static List<Figure> readFigures(String report) {
    JsonNode json = JsonMapper.shared().readTree(report);
    return json.has(ABSENT)
        ? List.of()
        : json.path(FIGURES).valueStream().map(ReportJson::readFigure).toList();
  }

  private static Figure readFigure(JsonNode json) {
    return new Figure(
        json.path("name").asString(),
        json.path("ours").asDouble(),
        json.path("against").asString(),
        json.path("other").asDouble(),
        json.path("unit").asString(),
        json.path("lowerIsBetter").asBoolean());
  }
}
