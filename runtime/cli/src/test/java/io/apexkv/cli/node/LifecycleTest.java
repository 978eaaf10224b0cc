package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.DirectoryCopies;
import io.apexkv.cli.node.Deployment.Instance;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Seeded sequences of routine operations on real nodes. After each step, every member is ready and
 * serves all earlier writes. {@code -Dlifecycle.seed=N} draws other sequences.
 */
@Tag("full")
@Timeout(1800)
class LifecycleTest {
  private static final long SEED = Long.getLong("lifecycle.seed", 1);

  private enum Step {
    GROW,
    REPLACE,
    MOVE_ALL,
    RESTORE,
    MOVE_ONE,
    SHRINK,
    RESTART,
    LOSE_QUORUM,
    COPY
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final SplittableRandom random = new SplittableRandom(SEED);

  /** The last write of each key; empty for a deletion. */
  private final Map<String, Optional<String>> expected = new TreeMap<>();

  @Test
  void aShortSequence() throws Exception {
    run("embedded", 1, List.of(Step.GROW, Step.COPY, Step.MOVE_ALL));
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"embedded", "node", "as-etcd"})
  void everyStepInARandomOrder(String entryPoint) throws Exception {
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    do {
      Collections.shuffle(steps, random);
    } while (!hasSpareMemberAtShrink(steps));
    steps.addFirst(Step.GROW);
    run(entryPoint, 1, steps);
  }

  private static boolean hasSpareMemberAtShrink(List<Step> steps) {
    List<Step> before = steps.subList(0, steps.indexOf(Step.SHRINK));
    return before.indexOf(Step.GROW) > before.indexOf(Step.RESTORE);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"embedded", "node", "as-etcd"})
  void everyOrderedPairOfTheMembershipChanges(String entryPoint) throws Exception {
    List<Step> changes = Arrays.asList(Step.GROW, Step.REPLACE, Step.MOVE_ALL, Step.RESTORE);
    Collections.shuffle(changes, random);
    String deBruijn = "00102031121322330";
    run(entryPoint, 3, deBruijn.chars().mapToObj(digit -> changes.get(digit - '0')).toList());
  }

  private void run(String entryPoint, int founders, List<Step> steps) throws Exception {
    try (Deployment cluster =
        switch (entryPoint) {
          case "node" -> new NodeDeployment(directory);
          case "as-etcd" -> new EtcdDeployment(directory);
          default -> new EmbeddedDeployment(directory);
        }) {
      cluster.renew(founders);
      cluster.startAll(cluster.members);
      write(cluster, 0);
      for (int count = 1; count <= steps.size(); count++) {
        try {
          take(steps.get(count - 1), cluster);
          write(cluster, count);
          for (Instance member : cluster.members) {
            for (var entry : expected.entrySet()) {
              assertEquals(
                  entry.getValue(),
                  cluster.get(member, entry.getKey()),
                  entry.getKey() + " at " + member.directory);
            }
          }
        } catch (Exception | AssertionError failed) {
          throw new AssertionError(
              "seed " + SEED + ", " + steps.subList(0, count) + ", files in " + directory, failed);
        }
      }
    }
  }

  /** Creates three keys. Of the previous step's keys, it overwrites one and deletes one. */
  private void write(Deployment cluster, int step) throws Exception {
    Instance through = anyOf(cluster);
    for (String key :
        List.of(
            "kept" + step, "deleted" + step, "overwritten" + step, "overwritten" + (step - 1))) {
      String value = key + " of step " + step;
      cluster.put(through, key, value);
      expected.put(key, Optional.of(value));
    }
    String deleted = "deleted" + (step - 1);
    cluster.delete(through, deleted);
    expected.put(deleted, Optional.empty());
  }

  private Instance anyOf(Deployment cluster) {
    return cluster.members.get(random.nextInt(cluster.members.size()));
  }

  private void take(Step step, Deployment cluster) throws Exception {
    List<Instance> members = cluster.members;
    Instance chosen = anyOf(cluster);
    int position = members.indexOf(chosen);
    switch (step) {
      case GROW -> {
        do {
          add(cluster, members.size(), cluster.newInstance());
        } while (members.size() < 3);
      }
      case REPLACE -> {
        Deployment.stop(List.of(members.remove(position)));
        cluster.declareLost(chosen);
        Instance successor = cluster.newInstance();
        successor.address = chosen.address;
        add(cluster, position, successor);
      }
      case SHRINK -> {
        cluster.remove(members.remove(position));
        Deployment.stop(List.of(chosen));
      }
      case MOVE_ALL -> restart(cluster, members, /* moves= */ true);
      case MOVE_ONE -> restart(cluster, List.of(chosen), /* moves= */ true);
      case RESTART -> restart(cluster, List.of(chosen), /* moves= */ false);
      case LOSE_QUORUM ->
          restart(
              cluster, members.stream().filter(one -> one != chosen).toList(), /* moves= */ false);
      case RESTORE -> cluster.restore();
      case COPY -> {
        Instance copy = cluster.newInstance();
        DirectoryCopies.copy(chosen.directory, copy.directory);
        var before = DirectoryCopies.times(copy.directory);
        members.set(position, copy);
        String refusal = assertThrows(Exception.class, () -> cluster.start(copy)).toString();
        members.set(position, chosen);
        assertTrue(refusal.contains("is running at " + chosen.address), refusal);
        assertEquals(before, DirectoryCopies.times(copy.directory));
      }
    }
  }

  private static void add(Deployment cluster, int position, Instance instance) throws Exception {
    cluster.admit(instance);
    cluster.members.add(position, instance);
    cluster.start(instance);
  }

  private static void restart(Deployment cluster, List<Instance> instances, boolean moves)
      throws Exception {
    Deployment.stop(instances);
    if (moves) {
      instances.forEach(instance -> instance.address = Deployment.freeAddress());
    }
    cluster.startAll(instances);
  }
}
