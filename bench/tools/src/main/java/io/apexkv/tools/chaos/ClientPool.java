package io.apexkv.tools.chaos;

import io.apexkv.admin.NodeConnector;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.core.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The connections of the clients. For use by several threads.
 *
 * <p>They leave a silent node after a quarter of a second, and look for a leader about every 40 ms.
 * So the run measures failovers, not the clients' patience.
 */
final class ClientPool implements AutoCloseable {

  private static final Duration ATTEMPT = Duration.ofMillis(250);
  private static final Duration OPERATION = Duration.ofSeconds(2);

  /**
   * The patience of a buggy client: less than an election takes, so that failovers show its bug.
   */
  private static final Duration IMPATIENT = Duration.ofMillis(20);

  private final List<String> seeds;
  private final Deque<ApexClient> clients = new ArrayDeque<>();
  private boolean closed;

  ClientPool(List<String> addresses) {
    seeds = addresses;
  }

  /** Writes under sessions: what is sent again is applied once. */
  ApexClient withSessions() {
    return withSessions(OPERATION);
  }

  /** The same with another limit for an operation with all its repetitions. */
  ApexClient withSessions(Duration operation) {
    return add(builder(operation).build());
  }

  /** A client as a user gets it: under sessions, and with the default patience. */
  ApexClient withDefaults() {
    return add(NodeConnector.client(seeds).build());
  }

  /** The default client, with another timeout. */
  ApexClient withTimeout(Duration operation) {
    return add(NodeConnector.client(seeds).timeout(operation).build());
  }

  /** Writes without sessions: sent once, and UNKNOWN if the answer is lost. */
  ApexClient withoutSessions() {
    return add(builder(OPERATION).withoutSessions().build());
  }

  /** A session of its own that gives up too soon: for buggy clients. */
  BuggyInvoker.Session impatientSession() {
    ApexClient client = withSessions(IMPATIENT);
    Invoker invoker = new SafeInvoker(client);
    return new BuggyInvoker.Session() {
      @Override
      public Outcome invoke(Invocation operation) throws InterruptedException {
        return invoker.invoke(operation);
      }

      @Override
      public void end() {
        remove(client);
        client.close();
      }
    };
  }

  private synchronized void remove(ApexClient client) {
    clients.remove(client);
  }

  private synchronized ApexClient add(ApexClient client) {
    if (closed) {
      client.close();
      throw new IllegalStateException("the pool is closed");
    }
    clients.add(client);
    return client;
  }

  @Override
  public void close() {
    Deque<ApexClient> all;
    synchronized (this) {
      closed = true;
      all = new ArrayDeque<>(clients);
      clients.clear();
    }
    all.forEach(ApexClient::close);
  }

  private ApexClientBuilder builder(Duration operation) {
    return NodeConnector.client(seeds)
        .timeout(operation)
        .attemptTimeout(ATTEMPT)
        .backoff(Duration.ofMillis(5), Duration.ofMillis(40));
  }
}
