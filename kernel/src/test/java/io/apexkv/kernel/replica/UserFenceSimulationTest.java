package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.kit.SeededRuns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link UserFence}s of three nodes while the users change. Nodes lag behind group 0,
 * restart, or lose their replica. Frames are late, reordered or lost, the leader changes, and a
 * refound loses tables.
 *
 * <p>The model keeps each node's history: when it applied which table, and what it has heard.
 *
 * <ul>
 *   <li>A node's minimum is the newest table that it has had for a grace period.
 *   <li>A node is fenced, and its forwards are refused, while it lacks a minimum that it has heard.
 *       Only group 0's leader can release it.
 *   <li>A node that keeps up is never fenced. After a refound, no node stays fenced.
 * </ul>
 */
final class UserFenceSimulationTest {

  private static final int NODES = 3;
  private static final int GRACE_STEPS = 5;
  private static final long STEP_NANOS =
      Timing.userGraceNanos(Timing.DEFAULT.electionTimeoutNanos()) / GRACE_STEPS;
  private static final int FAULT_STEPS = 40;
  private static final int MAX_DELAY_STEPS = 8;

  private final SeededRuns runs = new SeededRuns();

  @Test
  void aNodeThatMissedAChangeServesNobody() {
    runs.simulate(4_000, random -> new Cluster(random).run());

    runs.assertMarks(
        "a fence survives a restart",
        "a forward is refused",
        "a leader withdraws a minimum",
        "a new leader forgets a lost table",
        "a node is fenced",
        "a refound loses a table",
        "a replica loses its table");
  }

  /** A table's index, and the step at which a node applied it or heard of it. */
  private record Event(long index, int step) {}

  /**
   * @param table the sender's, if it serves clients; else -1
   */
  private record Frame(
      int source, int target, long minIndex, long forwardIndex, long table, int dueStep) {}

  private final class Cluster {
    private final Random random;
    private final KernelClock.Setter time = new KernelClock.Setter();
    private final Node[] nodes = new Node[NODES];
    private final List<Frame> frames = new ArrayList<>();

    /** The entries of group 0 that have a table; 0 stands for none. */
    private final TreeSet<Long> tables = new TreeSet<>(List.of(0L));

    private final boolean isCalm;
    private long commitIndex;
    private int leader = 1;
    private long term = 1;
    private int step;

    Cluster(Random random) {
      this.random = random;
      isCalm = random.nextInt(8) == 0;
      Arrays.setAll(nodes, place -> new Node(place + 1, 0));
    }

    void run() {
      int faultOdds = 2 << random.nextInt(3);
      while (step < FAULT_STEPS) {
        if (random.nextInt(5) == 0 && nodes[leader - 1].applied == commitIndex) {
          commit();
        }
        if (!isCalm && random.nextInt(faultOdds) == 0) {
          strike(nodes[random.nextInt(NODES)]);
        }
        advance();
      }
      runs.step("%d: the cluster heals", step);
      for (Node node : nodes) {
        node.lagsUntilStep = 0;
      }
      elect(nodes[leader - 1]);
      while (step < FAULT_STEPS + MAX_DELAY_STEPS + GRACE_STEPS + 3) {
        advance();
      }
      for (Node node : nodes) {
        assertFalse(node.fence.isFenced(), "no node stays fenced");
        assertFalse(nodes[leader - 1].fence.rejects(node.fence.forwardIndex()));
      }
    }

    private void commit() {
      commitIndex++;
      if (random.nextInt(3) > 0) {
        runs.step("%d: entry %d has a table", step, commitIndex);
        tables.add(commitIndex);
      }
    }

    private void strike(Node node) {
      switch (random.nextInt(10)) {
        case 0, 1 -> restart(node);
        case 2, 3 -> elect(node);
        case 4 -> {
          if (node.id != leader) {
            runs.step("%d: node %d loses its replica", step, node.id);
            node.applied = 0;
            node.lagsUntilStep = step + random.nextInt(8);
          }
        }
        case 5 -> refound(node);
        default -> {
          node.lagsUntilStep = step + random.nextInt(4 * GRACE_STEPS);
          runs.step("%d: node %d lags until %d", step, node.id, node.lagsUntilStep);
        }
      }
    }

    private void elect(Node node) {
      runs.step("%d: node %d leads", step, node.id);
      leader = node.id;
      term++;
    }

    /** The disk has the node's replica, and the highest minimum of its peers. */
    private void restart(Node old) {
      runs.step("%d: node %d restarts at %d", step, old.id, old.applied);
      Node node = new Node(old.id, old.applied);
      node.lagsUntilStep = old.lagsUntilStep;
      node.fence.restore(old.fence.peerMinIndex());
      old.heard.forEach(minimum -> node.heard.add(new Event(minimum.index, step)));
      node.fence.restarted(node.table);
      assertEquals(node.table, node.fence.minIndex(), "a restart keeps the minimum");
      node.had.add(new Event(node.table, step - GRACE_STEPS));
      node.fence.applied(node.applied, node.table);
      if (node.fence.isFenced()) {
        runs.mark("a fence survives a restart");
      }
      nodes[old.id - 1] = node;
      frames.removeIf(frame -> frame.target == old.id);
      term += old.id == leader ? 1 : 0;
    }

    /** The survivor's replica is all that is left. Empty nodes replace those that had more. */
    private void refound(Node survivor) {
      runs.step("%d: node %d refounds at %d", step, survivor.id, survivor.applied);
      commitIndex = survivor.applied;
      if (tables.last() > commitIndex) {
        runs.mark("a refound loses a table");
      }
      tables.tailSet(commitIndex, false).clear();
      frames.clear();
      for (Node node : nodes) {
        restart(node.applied > commitIndex ? new Node(node.id, 0) : node);
      }
      elect(survivor);
    }

    private void advance() {
      time.set(++step * STEP_NANOS, 0);
      for (int i = frames.size() - 1; i >= 0; i--) {
        if (frames.get(i).dueStep <= step) {
          Frame frame = frames.remove(i);
          nodes[frame.target - 1].receive(frame);
        }
      }
      for (Node node : nodes) {
        node.flush();
      }
    }

    private final class Node {
      final int id;
      final UserFence fence = new UserFence(time.clock(), Timing.DEFAULT);

      /** The tables that it has applied in this boot. */
      final List<Event> had = new ArrayList<>();

      /** The minimums of its peers that bind it. */
      final List<Event> heard = new ArrayList<>();

      /** The minimums that came from the node that it took for the leader. */
      private final List<Event> ofLeader = new ArrayList<>();

      long applied;
      long table;
      int lagsUntilStep;
      private long reached;
      private int knownLeader;
      private long ledTerm;

      Node(int id, long applied) {
        this.id = id;
        this.applied = applied;
        reached = applied;
        table = tableAt(applied);
      }

      private long tableAt(long index) {
        return tables.headSet(index, true).getLast();
      }

      void flush() {
        if (step >= lagsUntilStep) {
          follow();
        }
        fence.applied(applied, table);
        checkFence();
        assertEquals(expectedMinimum(), fence.minIndex(), "a table is the minimum after its grace");
        for (int peer = 1; peer <= NODES; peer++) {
          boolean isHealthy = isCalm || step >= FAULT_STEPS;
          if (peer != id && (isHealthy || random.nextInt(3) > 0)) {
            int delay = isHealthy || random.nextInt(4) > 0 ? 0 : random.nextInt(MAX_DELAY_STEPS);
            long serves = fence.isFenced() ? -1 : table;
            frames.add(
                new Frame(id, peer, fence.minIndex(), fence.forwardIndex(), serves, step + delay));
          }
        }
      }

      private void follow() {
        boolean isLate =
            step < FAULT_STEPS && step % (GRACE_STEPS - 1) != 0 && random.nextBoolean();
        applied = isLate ? applied : commitIndex;
        reached = Math.max(reached, applied);
        if (applied > table && tableAt(applied) > table) {
          table = tableAt(applied);
          had.add(new Event(table, step));
          runs.step("%d: node %d applies table %d", step, id, table);
        }
        knownLeader = leader;
        fence.setLeader(leader);
        if (id == leader && applied == commitIndex) {
          if (term > ledTerm) {
            if (required() > commitIndex) {
              runs.mark("a new leader forgets a lost table");
            }
            heard.clear();
          }
          ledTerm = term;
          fence.leads(term);
        }
      }

      private long expectedMinimum() {
        if (applied < table) {
          runs.mark("a replica loses its table");
          return 0;
        }
        long minimum = 0;
        for (Event event : had) {
          minimum = step - event.step >= GRACE_STEPS ? event.index : minimum;
        }
        return minimum;
      }

      void receive(Frame frame) {
        runs.step("%d: node %d gets %s", step, id, frame);
        long before = fence.peerMinIndex();
        boolean hasChanged = fence.heard(frame.source, frame.minIndex);
        assertEquals(before != fence.peerMinIndex(), hasChanged, "a change is reported, and saved");
        if (frame.source == knownLeader) {
          ofLeader.add(new Event(frame.minIndex, step));
        }
        if (frame.minIndex >= required() || (frame.source == knownLeader && isWithdrawn())) {
          if (frame.minIndex < required()) {
            runs.mark("a leader withdraws a minimum");
          }
          heard.clear();
          heard.add(new Event(frame.minIndex, step));
          ofLeader.clear();
        }
        checkFence();
        if (frame.table >= 0) {
          checkForward(frame);
        }
      }

      /** Whether the leader's lower minimums span a grace period. */
      private boolean isWithdrawn() {
        return step - ofLeader.getFirst().step >= GRACE_STEPS;
      }

      private long required() {
        return heard.isEmpty() ? 0 : heard.getLast().index;
      }

      private void checkFence() {
        assertEquals(required() > reached, fence.isFenced(), "a node lacks what it has heard of");
        if (fence.isFenced()) {
          assertFalse(isCalm, "a node that keeps up is not fenced");
          runs.mark("a node is fenced");
        }
      }

      private void checkForward(Frame frame) {
        long minimum = Math.max(required(), fence.minIndex());
        boolean isRefused = fence.rejects(frame.forwardIndex);
        if (frame.table >= minimum) {
          assertFalse(isRefused, "a request that the newest table has allowed is served");
        } else if (tables.contains(minimum)) {
          assertTrue(isRefused, "a request that an outdated table has allowed is refused");
          runs.mark("a forward is refused");
        }
      }
    }
  }
}
