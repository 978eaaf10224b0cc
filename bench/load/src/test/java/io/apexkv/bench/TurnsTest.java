package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Measurement;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class TurnsTest {

  private final List<String> happened = new ArrayList<>();
  private final Map<String, Load> loads = new LinkedHashMap<>();

  TurnsTest() {
    loads.put("put-1", new Load(1, 1, 100, 32, 0, 0, false, 0, 1, 0, 1_000_000_000L));
    loads.put("get-1", new Load(1, 1, 100, 32, 100, 0, false, 0, 1, 0, 1_000_000_000L));
  }

  private BenchResult row(String system, String name, Load load, long operations) {
    happened.add(system + " " + name);
    Measurement measured =
        new Measurement(
            name,
            load,
            operations,
            1_000_000_000L,
            operations,
            0,
            null,
            new Histogram(3),
            new int[0],
            List.of());
    return BenchResult.of(system, measured);
  }

  private Turns turns() {
    return new Turns(
        (name, load) -> row("apexkv", name, load, 3),
        (system, failed) -> happened.add(system + " drops out: " + failed.getMessage()));
  }

  @Test
  void systemsAlternateAndTheMedianRoundCounts() throws IOException {
    Turns turns = turns();
    long[] speeds = {7, 5, 1}; // neither the first nor the last is the median
    int[] round = {0};
    turns.add("other", (name, load) -> row("other", name, load, speeds[round[0]++ % 3]));
    List<BenchResult> results = turns.run(loads, 3);
    assertEquals(
        List.of("apexkv put-1", "other put-1", "apexkv put-1", "other put-1"),
        happened.subList(0, 4));
    assertEquals(4, results.size()); // two systems at two loads
    assertEquals(5, results.get(1).measured().operations());
  }

  @Test
  void onlyApexKvCompilesFirstAndItsRatesAreComparedWithTheOthers() throws IOException {
    Turns turns = turns();
    turns.compileFirst(1);
    turns.add("other", (name, load) -> row("other", name, load, 6));
    List<Figure> figures = Figure.ofComparison(turns.run(loads, 1));

    assertEquals(List.of("apexkv put-1", "apexkv put-1", "other put-1"), happened.subList(0, 3));
    assertEquals(
        List.of("put-1", "get-1", "put-1, p99", "get-1, p99"),
        figures.stream().map(Figure::name).toList());
    assertEquals(0.5, figures.getFirst().ratio());
  }

  @Test
  void theBusiestServersAreComparedWithoutTheClient() {
    List<Figure> figures =
        Figure.ofComparison(List.of(withCpu("apexkv", 2, 6, 3, 50), withCpu("other", 4, 70)));

    assertEquals("put-1, server's CPU", figures.getLast().name());
    assertEquals(1.5, figures.getLast().ratio());
  }

  private BenchResult withCpu(String system, double... micros) {
    List<Measurement.Cpu> cpu =
        Arrays.stream(micros).mapToObj(each -> new Measurement.Cpu("process", each, 0)).toList();
    Load load = loads.values().iterator().next();
    return BenchResult.of(
        system,
        new Measurement("put-1", load, 1, 1, 1, 0, null, new Histogram(3), new int[0], cpu));
  }

  @Test
  void independentNodesRunAtOnceAndTheMedianNodeCounts() throws IOException {
    Phaser allRunning = new Phaser(3);
    Load load = loads.values().iterator().next();
    List<Turns.Contender> nodes = new ArrayList<>();
    for (long operations : new long[] {7, 5, 1}) {
      BenchResult result = row("copy", "put-1", load, operations);
      nodes.add(
          (_, _) -> {
            allRunning.arriveAndAwaitAdvance();
            return result;
          });
    }

    assertEquals(5, ComparedSystems.together(nodes).run("put-1", load).measured().operations());
  }

  @Test
  void aFailedCloseDoesNotSkipTheOtherInstances() {
    Closeable stuck =
        () -> {
          throw new IOException("stuck");
        };
    List<Closeable> instances =
        List.of(stuck, () -> happened.add("closed"), stuck, () -> happened.add("closed"), stuck);

    IOException failed = assertThrows(IOException.class, () -> ComparedSystems.closeAll(instances));

    assertEquals(List.of("closed", "closed"), happened);
    assertEquals(2, failed.getSuppressed().length);
  }

  @Test
  void ofTwoRoundsTheSlowerCounts() throws IOException {
    Turns turns = turns();
    long[] speeds = {7, 5};
    int[] round = {0};
    turns.add("other", (name, load) -> row("other", name, load, speeds[round[0]++ % 2]));
    assertEquals(5, turns.run(loads, 2).get(1).measured().operations());
  }

  @Test
  void oneThatFailsDropsOutAndWhatItHasDoneStays() throws IOException {
    Turns turns = turns();
    int[] asked = {0};
    turns.add(
        "frail",
        (name, load) -> {
          if (++asked[0] == 2) {
            throw new IOException("no leader");
          }
          return row("frail", name, load, 9);
        });
    List<BenchResult> results = turns.run(loads, 2);
    assertEquals(
        List.of(
            "apexkv put-1",
            "frail put-1",
            "apexkv put-1",
            "frail drops out: no leader",
            "apexkv get-1",
            "apexkv get-1"),
        happened);
    assertEquals(
        List.of("apexkv", "frail", "apexkv"), results.stream().map(BenchResult::system).toList());
  }

  @Test
  void withoutApexKvThereIsNothingToCompareWith() {
    Turns turns =
        new Turns(
            (name, load) -> {
              throw new IOException("gone");
            },
            (system, failed) -> happened.add(system));
    assertThrows(IOException.class, () -> turns.run(loads, 1));
    assertEquals(List.of(), happened);
  }
}
