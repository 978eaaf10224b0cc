package io.apexkv.kernel.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.SeededRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Runs a {@link CutSearch} and the nodes' {@link WritePause}s against a sketch of Raft. Its leaders
 * crash, or are deposed without knowing it. Answers of followers come late, the client's requests
 * reach the nodes far apart or not at all, and pauses expire.
 *
 * <p>The model knows who really leads, and when each write was first applied. A cut is committed,
 * comes from leaders that were not deposed, and has exactly the writes that were applied when its
 * collect began. A search ends, and leaves no pause behind. Without faults, it finds a cut.
 */
final class CutSearchSimulationTest {

  private static final int NODES = 3;
  private static final long STEP_NANOS = 1_000_000;
  private static final long CLIENT = 7;
  private static final int MAX_COLLECTS = 5_000;
  private static final long NEVER = Long.MAX_VALUE;

  private final SeededRuns runs = new SeededRuns();

  @Test
  void aCutIsOneMoment() {
    runs.simulate(10_000, random -> new Cluster(random).run());

    runs.assertMarks(
        "a cut has an uncommitted tick",
        "a cut is found",
        "a deposed leader misses a write",
        "a deposed leader's last round is confirmed late",
        "a group has no leader",
        "a write comes between two collects",
        "no quorum confirms a leader",
        "the writes do not drain",
        "two nodes claim a group");
  }

  private static final class Entry {
    final boolean isWrite;
    long appliedAt = NEVER;

    Entry(boolean isWrite) {
      this.isWrite = isWrite;
    }
  }

  /** Only the group's newest leader reaches a quorum. The others may still get earlier answers. */
  private static final class Leader {
    final int node;
    final long term;
    final List<Entry> log;
    final int firstIndex;
    int lastWriteIndex;
    int storedIndex;
    int appliedIndex;
    boolean wantsRound;
    long sentRound;
    long answeredRound;
    long confirmedRound;

    /** Whether it was deposed when it last reported a position that a cut could have. */
    boolean isFalseCandidate;

    Leader(int node, long term, List<Entry> inherited) {
      this.node = node;
      this.term = term;
      log = new ArrayList<>(inherited);
      log.add(new Entry(false));
      firstIndex = log.size();
    }

    LeaderPosition position(int group) {
      boolean isDrained = appliedIndex >= Math.max(firstIndex, lastWriteIndex);
      long writeIndex = isDrained ? lastWriteIndex : LeaderPosition.BUSY;
      return new LeaderPosition(
          group, term, writeIndex, log.size(), 0, appliedIndex, sentRound, confirmedRound);
    }
  }

  /** The truth behind a position: whether its leader was deposed, and when its collect began. */
  private record Report(boolean isDeposed, long collectedAt) {}

  private static final class Group {
    final int number;
    final @Nullable Leader[] byNode = new @Nullable Leader[NODES];
    Leader newest = new Leader(0, 0, List.of());
    int commitIndex;

    Group(int number) {
      this.number = number;
    }
  }

  private final class Cluster {
    private final Random random;
    private final List<Group> groups = new ArrayList<>();
    private final List<WritePause> pauses = new ArrayList<>();
    private final boolean[] isUnreachable = new boolean[NODES];
    private final IdentityHashMap<LeaderPosition, Report> reports = new IdentityHashMap<>();
    private final boolean isCalm;
    private final boolean hasTicks;
    private final boolean hasReads;
    private final int writeOdds;
    private final int faultOdds;
    private long nowNanos;

    /** Orders the writes that are applied in one step. */
    private long events;

    Cluster(Random random) {
      this.random = random;
      isCalm = random.nextInt(8) == 0;
      hasTicks = random.nextBoolean();
      hasReads = random.nextBoolean();
      writeOdds = 1 << random.nextInt(7);
      faultOdds = 8 << random.nextInt(4);
      for (int node = 0; node < NODES; node++) {
        pauses.add(new WritePause());
      }
      for (int count = 2 + random.nextInt(2); groups.size() < count; ) {
        groups.add(new Group(groups.size() + 1));
        elect(groups.getLast());
      }
    }

    void run() {
      pass(random.nextInt(24));
      int pauseMillis = isCalm ? WritePause.MAX_MILLIS : 1 << random.nextInt(7);
      CutSearch search = new CutSearch(groups.size(), pauseMillis);
      for (int collects = 0; search.needsCollect(); collects++) {
        assertTrue(collects < MAX_COLLECTS, "a search ends");
        List<LeaderPosition> rows = collect(search.pauseMillis());
        assertEquals(rows, LeaderPosition.decode(LeaderPosition.encode(rows)));
        search.collected(nowNanos, rows);
        if (!isCalm && collects > 12) {
          nowNanos += 500 * STEP_NANOS; // the client stalls
        }
      }
      for (int node = 0; node < NODES; node++) {
        assertFalse(!isUnreachable[node] && pauses.get(node).isActive(nowNanos), "writes resume");
      }
      List<LeaderPosition> cut = search.cut();
      runs.step("the search ends with %s %s", String.valueOf(cut), search.problem());
      if (isCalm) {
        assertNotNull(cut, "a healthy cluster has a cut");
      }
      if (cut != null) {
        runs.mark("a cut is found");
        check(cut);
      } else if (search.problem().startsWith("no leader")) {
        runs.mark("a group has no leader");
      } else {
        assertFalse(search.problem().isEmpty(), "a failure has a reason");
        boolean isUnconfirmed = search.problem().startsWith("no quorum");
        runs.mark(isUnconfirmed ? "no quorum confirms a leader" : "the writes do not drain");
      }
    }

    private void check(List<LeaderPosition> cut) {
      assertEquals(groups.size(), cut.size());
      for (Group group : groups) {
        LeaderPosition position = cut.get(group.number - 1);
        Report report = Objects.requireNonNull(reports.get(position));
        assertEquals(group.number, position.group());
        assertFalse(report.isDeposed, "no deposed leader is in a cut");
        assertTrue(position.version() <= group.commitIndex, "a cut is committed");
        if (position.appliedVersion() < position.version()) {
          runs.mark("a cut has an uncommitted tick");
        }
        for (int index = 1; index <= group.commitIndex; index++) {
          Entry entry = group.newest.log.get(index - 1);
          boolean isIncluded = index <= position.version();
          assertTrue(
              !entry.isWrite || isIncluded == (entry.appliedAt <= report.collectedAt),
              "a cut has the writes of one moment");
        }
      }
    }

    /** Asks the nodes one by one, in any order. */
    private List<LeaderPosition> collect(int pauseMillis) {
      List<LeaderPosition> rows = new ArrayList<>();
      List<Integer> order = new ArrayList<>(List.of(0, 1, 2));
      Collections.shuffle(order, random);
      long collectedAt = events;
      for (int node : order) {
        pass(random.nextInt(random.nextInt(4) == 0 ? 24 : 2));
        if (!isUnreachable[node]) {
          answer(node, pauseMillis, collectedAt, rows);
        }
      }
      return rows;
    }

    private void answer(int node, int pauseMillis, long collectedAt, List<LeaderPosition> rows) {
      boolean hasExpired = false;
      if (pauseMillis > 0) {
        pauses.get(node).begin(nowNanos, CLIENT, pauseMillis);
        hasExpired = !pauses.get(node).isActive(nowNanos);
      } else {
        pauses.get(node).end(CLIENT);
      }
      for (Group group : groups) {
        Leader leader = group.byNode[node];
        if (leader != null) {
          leader.wantsRound |= pauseMillis == 0;
          if (rows.stream().anyMatch(row -> row.group() == group.number)) {
            runs.mark("two nodes claim a group");
          }
          if (group.newest.term > leader.term && hasAppliedWrite(group.newest)) {
            runs.mark("a deposed leader misses a write");
          }
          if (hasExpired && leader.lastWriteIndex > leader.appliedIndex) {
            runs.mark("a write comes between two collects");
          }
          rows.add(leader.position(group.number));
          if (pauseMillis > 0) {
            leader.isFalseCandidate =
                leader.term < group.newest.term && leader.appliedIndex == leader.log.size();
          }
          reports.put(rows.getLast(), new Report(leader.term < group.newest.term, collectedAt));
          runs.step("node %d answers a pause of %d ms with %s", node, pauseMillis, rows.getLast());
        }
      }
    }

    private static boolean hasAppliedWrite(Leader leader) {
      return leader.lastWriteIndex > 0 && leader.lastWriteIndex <= leader.appliedIndex;
    }

    private void pass(int steps) {
      for (int step = 0; step < steps; step++) {
        nowNanos += STEP_NANOS;
        if (!isCalm && random.nextInt(faultOdds) == 0) {
          strike(groups.get(random.nextInt(groups.size())), random.nextInt(NODES));
        }
        for (Group group : groups) {
          for (int node = 0; node < NODES; node++) {
            Leader leader = group.byNode[node];
            if (leader != null) {
              advance(group, leader);
            }
          }
        }
      }
    }

    private void strike(Group group, int node) {
      switch (random.nextInt(8)) {
        case 0 -> {
          runs.step("node %d restarts", node);
          groups.forEach(each -> each.byNode[node] = null);
          pauses.set(node, new WritePause());
        }
        case 1 -> {
          runs.step("node %d gives up group %d", node, group.number);
          group.byNode[node] = null;
        }
        case 2, 3 -> {
          group.newest.answeredRound = ++group.newest.sentRound; // its answers are in flight
          elect(group);
          isUnreachable[group.newest.node] = true;
          runs.step("the client loses node %d", group.newest.node);
        }
        default -> elect(group);
      }
    }

    /** The winner has all committed entries, and may have further ones. */
    private void elect(Group group) {
      List<Entry> log = group.newest.log;
      int kept = random.nextInt(group.commitIndex, log.size() + 1);
      group.newest = new Leader(random.nextInt(NODES), group.newest.term + 1, log.subList(0, kept));
      group.newest.sentRound = random.nextInt(16); // rounds of two nodes are not comparable
      group.byNode[group.newest.node] = group.newest;
      runs.step("node %d leads group %d from entry %d", group.newest.node, group.number, kept + 1);
    }

    private void advance(Group group, Leader leader) {
      boolean isNewest = leader.term == group.newest.term;
      if (random.nextInt(writeOdds) == 0 && !pauses.get(leader.node).isActive(nowNanos)) {
        leader.log.add(new Entry(true));
        leader.lastWriteIndex = leader.log.size();
      }
      switch (random.nextInt(8)) {
        case 0 -> {
          if (hasTicks) {
            leader.log.add(new Entry(false));
          }
        }
        case 1 -> leader.wantsRound |= hasReads;
        case 2, 3, 4 -> {
          if (isNewest) {
            reachQuorum(group, leader);
          }
        }
        default -> {
          if (isNewest || random.nextInt(8) == 0) { // a deposed leader's answers are very late
            takeAnswers(group, leader);
          }
        }
      }
      leader.sentRound += leader.wantsRound ? 1 : 0;
      leader.wantsRound = false;
    }

    /** A quorum answers the leader's round, and may store its log. */
    private void reachQuorum(Group group, Leader leader) {
      leader.answeredRound = leader.sentRound;
      if (random.nextInt(4) > 0) {
        leader.storedIndex = leader.log.size();
        group.commitIndex = leader.storedIndex;
      }
    }

    private void takeAnswers(Group group, Leader leader) {
      if (leader.isFalseCandidate && leader.confirmedRound < leader.answeredRound) {
        runs.mark("a deposed leader's last round is confirmed late");
      }
      leader.confirmedRound = leader.answeredRound;
      int end = random.nextInt(4) == 0 ? leader.appliedIndex : leader.storedIndex;
      for (; leader.appliedIndex < end; leader.appliedIndex++) {
        Entry entry = leader.log.get(leader.appliedIndex);
        if (entry.isWrite && entry.appliedAt == NEVER) {
          entry.appliedAt = ++events;
          runs.step("group %d applies write %d", group.number, leader.appliedIndex + 1);
        }
      }
    }
  }
}
