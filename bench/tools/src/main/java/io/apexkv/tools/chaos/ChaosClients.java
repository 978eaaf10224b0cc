package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.client.ApexClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGeneratorFactory;

/**
 * The clients of a run. They share keys and connections, four a connection; every fourth connection
 * writes without sessions, so that lost answers stay UNKNOWN and the history has open ends.
 */
final class ChaosClients {

  private static final int CLIENTS_A_CONNECTION = 4;
  private static final long BUGGY_PAUSE_MILLIS = 200;

  private final ChaosPlan plan;
  private final List<ByteString> keys;
  private final ClientPool pool;
  private final UnaryOperator<Invoker> manner;
  private final IntFunction<ApexClient> connections;
  private final MixedScript.Seen seen;

  ChaosClients(ChaosPlan plan, List<ByteString> keys, ClientPool pool) {
    this(plan, keys, pool, UnaryOperator.identity());
  }

  /**
   * @param manner given a connection, answers how one client asks on it
   */
  ChaosClients(
      ChaosPlan plan, List<ByteString> keys, ClientPool pool, UnaryOperator<Invoker> manner) {
    this(
        plan,
        keys,
        pool,
        manner,
        number -> number % 4 == 3 ? pool.withoutSessions() : pool.withSessions());
  }

  /**
   * @param connections makes the connection with a number, in place of the usual mix
   */
  ChaosClients(
      ChaosPlan plan,
      List<ByteString> keys,
      ClientPool pool,
      UnaryOperator<Invoker> manner,
      IntFunction<ApexClient> connections) {
    this.connections = connections;
    this.plan = plan;
    this.keys = keys;
    this.pool = pool;
    this.manner = manner;
    seen = new MixedScript.Seen(keys.size());
  }

  /**
   * The clients, ready to begin.
   *
   * @param over when they are to end
   */
  List<ChaosClient> all(ChaosRun run, BooleanSupplier over) {
    List<ChaosClient> clients = new ArrayList<>();
    Invoker connection = connection(0);
    for (int client = 0; client < plan.clients(); client++) {
      if (client > 0 && client % CLIENTS_A_CONNECTION == 0) {
        connection = connection(client / CLIENTS_A_CONNECTION);
      }
      boolean isBuggy = plan.bug() != null && client % 2 == 1;
      clients.add(
          new ChaosClient(
              isBuggy ? buggy(over) : manner.apply(connection),
              script(client),
              pace(client, run.beganNanos()),
              run.recorder,
              run.meter,
              over));
    }
    return clients;
  }

  private Invoker connection(int number) {
    return new SafeInvoker(connections.apply(number));
  }

  private Invoker buggy(BooleanSupplier over) {
    return new BuggyInvoker(pool::impatientSession, ChaosClients::buggyPause, over);
  }

  /** Long enough for others to write in between. */
  private static void buggyPause() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(
        ThreadLocalRandom.current().nextLong(BUGGY_PAUSE_MILLIS, 3 * BUGGY_PAUSE_MILLIS));
  }

  private MixedScript script(int client) {
    return new MixedScript(
        keys,
        seen,
        "c" + client,
        RandomGeneratorFactory.of("L64X128MixRandom").create(31 * plan.seed() + client));
  }

  /** Bugs of clients show where much is under way, so nobody waits then. */
  private OperationPace pace(int client, long beganNanos) {
    long intervalNanos =
        plan.bug() == null
            ? TimeUnit.SECONDS.toNanos(1) * plan.clients() / plan.operationsASecond()
            : 0;
    return new OperationPace(
        intervalNanos, true, beganNanos + offsetNanos(client, plan.clients(), intervalNanos));
  }

  /**
   * How much later than the first client one begins. The clients of a connection ask at the same
   * moments, so that their writes share a block of the log: a log grows by a block for each write
   * that comes alone, and the dead have to read all of it before they serve again.
   */
  static long offsetNanos(int client, int clients, long intervalNanos) {
    int connections = (clients + CLIENTS_A_CONNECTION - 1) / CLIENTS_A_CONNECTION;
    return intervalNanos * (client / CLIENTS_A_CONNECTION) / connections;
  }
}
