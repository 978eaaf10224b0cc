package io.apexkv.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.bench.Figure;
import io.apexkv.bench.command.BenchCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class BenchmarkPageTest {
  private static final String COMPARE = "bench compare put-1 --systems etcd,redis";
  private static final List<Figure> RESULTS =
      List.of(
          new Figure.Pair(2000, 500).higherIsBetter("put-1", "etcd", "/s"),
          new Figure.Pair(2000, 4000).higherIsBetter("put-1", "redis", "/s"),
          new Figure.Pair(3, 60).lowerIsBetter("put-1, p99", "etcd", "ms"),
          new Figure.Pair(3, 0.2).lowerIsBetter("put-1, p99", "redis", "ms"));
  private static final String TEXT =
      """
      Run `./apex bench all`, or:

          ./apex bench parts

      Then:

          ./apex bench compare put-1 \\
              --systems etcd,redis

      | old |
      | put-1 | $1 |

      ![rates](rates.png)

          ./apex bench groups

      | other |
      """;

  @TempDir Path directory;

  private BenchmarkPage page(String text) throws IOException {
    return new BenchmarkPage(Files.writeString(directory.resolve("speed.md"), text));
  }

  @Test
  void onlyCommandsAboveATableAreRun() throws IOException {
    assertEquals(List.of(COMPARE, "bench groups"), page(TEXT).commands());
    assertEquals(List.of(COMPARE, "bench groups"), page(TEXT.replace("\n", "\r\n")).commands());
  }

  @Test
  void aTableAndItsPictureAreReplacedAndNothingElse() throws IOException {
    BenchmarkPage page = page(TEXT);
    page.update(COMPARE, RESULTS);

    String table =
        """
        | what | ApexKV | against etcd | against redis |
        |---|---:|---:|---:|
        | put-1 | 2,000/s | 4.00 | 0.50 |
        | put-1, p99 | 3.0 ms | 0.050 | 15 |
        """;
    assertEquals(TEXT.replace("| old |\n| put-1 | $1 |\n", table), Files.readString(page.file()));
    assertTrue(Files.size(directory.resolve("rates.png")) > 1000);
  }

  @Test
  void anExcerptKeepsItsRows() throws IOException {
    BenchmarkPage page = page(TEXT);
    page.updateExcerpt(COMPARE, RESULTS);

    assertTrue(Files.readString(page.file()).contains("| put-1 | 2,000/s | 4.00 | 0.50 |\n\n"));
  }

  @Test
  void singleFiguresNameWhatTheyAreComparedWith() {
    assertEquals(
        "| put-1 | 2,000/s | etcd: 500/s | 4.00 |",
        FigureTable.of(RESULTS.subList(0, 1)).getLast());
  }

  @Test
  void aReportThatLacksASystemGivesNoFigures() {
    String whole =
        ReportJson.of(RESULTS, Map.of()).replaceFirst("\\{", "{\"results\":[{\"a\":[1]}],");
    assertEquals(RESULTS, ReportJson.readFigures(whole));
    assertEquals(
        List.of(),
        ReportJson.readFigures(whole.replaceFirst("}$", ",\"absent\":{\"etcd\":\"no\"}}")));
  }

  @Test
  @Tag("check")
  void everyCommandOfTheManualIsValidAndTheReadmeHasTwoOfThem() throws IOException {
    List<String> commands =
        new BenchmarkPage(Path.of("../../docs/reference/benchmarks.md")).commands();
    for (String command : commands) {
      new CommandLine(new BenchCommand())
          .parseArgs((command.substring("bench ".length()) + " --json").split(" ", -1));
    }
    List<String> headlines = new BenchmarkPage(Path.of("../../README.md")).commands();
    assertEquals(2, headlines.size());
    assertEquals(headlines, headlines.stream().filter(commands::contains).toList());
  }

  @Test
  void loadsGetReadableNamesAndOneNodeGetsItsOwnRow() {
    Figure single = new Figure.Pair(2000, 5000).higherIsBetter("put-1", "one-node", "/s");
    List<Figure> rows = FigureTable.readable(List.of(RESULTS.get(0), RESULTS.get(1), single));
    assertEquals(
        List.of(
            "| writes, one at a time | 2,000/s | 4.00 | 0.50 |",
            "| one node: writes, one at a time | 5,000/s | 10 | 1.25 |"),
        FigureTable.of(rows).subList(2, 4));
  }
}
