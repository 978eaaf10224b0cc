package io.apexkv.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.bench.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowthTableTest {

  private final List<Figure> figures = new ArrayList<>();

  GrowthTableTest() {
    add("redis-get hot", 0.002, 0.003, 0.001, 0.003);
    add("etcd-get hot", 0.05, 0.05, 0.1, 0.05);
    add("etcd-get cold", 0.05, 0.2, 0.1, 0.05);
    add("etcd-twenty-letters- hot", 1200, 3600, 4800, 900_000);
    figures.add(new Figure.Pair(30, 3).lowerIsBetter("etcd-get cold, wait", "usual", "ms"));
  }

  private void add(String name, double small, double large, double peer, double wall) {
    figures.add(new Figure.Pair(2000, 200).lowerIsBetter(name + ", size", "small", "waiters"));
    figures.add(new Figure.Pair(large, small).lowerIsBetter(name + ", CPU", "small", "ms"));
    figures.add(new Figure.Pair(wall, wall).lowerIsBetter(name + ", wall", "small", "ms"));
    figures.add(new Figure.Pair(small, peer).lowerIsBetter(name + ", small CPU", "peer", "ms"));
    figures.add(new Figure.Pair(large, peer).lowerIsBetter(name + ", large CPU", "peer", "ms"));
  }

  @Test
  void aRowHasTheWorseSizeAndTheSummaryTheWorstRows() {
    List<String> lines = ReportTables.figures(figures, false);
    assertEquals(
        "etcd-get 200 waiters 50us 0.50 1.0 50us 2.0 4.0 10", lines.get(1).replaceAll(" +", " "));
    assertEquals(
        List.of(
            "worst etcd operation, etcd-get: 2.0",
            "geometric mean of etcd operations: 0.55",
            "worst Redis command, redis-get: 3.0",
            "worst growth, etcd-get: 4.0",
            "etcd-twenty-letters- mostly waits: 900s of wall time"),
        lines.subList(lines.size() - 5, lines.size()));
    assertTrue(lines.stream().allMatch(line -> line.length() <= 80), lines::toString);
  }

  @Test
  void theManualGetsACompactTableAndThePicture(@TempDir Path folder) throws IOException {
    String text = "    ./apex bench growth\n\n| old |\n\n![ratios](growth.png)\n";
    BenchmarkPage page = new BenchmarkPage(Files.writeString(folder.resolve("speed.md"), text));
    page.update("bench growth", FigureTable.readable(figures));

    assertEquals(
        "| **worst etcd operation, etcd-get** | | **2.0** | | **worst growth, etcd-get** | | |"
            + " **4.0** | redis-get | 2.0us | 3.0 | 1.5 |",
        Files.readAllLines(page.file()).get(4));
    assertTrue(Files.size(folder.resolve("growth.png")) > 1000);
  }
}
