package io.apexkv.sim.guest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A guest that does at its start what a test wants, and remembers the messages that it got. */
final class Toy implements Guest<Object> {

  final NodeContext<Object> node;
  final List<Object> heard = new ArrayList<>();
  boolean leads;

  private final Consumer<Toy> atStart;

  Toy(NodeContext<Object> node, Consumer<Toy> atStart) {
    this.node = node;
    this.atStart = atStart;
  }

  /** Runs an action again and again. */
  void every(long millis, Runnable action) {
    node.after(
        Duration.ofMillis(millis),
        () -> {
          action.run();
          every(millis, action);
        });
  }

  @Override
  public void start() {
    atStart.accept(this);
  }

  @Override
  public void message(int from, Object message) {
    heard.add(message);
  }

  /** Answers twice, unless it is told to be silent. */
  @Override
  public void request(Object request, Consumer<Object> reply) {
    if (!request.equals("be silent")) {
      reply.accept(request + " at " + node.id());
      reply.accept("again");
    }
  }

  @Override
  public String toString() {
    return "heard " + heard.size();
  }
}
