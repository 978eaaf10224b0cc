package io.apexkv.sim.feature.plain;

import io.apexkv.client.core.ReadFrom;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.Reply;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;

/**
 * A client with sessions and retries: the core of the real Java client, on the simulated network.
 * The checks see the results that the core returns to its caller.
 */
final class SessionClient extends SimClient {

  private final Journal journal;
  private final int client;
  private final boolean readsAtReplicas;
  private final RequestGenerator requests;
  private final CoreDriver core;

  /**
   * @param client the client's index, from 0
   */
  SessionClient(World world, Journal journal, SessionsInUse sessions, int client) {
    super(world);
    this.journal = journal;
    this.client = client;
    this.readsAtReplicas = world.plan().readsAtReplicas();
    this.requests = new RequestGenerator(world.plan(), world.luck(), client);
    this.core = new CoreDriver(world, sessions, client);
  }

  @Override
  public void start() {
    for (int slot = 0; slot < world.plan().workload().window(); slot++) {
      think(slot);
    }
  }

  @Override
  public int sessions() {
    return 1;
  }

  private void think(int slot) {
    later(
        requests.thinkNanos(world.nowNanos()) + budgetPauseNanos(),
        () -> invoke(slot, requests.next(world.nowNanos())));
  }

  private void invoke(int slot, SimRequest request) {
    int operation = journal.invoke(client << 8 | slot, request);
    submit(
        core,
        request.forCore(readFrom(operation)),
        outcome -> {
          Reply reply = Reply.of(outcome);
          reply.enter(journal, operation, request);
          requests.saw(request, reply);
          think(slot);
        });
  }

  private ReadFrom readFrom(int operation) {
    boolean atReplica = readsAtReplicas && operation % 2 == 0;
    return atReplica ? ReadFrom.ANY_REPLICA : ReadFrom.LEADER;
  }
}
