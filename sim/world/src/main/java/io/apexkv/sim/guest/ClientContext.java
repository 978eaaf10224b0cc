package io.apexkv.sim.guest;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * All that a client can do. Clients never crash, and their clock is exact. Near the end of a run
 * they are stopped: no timer fires any more, and {@link #ask} does nothing.
 *
 * @param <M> the type of requests and answers
 */
public interface ClientContext<M> {

  /** This client's id, from 1. */
  int id();

  /** How many nodes there are. */
  int nodes();

  /**
   * Sends a request to {@link Guest#request} of a node. It arrives once or not at all. Exactly one
   * of the two callbacks runs.
   *
   * @param answered takes the answer, if it comes in time
   * @param timedOut runs otherwise; the request may have arrived, or may still arrive
   * @throws IllegalArgumentException if there is no such node
   */
  void ask(int node, M request, Duration timeout, Consumer<M> answered, Runnable timedOut);

  /** Runs an action once, after a delay. */
  void after(Duration delay, Runnable action);

  /** A number from 0 to {@code bound - 1} that the seed decides; the bound is at least 1. */
  int random(int bound);

  /** Where this client writes down its operations for the linearizability checker. */
  ClientHistory history();
}
