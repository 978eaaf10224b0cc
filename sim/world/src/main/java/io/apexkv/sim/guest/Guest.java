package io.apexkv.sim.guest;

import java.util.function.Consumer;

/**
 * Your state machine on one node. Each start of the node makes a new one, so only its {@link
 * DurableFile} survives a crash.
 *
 * <p>One thread makes all calls. A guest must take time and random numbers only from its {@link
 * NodeContext}. An exception or an {@link AssertionError} fails the run. If it has a {@code
 * toString}, the page of a run shows that as its state.
 *
 * @param <M> the type of all messages, requests and answers; they must be immutable
 */
public interface Guest<M> {

  /** The first call. The file has what earlier processes of this node have left. */
  void start();

  /**
   * A message has arrived.
   *
   * @param from the sender's id
   */
  void message(int from, M message);

  /**
   * A client asks something. A guest needs this method only if there are clients.
   *
   * @param reply takes the answer, now or in a later call; the client hears only the first answer
   */
  default void request(M request, Consumer<M> reply) {
    throw new UnsupportedOperationException(
        "a client sent " + request + ", so the guest must override request(...)");
  }
}
