package io.apexkv.sim.plan;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws how a cluster changes: one of a few stories, and then changes at random. Where servers die
 * for good, each group has at least three copies, so that a majority is lost only in the story that
 * is about it.
 */
final class ChangePlanner {
  private static final long MILLI = 1_000_000L;
  private static final int MOST_NODES = 7;
  private static final int ZONES = 3;

  /** The map of so many servers and of eight groups fits into a value of this length. */
  private static final int LEAST_VALUE_BYTES = 2048;

  /** So quick that the usual faults last long enough for a server to be taken for dead. */
  static final GossipTiming GOSSIP = GossipTiming.every(50 * MILLI);

  private static final List<FaultKind> LOSSES =
      List.of(FaultKind.DESTROY, FaultKind.REPLACE, FaultKind.WIPE);

  private enum Beginning {
    /** One founder becomes three servers. */
    GROWTH,
    /** Three servers join, and all founders leave. */
    EXODUS,
    /** A founder is down while all servers that it knew leave. */
    SLEEP,
    /** Servers drop replicas, and get those groups again. */
    RETURN,
    /** Servers die for good, one after another and each in another way. */
    LOSS,
    /** One server joins. */
    NEWCOMER,
    /** A majority dies for good. The others are refounded, and servers join them. */
    DISASTER
  }

  /** A change that has no time yet. It has a bit for each node, or none if it is about all. */
  private record Wish(FaultKind kind, int nodes, int magnitude) {}

  private final Prng prng;
  private final Cluster usual;
  private final long safetyNanos;
  private final Beginning beginning;
  private final boolean hasLosses;
  private final boolean hasZones;
  private final int founders;

  /** Lets corruption strike before a majority is lost. Little of it is repairable soon after. */
  private final long delayNanos;

  private final List<Wish> wishes = new ArrayList<>();

  /** Servers that neither leave nor are dead, after the wishes so far. */
  private final List<Integer> members = new ArrayList<>();

  private int nodes;
  private int copies;

  ChangePlanner(Prng prng, Cluster usual, long safetyNanos, SwarmConfig recipe) {
    this.prng = prng;
    this.usual = usual;
    this.safetyNanos = safetyNanos;
    boolean mayLose = Exclusions.allowPermanentFailures(recipe);
    int stories = Beginning.values().length - 1;
    int story = below(stories + 2); // losses are three times as likely
    Beginning drawn = story < stories ? Beginning.values()[story] : Beginning.LOSS;
    if (recipe.has(SwarmOption.LOST_MAJORITY)) {
      beginning = Beginning.DISASTER;
    } else {
      beginning = !mayLose && drawn == Beginning.LOSS ? Beginning.EXODUS : drawn;
    }
    boolean awaitsDamage = beginning == Beginning.DISASTER && recipe.has(SwarmOption.DAMAGE);
    delayNanos = awaitsDamage ? Math.max(0, safetyNanos - 1000 * MILLI) / 2 : 0;
    hasLosses = beginning == Beginning.LOSS || (mayLose && prng.chance(1, 4));
    hasZones = prng.chance(1, 3);
    founders =
        switch (beginning) {
          case GROWTH -> 1;
          case EXODUS, SLEEP, RETURN -> 3;
          case LOSS, DISASTER -> prng.chance(1, 4) ? 5 : 3;
          case NEWCOMER -> 1 + below(5);
        };
    while (nodes < founders) {
      members.add(++nodes);
    }
    copies = Math.max(3, founders);
  }

  /** The changes in their order, and the crash that a story needs. */
  List<Fault> plan() {
    if (prng.chance(2, 3)) {
      wish(FaultKind.DEAD_AFTER, 0, 300 + below(2000));
    }
    begin();
    if (hasZones) {
      wish(FaultKind.ZONE, member(), 1 + below(ZONES));
    }
    for (int left = below(5); left > 0; left--) {
      changeAtRandom();
    }
    List<Fault> faults = new ArrayList<>();
    // The changes follow each other at once, or are spread over most of the phase.
    long gapNanos = ((safetyNanos - delayNanos - 1000 * MILLI) / wishes.size()) >> below(3);
    long atNanos = delayNanos + 300 * MILLI;
    if (beginning == Beginning.SLEEP) {
      faults.add(new Fault(FaultKind.CRASH, atNanos, safetyNanos, 1 << 2, 0, 0, 0));
    }
    for (Wish wish : wishes) {
      long at = atNanos + prng.below(gapNanos);
      int struck = wish.nodes == 0 ? (1 << nodes) - 1 : wish.nodes;
      long until = wish.kind == FaultKind.REFOUND ? at + prng.below(1000 * MILLI) : at;
      faults.add(new Fault(wish.kind, at, until, struck, 0, 0, wish.magnitude));
      atNanos += gapNanos;
    }
    return faults;
  }

  /** The cluster with the servers that {@link #plan} has used. Most of these clusters gossip. */
  Cluster cluster() {
    int valueBytes = Math.max(LEAST_VALUE_BYTES, usual.limits().maxValueBytes());
    return usual
        .withServers(nodes, nodes - founders)
        .with(prng.chance(1, 8) ? GossipTiming.OFF : GOSSIP)
        .with(usual.limits().but().maxValueBytes(valueBytes).build());
  }

  private void begin() {
    if (beginning != Beginning.DISASTER || prng.chance(1, 2)) {
      join();
    }
    switch (beginning) {
      case GROWTH -> join();
      case EXODUS, SLEEP -> {
        leave(1);
        join();
        leave(2);
        join();
        if (beginning == Beginning.EXODUS) {
          leave(3);
        }
      }
      case RETURN -> {
        if (hasLosses || prng.chance(1, 2)) {
          wish(FaultKind.WEIGHT, nodes, 600);
          leave(nodes);
        } else {
          setCopies(1);
          setCopies(3);
        }
      }
      case LOSS -> {
        int first = below(LOSSES.size());
        for (int i = 0; i < LOSSES.size(); i++) {
          lose(LOSSES.get((first + i) % LOSSES.size()));
        }
      }
      case DISASTER -> loseMajority();
      case NEWCOMER -> {}
    }
  }

  private void changeAtRandom() {
    switch (below(6)) {
      case 0 -> join();
      case 1 -> leave(member());
      case 2 -> lose(LOSSES.get(below(LOSSES.size())));
      case 3 -> setCopies(hasLosses ? 3 + below(3) : 1 + below(5));
      case 4 -> wish(FaultKind.WEIGHT, member(), 50 + below(400));
      default -> {
        if (hasZones) {
          wish(FaultKind.ZONE, member(), 1 + below(ZONES));
        } else {
          leave(member());
        }
      }
    }
  }

  private void join() {
    if (nodes < MOST_NODES) {
      members.add(++nodes);
      wish(FaultKind.JOIN, nodes, hasZones ? 1 + below(ZONES) : 0);
    }
  }

  /** The cluster refuses it if too few servers would stay, so there are fewer copies first. */
  private void leave(int node) {
    int staying = members.size() - 1;
    if (staying >= (hasLosses ? 3 : 1)) {
      if (copies > staying) {
        setCopies(staying);
      }
      members.remove(Integer.valueOf(node));
      wish(FaultKind.LEAVE, node, 0);
    }
  }

  private void lose(FaultKind kind) {
    if (!hasLosses || members.size() < 3 || nodes == MOST_NODES) {
      return;
    }
    int node = members.remove(/* index */ below(members.size()));
    wish(kind, node, 0);
    if (kind == FaultKind.WIPE) {
      members.add(++nodes);
    } else if (members.size() < copies) {
      join();
    }
  }

  private void loseMajority() {
    int lost = 0;
    for (int left = (members.size() + 1) / 2 + below(members.size() / 2); left > 0; left--) {
      lost |= 1 << (members.remove(/* index */ below(members.size())) - 1);
    }
    wishes.add(new Wish(FaultKind.REFOUND, lost, 0));
    while (members.size() < 3 && nodes < MOST_NODES) {
      join();
    }
  }

  private void setCopies(int newCopies) {
    copies = newCopies;
    wish(FaultKind.COPIES, 0, copies);
  }

  /**
   * @param node 0 if it is about the whole cluster
   */
  private void wish(FaultKind kind, int node, int magnitude) {
    wishes.add(new Wish(kind, node == 0 ? 0 : 1 << (node - 1), magnitude));
  }

  private int member() {
    return members.get(below(members.size()));
  }

  private int below(int bound) {
    return (int) prng.below(bound);
  }
}
