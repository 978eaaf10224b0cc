package io.apexkv.sim.feature.plain;

import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.Reply;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.client.SimRequest.Kind;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The client that comes when all others have stopped. It repeats each request until it is served,
 * at most five times. The core is healed by then, so every request must succeed. The first one that
 * doesn't ends this client's work.
 */
final class LastClient extends SimClient {

  private static final int MOST_ATTEMPTS = 5;

  /** The first pause; each next one is twice as long. A node tries a full disk once a second. */
  private static final long PAUSE_NANOS = 100_000_000;

  /** Keys that are read or deleted at once. */
  private static final int AT_ONCE = 8;

  private final Journal journal;
  private final PrivateKeys privateKeys;
  private final CoreDriver core;
  private final int client;
  private final ArrayDeque<SimRequest> waiting = new ArrayDeque<>();
  private long writes;
  private int unserved;
  private int pausing;

  /** A client with a number of its own, from 0. */
  LastClient(
      World world, Journal journal, SessionsInUse sessions, PrivateKeys privateKeys, int client) {
    super(world);
    this.journal = journal;
    this.privateKeys = privateKeys;
    this.client = client;
    this.core = new CoreDriver(world, sessions, client);
  }

  @Override
  public void start() {}

  @Override
  public int pending() {
    return super.pending() + pausing;
  }

  @Override
  public void readAll() {
    int keys = world.plan().workload().keys();
    make(IntStream.range(0, keys).mapToObj(SimRequest::get).toList(), AT_ONCE + keys / 128);
  }

  /** Of the requests made last: how many were not served, or not tried any more. */
  @Override
  public int unserved() {
    return unserved;
  }

  @Override
  public void deleteAll() {
    make(IntStream.range(0, privateKeys.end()).mapToObj(SimRequest::del).toList(), AT_ONCE);
  }

  /** Begins to write a value of the greatest length. */
  void writeLongest() {
    int bytes = world.plan().cluster().limits().maxValueBytes();
    make(List.of(new SimRequest(Kind.PUT, 0, SimRequest.ABSENT, SimRequest.ABSENT, bytes)), 1);
  }

  /** Makes requests, so many at once; those made before must have ended. */
  private void make(List<SimRequest> requests, int atOnce) {
    unserved = 0;
    waiting.addAll(requests);
    for (int slot = 0; slot < atOnce; slot++) {
      next(slot);
    }
  }

  private void next(int slot) {
    SimRequest request = waiting.poll();
    if (request != null) {
      attempt(slot, request, 1);
    }
  }

  private void attempt(int slot, SimRequest wanted, int attempt) {
    SimRequest request = wanted.kind() == Kind.PUT ? withNewValue(wanted) : wanted;
    int operation = journal.invoke(client << 8 | slot, request);
    submit(
        core,
        request.forCore(ReadFrom.LEADER),
        outcome -> answered(slot, request, attempt, operation, outcome));
  }

  /** No value is ever written twice. */
  private SimRequest withNewValue(SimRequest put) {
    long value = Values.number(client + 1, ++writes, put.valueBytes());
    return new SimRequest(Kind.PUT, put.key(), value, SimRequest.ABSENT, put.valueBytes());
  }

  private void answered(int slot, SimRequest request, int attempt, int operation, Outcome outcome) {
    Reply reply = Reply.of(outcome);
    reply.enter(journal, operation, request);
    if (!reply.served()) {
      if (attempt < MOST_ATTEMPTS) {
        pausing++;
        world.after(
            PAUSE_NANOS << (attempt - 1),
            () -> {
              pausing--;
              attempt(slot, request, attempt + 1);
            });
        return;
      }
      unserved += 1 + waiting.size();
      waiting.clear();
    }
    next(slot);
  }
}
