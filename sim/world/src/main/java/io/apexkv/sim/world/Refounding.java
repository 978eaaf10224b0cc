package io.apexkv.sim.world;

import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What {@code apex refound --accept-loss} does, after a majority is lost for good. It refounds
 * group 0, gives up the lost servers, and refounds the partitions that the map then names. Each
 * group goes on with the most up to date log of its survivors.
 *
 * <p>Faults may undo a step, so it looks again after each one. In a plan it acts only while all
 * survivors run. A script gets the command as it is: it skips those that are stopped.
 */
final class Refounding {
  private static final long LOOK_NANOS = 20_000_000;

  private final World world;
  private final AdministratorLink link;
  private final List<Integer> lost;
  private final boolean awaitsSurvivors;
  private final Consumer<String> then;

  /** Partitions take turns: one that is refused must not hold up the others. */
  private int turn;

  /**
   * @param then gets the words of a refusal; empty if all is done
   */
  Refounding(
      World world,
      AdministratorLink link,
      List<Integer> lost,
      boolean awaitsSurvivors,
      Consumer<String> then) {
    this.world = world;
    this.link = link;
    this.lost = List.copyOf(lost);
    this.awaitsSurvivors = awaitsSurvivors;
    this.then = then;
  }

  /**
   * Whether a survivor has committed the newest map. No check can judge a map that goes back. A
   * server that has joined does not serve before it has saved its first one.
   */
  boolean keepsTheMap() {
    long version = world.maps().newestVersion();
    return survivors().stream()
        .anyMatch(
            id ->
                serves(id)
                    && (isFounder(id) || world.wounds().sites(id).savedMapVersion() > 0)
                    && (version == 0 || (has(id, 0) && view(id, 0).commitIndex() >= version)));
  }

  private boolean isFounder(int id) {
    return id <= world.plan().cluster().founders();
  }

  void begin() {
    ClusterMap map = world.newestMap();
    List<Integer> waiting =
        partitions(group -> LostMajority.awaitsRefounding(map.assignment(group)));
    if (!survivors().stream().allMatch(this::serves)) {
      world.after(LOOK_NANOS, this::begin);
    } else if (survivors().isEmpty() || best(0) == 0) {
      refuse(0);
    } else if (!survives(0)) {
      refound(0);
    } else if (!lost.stream().allMatch(map::isGone)) {
      giveUp();
    } else if (waiting.isEmpty()) {
      then.accept("");
    } else {
      List<Integer> stuck = waiting.stream().filter(this::isStuck).toList();
      refound(stuck.isEmpty() ? waiting.getFirst() : stuck.get(turn++ % stuck.size()));
    }
  }

  private void giveUp() {
    link.askOnce(
        best(0),
        ClientCommand.CHANGE_MAP,
        MapCodec.encode(new MapChange.GiveUp(lost, partitions(group -> !survives(group)))),
        answer -> begin());
  }

  private void refuse(int group) {
    then.accept("no running node has a replica of group " + group);
  }

  private void refound(int group) {
    if (!awaitsSurvivors && best(group) == 0) {
      refuse(group);
      return;
    }
    if (!isStuck(group)) {
      world.after(LOOK_NANOS, this::begin);
      return;
    }
    long highestTerm = views(group).mapToLong(ReplicaView::term).max().orElse(0);
    ByteBuffer payload = ByteBuffer.allocate(Long.BYTES * (2 + lost.size()));
    payload.putLong(group).putLong(highestTerm + 1);
    for (int server : lost) {
      payload.putLong(server);
    }
    link.askOnce(best(group), ClientCommand.REFOUND, payload.flip(), answer -> begin());
  }

  /** By the configuration in the best log, or else by the map. */
  private boolean survives(int group) {
    int best = best(group);
    List<Row> rows =
        best != 0 && has(best, group) ? view(best, group).configuration().rows() : List.of();
    return LostMajority.survives(
        rows.isEmpty() ? world.newestMap().assignment(group).reported().rows() : rows, lost);
  }

  /** The survivor with the best log; 0 if none has a replica. Any, if group 0 has not begun. */
  private int best(int group) {
    Assignment assignment = world.newestMap().assignment(group);
    return survivors().stream()
        .filter(id -> has(id, group) && view(id, group).replica() != 0)
        .filter(
            id ->
                !LostMajority.awaitsRefounding(assignment)
                    || assignment.hasReplica(view(id, group).replica()))
        .max(
            Comparator.<Integer>comparingLong(id -> lastTerm(view(id, group)))
                .thenComparingLong(id -> view(id, group).lastIndex()))
        .orElse(
            group == 0 && (awaitsSurvivors || !survivors().stream().allMatch(id -> has(id, 0)))
                ? survivors().getFirst()
                : 0);
  }

  private static long lastTerm(ReplicaView view) {
    return view.lastIndex() == 0 ? 0 : view.termAt(view.lastIndex());
  }

  /** Whether a survivor can be refounded, and none leads or is about to elect itself. */
  private boolean isStuck(int group) {
    return best(group) != 0 && views(group).noneMatch(view -> view.leads() || isAlone(view));
  }

  private static boolean isAlone(ReplicaView view) {
    List<Row> rows = view.configuration().rows();
    return rows.size() == 1 && rows.getFirst().replica() == view.replica();
  }

  private List<Integer> partitions(IntPredicate which) {
    return IntStream.rangeClosed(1, world.plan().cluster().groups()).filter(which).boxed().toList();
  }

  private List<Integer> survivors() {
    return world.newestMap().servers().stream()
        .map(ServerRow::id)
        .filter(id -> !lost.contains(id) && (awaitsSurvivors || serves(id)))
        .toList();
  }

  private boolean serves(int id) {
    SimNode node = world.node(id);
    return !node.isOutdated() && node.bootId() != 0;
  }

  private Stream<ReplicaView> views(int group) {
    return survivors().stream().filter(id -> has(id, group)).map(id -> view(id, group));
  }

  private boolean has(int id, int group) {
    return group >= subject(id).firstGroup();
  }

  private ReplicaView view(int id, int group) {
    return subject(id).replica(group);
  }

  private Subject subject(int id) {
    return Objects.requireNonNull(world.node(id).subject());
  }
}
