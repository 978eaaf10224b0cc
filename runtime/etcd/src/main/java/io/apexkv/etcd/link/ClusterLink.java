package io.apexkv.etcd.link;

import io.apexkv.admin.NodeAccess;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches a keyspace with the endpoint's own rights, and follows the users. For any thread. */
public final class ClusterLink implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterLink.class);

  /** That of etcd. */
  private static final Duration REQUEST_TIME = Duration.ofSeconds(7);

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int MOST_REQUESTS = 65_536;
  private static final long MOST_REQUEST_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final List<String> seeds;
  private final String name;
  private final LeaderPoll poll;
  private final Thread follower =
      Thread.ofPlatform().daemon().name("etcd-link").unstarted(this::follow);

  // On one connection, reads would wait for earlier writes, and events behind long lists.
  // Renewals, deletions and compactions must not wait for values that a full store refuses.
  private final ApexClient values;
  private final ApexClient writes;
  private final ApexClient reads;
  private final ApexClient watches;
  private final List<ApexClient> clients;

  private volatile @Nullable LeaderNews news;
  private volatile int keyspace;
  private volatile boolean isFinding;

  private ClusterLink(List<String> seeds, String name) {
    this.seeds = List.copyOf(seeds);
    this.name = name;
    poll = new LeaderPoll(seeds, this::isServed);
    values = clientOf(seeds);
    writes = clientOf(seeds);
    reads = clientOf(seeds);
    watches = clientOf(seeds);
    clients = List.of(values, writes, reads, watches);
  }

  /**
   * Waits until the cluster serves a keyspace, and creates that if it is missing.
   *
   * @throws UserMistake if the cluster refuses, so that waiting would not help
   */
  public static ClusterLink await(List<String> seeds, String name) throws InterruptedException {
    ClusterLink link = new ClusterLink(seeds, name);
    try {
      link.begin();
      return link;
    } catch (UserMistake | InterruptedException failed) {
      link.close();
      throw failed;
    }
  }

  /** Sends a request that is not for a watch. */
  public void submit(ClientRequest request, Completion completion) {
    clientFor(request).submit(request, completion);
  }

  /** The same for several. To wake a client's thread for each would cost more than to send it. */
  public void submitAll(List<SubmittedRequest> all) {
    for (ApexClient client : clients) {
      List<SubmittedRequest> own =
          all.stream().filter(each -> clientFor(each.request()).equals(client)).toList();
      if (!own.isEmpty()) {
        client.submitAll(own);
      }
    }
  }

  private ApexClient clientFor(ClientRequest request) {
    return request.storesHistory() ? values : request.isWrite() ? writes : reads;
  }

  /** The addresses of the nodes that the endpoint was started with. */
  public List<String> seeds() {
    return seeds;
  }

  /** Sends the requests of watches. */
  public HistorySender ofWatches() {
    return watches::submit;
  }

  /** The last ones. While all is well, they are renewed several times a second. */
  public LeaderNews news() {
    return Objects.requireNonNull(news);
  }

  /** Its id. That changes if somebody drops the keyspace and makes it anew. */
  public int keyspace() {
    return keyspace;
  }

  @Override
  public void close() throws InterruptedException {
    follower.interrupt();
    follower.join();
    poll.close();
    clients.forEach(ApexClient::close);
  }

  private static ApexClient clientOf(List<String> seeds) {
    return NodeAccess.client(seeds)
        .timeout(REQUEST_TIME)
        .pending(MOST_REQUESTS, MOST_REQUEST_BYTES)
        .build();
  }

  /**
   * Clients tell a stray node from a cluster that a restore or a refounding has put in its place.
   */
  private boolean isServed(ToldIdentity cluster) {
    try {
      return clients.stream()
          .allMatch(client -> cluster.admits(ToldIdentity.of(client.describe())));
    } catch (FailedException undecided) {
      return false;
    }
  }

  private void begin() throws InterruptedException {
    TroubleLog troubles = new TroubleLog();
    while (keyspace == 0) {
      try {
        news = poll.ask();
        keyspace = findOrCreate();
      } catch (IOException failed) {
        String trouble = String.valueOf(failed.getMessage());
        requireNoRefusal(trouble);
        troubles.note(trouble);
        Thread.sleep(PAUSE);
      }
    }
    // Connects all clients now: open connections outlast key files that change before the nodes'.
    clients.forEach(client -> client.submit(ClientRequest.describe(null), _ -> {}));
    follower.start();
  }

  private static void requireNoRefusal(String trouble) {
    if (ErrorCause.NOT_ALLOWED.matches(ErrorCause.unwrap(trouble))) {
      throw new UserMistake(
          "the cluster refuses the endpoint: " + trouble + ".",
          "Log in as an admin: --token-file FILE, or --cluster-key FILE.");
    }
  }

  private int findOrCreate() throws IOException {
    List<HistoryName> all = resultOf(then -> HistoryCalls.list(this::submit, then));
    for (HistoryName each : all) {
      if (each.name().equals(name)) {
        if (each.isLoading()) {
          throw new IOException("an import fills the keyspace '" + name + "'");
        }
        return each.id();
      }
    }
    HistoryCalls made =
        resultOf(
            then ->
                HistoryCalls.create(
                    this::submit, name, HistoryCalls.USUAL_GRACE_MILLIS, false, then));
    LOG.info("has created the keyspace '{}'", name);
    return made.keyspace();
  }

  private static <T> T resultOf(Consumer<HistoryCallback<T>> call) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<HistoryFailure> failed = new CompletableFuture<>();
    call.accept(HistoryCallback.of(result::complete, failed::complete));
    if (!(CompletableFuture.anyOf(result, failed).join() instanceof HistoryFailure failure)) {
      return result.join();
    }
    if (failure.reason() == HistoryFailure.Reason.TOO_MANY_KEYSPACES
        || ErrorCause.QUORUM_KEYSPACE_EXISTS.matches(failure.message())) {
      throw new UserMistake(
          "can't create the keyspace: " + failure.message() + ".",
          "Or name another with --keyspace.");
    }
    throw new IOException(failure.message());
  }

  private void follow() {
    TroubleLog troubles = new TroubleLog();
    while (!Thread.currentThread().isInterrupted()) {
      try {
        news = poll.ask();
        troubles.clear();
        findAgain();
      } catch (IOException | UserMistake failed) {
        troubles.note(String.valueOf(failed.getMessage()));
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** It does not create a dropped keyspace again: an import may be about to. */
  private void findAgain() {
    if (!isFinding) {
      isFinding = true;
      HistoryCalls.find(
          reads::submit,
          name,
          HistoryCallback.of(
              found -> {
                keyspace = found.keyspace();
                isFinding = false;
              },
              _ -> isFinding = false));
    }
  }
}
