package io.apexkv.admin.health;

import io.apexkv.admin.NodeProbe;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import java.util.Locale;

/**
 * What is known of one node from outside at one moment.
 *
 * @param address "host:port"
 * @param process its process if it lives on this machine and belongs to the local cluster
 * @param answer what it answered to DESCRIBE
 */
public record NodeView(
    int node, String address, @Nullable LocalProcess process, NodeProbe.Answer answer) {

  /** The process of a node on this machine. */
  public interface LocalProcess {

    /** What a process is doing. */
    enum State {
      RUNNING,
      /** Stopped by a signal; it goes on when told to. */
      PAUSED,
      /** Some process of another user has this id, and the system hides whose it is. */
      HIDDEN,
      GONE
    }

    long pid();

    /** What it is doing now. */
    State state();
  }

  /** A node's condition in one word. */
  public enum Condition {
    /** It answers and takes part. */
    SERVING,
    /** It answers, and reads its log. */
    RECOVERING,
    /** It answers, and ends. */
    STOPPING,
    /** It answers, and does what only a later version knows. */
    OTHER,
    /** A signal has stopped its process. */
    PAUSED,
    /** Its process lives, and does not answer yet or any more. */
    SILENT,
    /** Another node, or a node of another cluster, answers at its address. */
    FOREIGN,
    /** It was declared lost, and groups still count it. */
    LOST,
    /** There is no process, or nobody listens. */
    DOWN;

    /** As a table shows it. */
    public String word() {
      return switch (this) {
        case SILENT -> "no answer";
        case FOREIGN -> "other node";
        default -> name().toLowerCase(Locale.ROOT);
      };
    }
  }

  /** Its condition. */
  public Condition condition() {
    ClusterDescription description = description();
    if (description != null) {
      return switch (description.state()) {
        case SERVING -> Condition.SERVING;
        case RECOVERING -> Condition.RECOVERING;
        case STOPPING -> Condition.STOPPING;
        case OTHER -> Condition.OTHER;
      };
    }
    if (answer instanceof NodeProbe.Answer.Lost) {
      return Condition.LOST;
    }
    if (answer instanceof NodeProbe.Answer.Described
        || answer instanceof NodeProbe.Answer.Foreign) {
      return Condition.FOREIGN;
    }
    if (process != null) {
      return switch (process.state()) {
        case RUNNING, HIDDEN -> Condition.SILENT;
        case PAUSED -> Condition.PAUSED;
        case GONE -> Condition.DOWN;
      };
    }
    return answer instanceof NodeProbe.Answer.Refused ? Condition.DOWN : Condition.SILENT;
  }

  /** What it told, unless another node answered. */
  public @Nullable ClusterDescription description() {
    return answer instanceof NodeProbe.Answer.Described(ClusterDescription description)
            && description.node() == node
        ? description
        : null;
  }

  /**
   * The address that it has among its peers, if it is another than the one where it answered: it
   * may be behind a forwarded port. Else empty.
   */
  public String innerAddress() {
    ClusterDescription told = description();
    if (told != null) {
      for (ClusterDescription.Member member : told.members()) {
        if (member.node() == node && !member.address().equals(address)) {
          return member.address();
        }
      }
    }
    return "";
  }

  boolean isRunning() {
    return process == null ? isServing() : process.state() == LocalProcess.State.RUNNING;
  }

  public boolean isServing() {
    return condition() == Condition.SERVING;
  }
}
