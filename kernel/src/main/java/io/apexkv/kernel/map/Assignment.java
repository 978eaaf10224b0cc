package io.apexkv.kernel.map;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;

/**
 * Where the replicas of one group shall be, and where they are.
 *
 * <p>A replica that leaves the target may return to it only while it is reported as a voter. Later
 * its server may have dropped it. ({@link LostMajority} takes reported learners back too.)
 *
 * @param target at most one row on each server, none with an old vote; the first one shall lead
 * @param reported the newest committed configuration that a leader of the group has reported
 * @param reason for the last change of the target's replicas
 */
public record Assignment(long group, List<Row> target, Configuration reported, Reason reason) {

  /** Why a target was changed. */
  public enum Reason {
    /** It is as the cluster began. */
    FOUNDED,
    /** The group had more or fewer replicas than it should. */
    COPIES,
    /** A server leaves. */
    LEAVING,
    /** A server was declared lost. */
    LOST,
    /** A server was dead for too long. */
    DEAD,
    /** Replicas shared a zone without need. */
    ZONES,
    /** A server had more than its share, or another one less. */
    SHARE
  }

  public Assignment {
    target = List.copyOf(target);
  }

  /** Whether the group has reported what the target asks for, so that nothing moves. */
  public boolean isSettled() {
    if (target.size() != reported.rows().size()) {
      return false;
    }
    for (Row wanted : target) {
      if (!wanted.equals(reported.onServer(wanted.server()))) {
        return false;
      }
    }
    return true;
  }

  /** Whether a replica is in the target or in the reported configuration. */
  public boolean hasReplica(long replica) {
    return Configuration.ofReplica(target, replica) != null
        || Configuration.ofReplica(reported.rows(), replica) != null;
  }

  /** Whether a server is in the target or in the reported configuration. */
  public boolean hasServer(int server) {
    return Configuration.onServer(target, server) != null || reported.onServer(server) != null;
  }

  public Assignment withTarget(List<Row> newTarget, Reason newReason) {
    return new Assignment(group, newTarget, reported, newReason);
  }

  public Assignment withReported(Configuration newReported) {
    return new Assignment(group, target, newReported, reason);
  }
}
