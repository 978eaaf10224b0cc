package io.apexkv.sim.feature.diskspace;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.Scenarios;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower with a small disk catches up with data that fits, in memory or in tables. A campaign
 * does not show that, because it deletes all keys before it demands a recovery.
 */
@Tag("full")
class SmallFollowerTest {
  private static final String START =
      """
      value 8KiB
      usual-value 8KiB
      segment 512KiB
      log 4MiB
      log-tail 64KiB

      fault disk-full on 3 for 3600s magnitude 6144
      start all
      elect 1
      """;

  /** The snapshot needs space that the follower's long log must release first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLogMakesWayForAPeersSnapshot(boolean hasTables) {
    run(
        hasTables,
        "put x 1..700",
        "kill 3",
        forKeys(0, 230, "put KEY 1"),
        "put x 701..1400",
        "start 3",
        "await converged within 30s",
        "kill 2",
        "run 5s",
        forKeys(0, 230, "del KEY"));
  }

  /** The peer's state must fit beside the follower's own, also after an unfinished fetch. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOverfilledFollowerKeepsSpaceForAFetch(boolean hasTables) {
    run(
        hasTables,
        forKeys(0, 900, "put KEY 1"),
        "put x 1..700",
        forKeys(200, 900, "del KEY"),
        "put x 701..1400",
        "run 2s",
        forKeys(100, 200, "del KEY"),
        "await converged within 30s");
  }

  private static String forKeys(int from, int to, String step) {
    return IntStream.range(from, to)
        .mapToObj(i -> step.replace("KEY", key(i)))
        .collect(joining("\n"));
  }

  private static String key(int number) {
    return Integer.toString(number)
        .chars()
        .mapToObj(digit -> Character.toString(digit - '0' + 'a'))
        .collect(joining("", "k", ""));
  }

  private static void run(boolean hasTables, String... steps) {
    String storage = hasTables ? "spills always\nmemtable 64KiB\n" : "";
    String script = "# A small follower.\n\n" + storage + START + String.join("\n", steps);
    assertNull(
        Scenarios.run(
                ScenarioReader.read("small-follower", script), KernelSubject.FACTORY, Set.of())
            .failure());
  }
}
