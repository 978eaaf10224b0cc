package io.apexkv.bench.report;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.Figure;
import io.apexkv.bench.Floors;
import io.apexkv.bench.load.Measurement;
import io.apexkv.console.text.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Results as tables. */
public final class ReportTables {

  private static final double MILLI = 1e6;

  private ReportTables() {}

  /** What a row is of: the load, and the system unless it is ours. */
  static String label(BenchResult result) {
    String name = result.measured().name();
    return result.system().equals(BenchRun.NAME) ? name : name + " " + result.system();
  }

  /** Speed, latencies, and what each process paid. */
  static Table speeds(List<BenchResult> results) {
    Table table =
        new Table()
            .left("LOAD")
            .right("OP/S", "P50 MS", "P99 MS", "P99.9 MS", "MAX MS", "PAUSE MS", "ERRORS")
            .left("CPU US/OP");
    for (BenchResult result : results) {
      Measurement measured = result.measured();
      Histogram latency = measured.corrected();
      table.row(
          label(result),
          perSecond(measured.perSecond()),
          millis(latency.getValueAtPercentile(50)),
          millis(latency.getValueAtPercentile(99)),
          millis(latency.getValueAtPercentile(99.9)),
          millis(latency.getMaxValue()),
          measured.longestPauseMillis(),
          measured.errors(),
          cpu(measured));
    }
    return table;
  }

  /** Explains the names of a comparison's loads and systems. */
  static Table legend(List<BenchResult> results, Map<String, String> guarantees) {
    Map<String, String> meanings = new LinkedHashMap<>();
    results.forEach(
        row -> meanings.put(row.measured().name(), row.measured().load().description()));
    meanings.putAll(guarantees);
    Table table = new Table().left("NAME").left("REQUESTS OR GUARANTEE");
    meanings.forEach(table::row);
    return table;
  }

  /** The lines of a table of figures. */
  public static List<String> figures(List<Figure> figures, boolean colour) {
    if (GrowthTable.fits(figures)) {
      return GrowthTable.of(figures).lines(colour);
    }
    Table table = new Table().left("WHAT").right("OURS").left("AGAINST").right("RATIO");
    for (Figure one : figures) {
      table.row(
          one.name(),
          Figure.amount(one.ours()) + " " + one.unit(),
          Figure.amount(one.other()) + " " + one.against(),
          String.format(Locale.ROOT, "%.2f", one.ratio()));
    }
    return table.lines(colour);
  }

  /** Floors, and the share of each that was reached. */
  public static Table floors(List<BenchResult> results) {
    Table table =
        new Table()
            .left("LOAD")
            .right("OP/S", "ECHO/S", "OF ECHO", "SYNCED PUTS/S", "OF THOSE")
            .left("FLOORS' CPU AND BATCH");
    for (BenchResult result : results) {
      Floors floors = result.floors();
      if (floors == null) {
        continue;
      }
      Floors.Writes writes = floors.writes();
      table.row(
          label(result),
          perSecond(result.measured().perSecond()),
          perSecond(floors.echo().perSecond()),
          share(result.ofEcho()),
          writes == null ? "" : perSecond(writes.putsPerSecond()),
          share(result.ofWrites()),
          cpu(floors.echo())
              + (writes == null
                  ? ""
                  : String.format(
                      Locale.ROOT,
                      "; writes %.2f; %,.0f/s of %d KiB, %d PUTs each, slowest %s ms",
                      writes.cpuMicrosPerPut(),
                      writes.perSecond(),
                      writes.batchBytes() >> 10,
                      writes.puts(),
                      millis(writes.slowestNanos()))));
    }
    return table;
  }

  /** How ApexKV stands to each other system under the same load; more than 1 is better. */
  static Table ratios(String headline, List<BenchResult> results) {
    Table table =
        new Table()
            .left("LOAD")
            .left(headline + " AGAINST")
            .right("OP/S", "MEDIAN LATENCY", "99 % LATENCY", "CPU", "DISK");
    BenchResult ours = null;
    for (BenchResult result : results) {
      if (result.system().equals(BenchRun.NAME)) {
        ours = result;
      } else if (ours != null && ours.isClean() && result.isClean()) {
        Measurement own = ours.measured();
        Measurement other = result.measured();
        table.row(
            other.name(),
            result.system(),
            times(own.perSecond() / other.perSecond()),
            times(percentile(other, 50) / percentile(own, 50)),
            times(percentile(other, 99) / percentile(own, 99)),
            times(serversCpu(other) / serversCpu(own)),
            fewerBytes(own, other));
      }
    }
    return table;
  }

  /** How many times more one server of another system writes; nothing for a load of reads. */
  private static String fewerBytes(Measurement own, Measurement other) {
    double bytes = own.writtenBytesPerOperation();
    boolean isKnown = own.load().writes() && bytes > 0 && other.writtenBytesPerOperation() > 0;
    return isKnown ? times(other.writtenBytesPerOperation() / bytes) : "";
  }

  private static String times(double ratio) {
    return String.format(Locale.ROOT, "%.2f x", ratio);
  }

  private static double percentile(Measurement measured, double percentile) {
    return Math.max(1, measured.corrected().getValueAtPercentile(percentile));
  }

  /** Microseconds an operation of all processes but the client. */
  private static double serversCpu(Measurement measured) {
    List<Measurement.Cpu> cpu = measured.cpu();
    var servers = cpu.stream().limit(cpu.size() - 1);
    return Math.max(1e-9, servers.mapToDouble(Measurement.Cpu::microsPerOperation).sum());
  }

  /** What each process paid for an operation: {@code leader 3.1, follower 1.4, client 0.9}. */
  private static String cpu(Measurement measured) {
    return measured.cpu().stream()
        .map(one -> String.format(Locale.ROOT, "%s %.1f", one.process(), one.microsPerOperation()))
        .collect(Collectors.joining(", "));
  }

  static String perSecond(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  static String millis(long nanos) {
    double millis = nanos / MILLI;
    return String.format(Locale.ROOT, millis < 10 ? "%.3f" : "%.1f", millis);
  }

  /** In percent; nothing for 0, which says that there is none. */
  private static String share(double share) {
    if (share == 0) {
      return "";
    }
    return String.format(Locale.ROOT, share < 0.1 ? "%.1f %%" : "%.0f %%", 100 * share);
  }
}
