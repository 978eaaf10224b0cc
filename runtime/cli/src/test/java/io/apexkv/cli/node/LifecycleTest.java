package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.DirectoryCopies;
import io.apexkv.cli.node.Deployment.Instance;
import io.apexkv.client.core.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded sequences of routine operations on real nodes. After each step, every member is ready and
 * serves all earlier writes. {@code -Dlifecycle.seed=N} draws other sequences. {@code
 * -Dlifecycle.entryPoints=node,as-etcd} selects entry points, and {@code
 * -Dlifecycle.steps=GROW,UPGRADE} replaces the random order.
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
    UPGRADE,
    /** Copies all directories. The copy runs on other addresses, and the original returns. */
    FORK,
    /** An invalid start with an empty directory, and then a replacement. */
    LOSE_DIRECTORY,
    // Invalid steps:
    COPY,
    TAKEN_PORT,
    LISTED_TWICE
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final SplittableRandom random = new SplittableRandom(SEED);

  private final Map<String, String> expected = new TreeMap<>();
  private final Set<String> writtenKeys = new TreeSet<>();

  static String[] entryPoints() {
    return System.getProperty("lifecycle.entryPoints", "embedded,node,as-etcd").split(",", -1);
  }

  @Test
  void aShortSequence() throws Exception {
    run("embedded", 1, List.of(Step.GROW, Step.COPY, Step.MOVE_ALL));
  }

  @Test
  @Tag("long")
  void theAdviceOfReplaceCompletesAScaleDownWithoutLeave() throws Exception {
    try (Deployment cluster = new EmbeddedDeployment(directory)) {
      cluster.renew(5);
      cluster.startAll(cluster.members);
      write(cluster, 0);
      Deployment.stop(List.of(cluster.members.removeLast(), cluster.members.removeLast()));
      cluster.declareLost(cluster.founders.get(3));
      cluster.declareLost(cluster.founders.get(4));
      cluster.apex("server", "replace", "5").ended(0).said("--copies 3");
      cluster.apex("server", "policy", "--copies", "3").ended(0);
      new MapClient(List.of(cluster.members.getFirst().address), Duration.ofMinutes(1))
          .await("shrink", map -> map.servers().size() == 3);
      Deployment.stop(List.of(cluster.members.removeLast()));
      write(cluster, 1);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("entryPoints")
  void everyStepInARandomOrder(String entryPoint) throws Exception {
    String chosen = System.getProperty("lifecycle.steps");
    if (chosen != null) {
      run(entryPoint, 3, Stream.of(chosen.split(",", -1)).map(Step::valueOf).toList());
      return;
    }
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
  @MethodSource("entryPoints")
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
      cluster.isOld = steps.contains(Step.UPGRADE);
      cluster.renew(founders);
      cluster.startAll(cluster.members);
      write(cluster, 0);
      for (int count = 1; count <= steps.size(); count++) {
        try {
          long startNanos = System.nanoTime();
          take(steps.get(count - 1), cluster);
          assertData(cluster); // before the next writes hide a loss
          write(cluster, count);
          assertData(cluster);
          System.out.printf(
              "%s %s: %.1f s%n",
              entryPoint, steps.get(count - 1), (System.nanoTime() - startNanos) / 1e9);
        } catch (Exception | AssertionError failed) {
          throw new AssertionError(
              "seed " + SEED + ", " + steps.subList(0, count) + ", files in " + directory, failed);
        }
      }
    }
  }

  private void assertData(Deployment cluster) throws Exception {
    for (Instance member : cluster.members) {
      Deployment.await(() -> cluster.isReady(member));
      assertEquals(expected, cluster.read(member, writtenKeys), "at " + member.directory);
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
      expected.put(key, value);
      writtenKeys.add(key);
    }
    String deleted = "deleted" + (step - 1);
    cluster.delete(through, deleted);
    expected.remove(deleted);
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
      case REPLACE, LOSE_DIRECTORY -> {
        Deployment.stop(List.of(chosen));
        Instance successor = cluster.newInstance();
        successor.address = chosen.address;
        if (step == Step.LOSE_DIRECTORY) {
          members.set(position, successor);
          assertRefused(
              successor,
              cluster.vocabulary.lostDirectoryRemedy(),
              () -> cluster.startEmptied(successor),
              "lock",
              "founding");
        }
        members.remove(position);
        cluster.declareLost(chosen);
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
        List<Instance> originals = List.copyOf(members);
        List<Instance> copies = copiesOf(cluster);
        cluster.substitute(copies);
        for (int i = 0; i < copies.size(); i++) {
          Instance copy = copies.get(i);
          assertRefused(
              copy, "is running at " + originals.get(i).address, () -> cluster.start(copy));
        }
        cluster.substitute(originals);
      }
      case FORK -> fork(cluster);
      case UPGRADE -> upgrade(cluster);
      case TAKEN_PORT -> {
        Deployment.stop(List.of(chosen));
        try (var _ =
            new ServerSocket(
                Address.parse(chosen.address).port(), 1, InetAddress.getLoopbackAddress())) {
          assertRefused(
              chosen, cluster.vocabulary.listenAddress(), () -> cluster.start(chosen), "lock");
        }
        cluster.start(chosen);
      }
      case LISTED_TWICE -> {
        Instance added = cluster.newInstance();
        members.addAll(List.of(added, added));
        assertRefused(added, cluster.vocabulary.memberList(), () -> cluster.start(added));
        members.removeIf(added::equals);
      }
    }
  }

  /**
   * @param mayChange files without data: the lock has a process id, and a waiting node saves its
   *     state
   */
  private static void assertRefused(
      Instance instance, String cause, Executable start, String... mayChange) throws IOException {
    var before = DirectoryCopies.times(Files.createDirectories(instance.directory));
    String error = assertThrows(Exception.class, start).toString().replaceAll("\\s+", " ");
    assertTrue(error.contains(cause), error);
    var after = DirectoryCopies.times(instance.directory);
    for (Path file : after.keySet()) {
      if (List.of(mayChange).contains(file.getFileName().toString())) {
        before.put(file, after.get(file));
        before.put(file.getParent(), after.get(file.getParent()));
      }
    }
    assertEquals(before, after);
  }

  private static void upgrade(Deployment cluster) throws Exception {
    MapClient maps =
        new MapClient(List.of(cluster.members.getFirst().address), Duration.ofMinutes(3));
    cluster.isOld = false;
    for (Instance member : cluster.members) {
      restart(cluster, List.of(member), /* moves= */ false);
    }
    maps.await("see the new level", map -> map.level() == cluster.heldLevel());
  }

  private static List<Instance> copiesOf(Deployment cluster) throws IOException {
    List<Instance> copies = new ArrayList<>();
    for (Instance member : cluster.members) {
      copies.add(cluster.newInstance());
      DirectoryCopies.copy(member.directory, copies.getLast().directory);
    }
    return copies;
  }

  private void fork(Deployment cluster) throws Exception {
    List<Instance> originals = List.copyOf(cluster.members);
    Deployment.stop(originals);
    List<Instance> copies = copiesOf(cluster);
    cluster.substitute(copies);
    cluster.startAll(copies);
    assertData(cluster);
    cluster.substitute(originals);
    cluster.startAll(originals);
    for (Instance copy : copies) {
      cluster.put(copy, "kept0", "written to the copy");
    }
    assertEquals("written to the copy", cluster.read(copies.getFirst(), writtenKeys).get("kept0"));
    Deployment.stop(copies);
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
