package io.apexkv.sim.guest;

import java.time.Duration;

/**
 * All that a {@link Guest} can do. It may be used from {@link Guest#start} on, in the calls and
 * callbacks of that guest.
 *
 * @param <M> the type of messages
 */
public interface NodeContext<M> {

  /** This node's id, from 1 to {@link #nodes}. */
  int id();

  /** How many nodes there are. */
  int nodes();

  /**
   * Sends a message. Faults may lose, delay, double and reorder it, but never change it. While
   * there is no connection, the newest 1,024 messages wait for one. A message to the node itself
   * arrives in a later call, and does not use the network.
   *
   * @param to the receiver's id
   * @throws IllegalArgumentException if there is no such node
   */
  void send(int to, M message);

  /** Sends a message to all nodes, also to this one. */
  default void broadcast(M message) {
    for (int to = 1; to <= nodes(); to++) {
      send(to, message);
    }
  }

  /** Runs an action once, when {@link #monotonicNanos} has advanced by at least the delay. */
  void after(Duration delay, Runnable action);

  /** This node's monotonic clock. It begins anywhere, and may be up to 5 % too fast or slow. */
  long monotonicNanos();

  /** This node's Unix time. It may stand still, or jump by days in both directions. */
  long wallMillis();

  /** A number from 0 to {@code bound - 1} that the seed decides; the bound is at least 1. */
  int random(int bound);

  /** This node's file. */
  DurableFile file();
}
