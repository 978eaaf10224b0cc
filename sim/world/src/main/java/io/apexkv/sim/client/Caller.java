package io.apexkv.sim.client;

import io.apexkv.client.core.ReadFrom;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;
import java.util.function.Consumer;

/**
 * A client that sends requests when a script tells it to: in its session, through the core of the
 * real Java client, or as a plain command to one node. The answers go into the journal.
 */
public final class Caller {

  private static final int OPERATION_BITS = 16;

  private final World world;
  private final Journal journal;
  private final int client;
  private final CoreDriver core;
  private int calls;

  /** A client with a number, from 0. */
  public Caller(World world, Journal journal, SessionsInUse sessions, int client) {
    this.world = world;
    this.journal = journal;
    this.client = client;
    this.core = new CoreDriver(world, sessions, client);
    core.expectOwnCluster(); // a scenario shows only what its script is about
  }

  /** Calls in the client's session: to the leader, again and again until its deadline. */
  public void call(SimRequest request, Consumer<Reply> hears) {
    int operation = invoke(request);
    core.submit(
        request.forCore(ReadFrom.LEADER),
        outcome -> {
          Reply reply = Reply.of(outcome);
          reply.enter(journal, operation, request);
          hears.accept(reply);
        });
  }

  /**
   * Sends a plain command once, to one node.
   *
   * @param forward whether the node may ask the leader in the client's place
   */
  public void callPlain(SimRequest request, int node, boolean forward, Consumer<Reply> hears) {
    int operation = invoke(request);
    new PlainCall(
            world,
            request,
            forward,
            reply -> {
              reply.enter(journal, operation, request);
              hears.accept(reply);
            })
        .begin(client, node);
  }

  /** Each call is a process of its own, since one that ended UNKNOWN never ends. */
  private int invoke(SimRequest request) {
    return journal.invoke(client << OPERATION_BITS | calls++, request);
  }
}
