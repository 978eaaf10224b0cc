package io.apexkv.sim.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.Violation;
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
        encode(request),
        outcome -> {
          Reply reply = reply(outcome);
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

  static ClientRequest encode(SimRequest request) {
    byte[] key = Values.key(request.key());
    return switch (request.kind()) {
      case GET -> ClientRequest.get(key);
      case PUT -> ClientRequest.put(key, Values.value(request.value()));
      case DEL -> ClientRequest.delete(key);
      case CAS ->
          ClientRequest.compareAndSet(key, expected(request), Values.value(request.value()));
    };
  }

  private static byte @Nullable [] expected(SimRequest request) {
    return request.expected() == SimRequest.ABSENT ? null : Values.value(request.expected());
  }

  static Reply reply(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Value found -> new Reply(Reply.Word.VALUE, Values.number(found.bytes()), "");
      case Outcome.NotFound none -> Reply.of(Reply.Word.ABSENT);
      case Outcome.Done done -> Reply.of(Reply.Word.OK);
      case Outcome.CasFailed failed -> Reply.of(Reply.Word.NOT_SWAPPED);
      case Outcome.Failed failed -> Reply.of(Reply.Word.FAILED, failed.message());
      case Outcome.Unknown unknown -> Reply.of(Reply.Word.UNKNOWN, unknown.message());
      case TransactionResult result -> throw unasked(result);
      case Page page -> throw unasked(page);
      case Stamped stamped -> throw unasked(stamped);
      case Outcome.Pong pong -> throw unasked(pong);
      case Outcome.Index index -> throw unasked(index);
      case Outcome.Item item -> throw unasked(item);
      case Outcome.Measured measured -> throw unasked(measured);
      case Outcome.Described described -> throw unasked(described);
    };
  }

  private static Violation unasked(Outcome outcome) {
    return new Violation("client-protocol", "nobody asked for " + outcome);
  }
}
