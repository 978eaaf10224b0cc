package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Check;

/**
 * One fault of a plan.
 *
 * @param kind what goes wrong
 * @param atNanos when it begins, in world time
 * @param untilNanos when it ends: a partition heals, a crashed process comes back
 * @param nodes the nodes that it strikes, a bit each (bit 0 is node 1); 0: the leader of {@link
 *     #group} at that moment
 * @param group the group whose leader is meant, if {@code nodes} is 0
 * @param clients a bit each: for a client partition, which clients; for a slow link, which are cut
 *     off with the way back, 0 if that is not cut; for other partitions, who is on the side of
 *     {@code nodes}, all others being on the other side; 0: clients reach both sides
 * @param magnitude how hard, in the unit of the kind: for partitions the id of a node that bridges
 *     the gap, 0 for none; frames in a million for drop, duplicate, delay and reorder; parts in a
 *     million for clock drift; milliseconds of a clock's step, 0 for a clock that stands still; a
 *     factor for a slow disk; for crashes and losses of power the number of a {@link Moment};
 *     microseconds for a late engine, for the time from boot to the crash in recovery, and from an
 *     election to the loss of power or until the new leader is cut off; also the most that a slow
 *     link is late by, where the lowest bit says which way is slow: 1 to the nodes, 0 from them;
 *     sessions that a hoarder asks for at once, and uses none, or 1: it uses each once; for an old
 *     disk the milliseconds from a copy of the running node to its return, or 0 for a copy from
 *     before its last start; for a disk error 1 if only syncs fail, 0 if writes fail too, or {@link
 *     #MISREAD}; for a join and a change of zone the number of the zone, 0 for none; points on the
 *     ring for a weight; replicas for copies; milliseconds for dead-after and for a downtime; for
 *     damage a {@link PlannedDamage}
 * @param cue what it waits for from {@code atNanos} on; if {@code nodes} is 0, it strikes the node
 *     that gives the cue
 */
public record Fault(
    FaultKind kind,
    long atNanos,
    long untilNanos,
    int nodes,
    int group,
    int clients,
    int magnitude,
    FaultTrigger cue) {

  /** The most by which a clock may run fast or slow: 5 %, far more than quartz. */
  public static final int MAX_DRIFT_PER_MILLION = 50_000;

  /** The disk error that flips a bit in a piece of a snapshot that is read for a peer. */
  public static final int MISREAD = 2;

  public Fault {
    Check.that(atNanos >= 0 && untilNanos >= atNanos, "a fault ends after it begins");
  }

  /** A fault that strikes at its time. */
  public Fault(
      FaultKind kind,
      long atNanos,
      long untilNanos,
      int nodes,
      int group,
      int clients,
      int magnitude) {
    this(kind, atNanos, untilNanos, nodes, group, clients, magnitude, FaultTrigger.NONE);
  }

  /** Whether it waits for a cue. */
  public boolean waits() {
    return cue != FaultTrigger.NONE;
  }

  /** The same fault with another cue. */
  public Fault when(FaultTrigger other) {
    return new Fault(kind, atNanos, untilNanos, nodes, group, clients, magnitude, other);
  }

  /** Whether it strikes the leader of {@link #group}. */
  public boolean strikesLeader() {
    return nodes == 0;
  }

  /** The same fault, and whom it strikes is known. */
  public Fault on(int struckNodes) {
    return new Fault(kind, atNanos, untilNanos, struckNodes, group, clients, magnitude, cue);
  }

  /** The same fault at another time. */
  public Fault during(long newAtNanos, long newUntilNanos) {
    return new Fault(kind, newAtNanos, newUntilNanos, nodes, group, clients, magnitude, cue);
  }

  /** The same fault for another group. */
  public Fault ofGroup(int other) {
    return new Fault(kind, atNanos, untilNanos, nodes, other, clients, magnitude, cue);
  }

  /** The same fault with other clients. */
  public Fault withClients(int others) {
    return new Fault(kind, atNanos, untilNanos, nodes, group, others, magnitude, cue);
  }

  /** The same fault with another magnitude. */
  public Fault withMagnitude(int other) {
    return new Fault(kind, atNanos, untilNanos, nodes, group, clients, other, cue);
  }

  /** One line for a person. */
  @Override
  public String toString() {
    StringBuilder line = new StringBuilder();
    line.append(Plan.seconds(atNanos)).append(" .. ").append(Plan.seconds(untilNanos));
    line.append("  ").append(kind.label());
    if (strikesLeader() && waits()) {
      line.append(" anyone");
    } else if (strikesLeader()) {
      line.append(" leader of group ").append(group);
    } else {
      line.append(" nodes ").append(Plan.set(nodes));
    }
    if (clients != 0) {
      line.append(" clients ").append(Plan.set(clients));
    }
    if (kind == FaultKind.DAMAGE) {
      line.append(' ').append(PlannedDamage.of(magnitude));
    } else if (magnitude != 0) {
      line.append(" magnitude ").append(magnitude);
    }
    if (waits()) {
      line.append(" when ").append(cue.label());
    }
    return line.toString();
  }
}
