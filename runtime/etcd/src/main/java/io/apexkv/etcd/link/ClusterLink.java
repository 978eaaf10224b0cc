package io.apexkv.etcd.link;

import com.google.common.collect.Comparators;
import io.apexkv.admin.NodeConnector;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.HistoryKeyspace;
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
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.node.NodeChanges;
import io.apexkv.server.node.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd endpoint's connections to its cluster. It accesses the keyspace with the endpoint's own
 * credentials, and follows the user table. Thread-safe.
 */
public final class ClusterLink implements ClusterAccess, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterLink.class);

  public static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** The longest wait for a new user table. After a second, the leader counts as silent. */
  private static final Duration LONG_POLL = POLL_INTERVAL.multipliedBy(3);

  private static final int MAX_REQUESTS = 65_536;
  private static final long MAX_REQUEST_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final List<String> seeds;
  private final String name;
  private final NodeChanges node;
  private final LeaderTimeouts timeouts;
  private final LeaderPoller poll;
  private final ReplicaUserPoller replicaPoll;
  private final UserTableWriter userWriter;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Thread pollThread =
      Thread.ofPlatform().daemon().name("etcd-link").unstarted(this::pollLoop);

  // Separate clients avoid head-of-line blocking: reads behind writes, and events behind long
  // lists. Keep-alives, deletions and compactions must not wait behind puts that a full store
  // rejects.
  private final ApexClient values;
  private final ApexClient writes;
  private final ApexClient reads;
  private final ApexClient watches;
  private final List<ApexClient> clients;

  private volatile int keyspace;
  private volatile boolean isClosed;
  private volatile boolean isFinding;

  /** The leader's applied index when the keyspace was last looked up. */
  private volatile long foundAtIndex;

  /** The id of the open keyspace. It is served once the users have been polled after it. */
  private volatile int foundKeyspace;

  private ClusterLink(
      List<String> seeds,
      String name,
      LeaderTimeouts timeouts,
      boolean ownsCluster,
      NodeChanges node) {
    this.node = node;
    this.timeouts = timeouts;
    this.seeds = List.copyOf(seeds);
    this.name = name;
    poll = new LeaderPoller(seeds, timeouts.election(), this::isServed);
    replicaPoll = new ReplicaUserPoller(seeds);
    userWriter = new UserTableWriter(this, ownsCluster);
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
    return await(seeds, name, false, new NodeChanges());
  }

  /**
   * @param ownsCluster whether the endpoint is a member of {@code as-etcd}
   * @param node of the node in this process, which is the only seed; without one, it stays silent
   */
  public static ClusterLink await(
      List<String> seeds, String name, boolean ownsCluster, NodeChanges node)
      throws InterruptedException {
    ClusterLink link;
    try (LeaderPoller first = new LeaderPoller(seeds, Duration.ZERO, _ -> true)) {
      Duration electionTimeout = retry(node, first::electionTimeout);
      link = new ClusterLink(seeds, name, new LeaderTimeouts(electionTimeout), ownsCluster, node);
    }
    try {
      link.begin();
      return link;
    } catch (UserMistake | InterruptedException failed) {
      link.close();
      throw failed;
    }
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    clientFor(request).submit(request, completion);
  }

  /** Waking a client's thread costs more than sending one request. */
  @Override
  public void submitAll(List<SubmittedRequest> all) {
    all.stream()
        .collect(Collectors.groupingBy(each -> clientFor(each.request())))
        .forEach(ApexClient::submitAll);
  }

  private ApexClient clientFor(ClientRequest request) {
    return request.storesHistory() ? values : request.isWrite() ? writes : reads;
  }

  /** The addresses of the nodes that the endpoint was started with. */
  public List<String> seeds() {
    return seeds;
  }

  @Override
  public String lastResponder() {
    return poll.lastResponder();
  }

  /** Another history keyspace of the cluster, for small requests. */
  public HistoryKeyspace history(String other) {
    return writes.history(other);
  }

  @Override
  public HistorySender watchSender() {
    return watches::submit;
  }

  @Override
  public LeaderStatus leaderStatus() {
    return poll.status();
  }

  @Override
  public LeaderTimeouts timeouts() {
    return timeouts;
  }

  @Override
  public int keyspace() {
    return keyspace;
  }

  @Override
  public CompletableFuture<Void> pollUsersAt(String address) {
    return replicaPoll.ask(address).thenAccept(poll::adopt);
  }

  @Override
  public CompletableFuture<Boolean> changeUsers(UnaryOperator<UserTable> change, Executor worker) {
    return CompletableFuture.completedFuture(change).thenComposeAsync(userWriter::change, worker);
  }

  @Override
  public long oldUsersExpiryNanos() {
    return userWriter.oldTablesExpiryNanos();
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** Raised after each new user table. */
  public Signal newUsers() {
    return poll.newUsers;
  }

  @Override
  public boolean readsLocally() {
    return node.map().allows(FeatureGate.HISTORY_AT_REPLICA);
  }

  @Override
  public void close() {
    isClosed = true;
    if (pollThread.getState() == Thread.State.NEW) {
      poll.close(); // else its thread does that, after the long poll
    }
    replicaPoll.close();
    userWriter.close();
    clients.forEach(ApexClient::close);
  }

  private ApexClient clientOf(List<String> seeds) {
    return NodeConnector.client(seeds)
        .timeout(timeouts.request())
        .pending(MAX_REQUESTS, MAX_REQUEST_BYTES)
        .build();
  }

  /** Defers to the clients, which distinguish a stray node from a restored or refounded cluster. */
  private boolean isServed(ToldIdentity cluster) {
    try {
      return clients.stream()
          .allMatch(client -> cluster.admits(ToldIdentity.of(client.describe())));
    } catch (FailedException undecided) {
      return false;
    }
  }

  private void begin() throws InterruptedException {
    keyspace =
        retry(
            node,
            () -> {
              poll.ask();
              int found = findOrCreate();
              poll.ask(); // an import may have added users meanwhile
              return found;
            });
    // Connects all clients now: open connections outlast key files that change before the nodes'.
    clients.forEach(client -> client.submit(ClientRequest.describe(null), _ -> {}));
    pollThread.start();
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private static <T> T retry(NodeChanges node, Attempt<T> attempt) throws InterruptedException {
    StartupRetry retry = new StartupRetry(node.signal());
    while (true) {
      try {
        return attempt.run();
      } catch (IOException failed) {
        String error = String.valueOf(failed.getMessage());
        requireNoRefusal(error);
        retry.pauseAfter(error);
      }
    }
  }

  private static void requireNoRefusal(String error) {
    if (ErrorCause.NOT_ALLOWED.matches(ErrorCause.unwrap(error))) {
      throw new UserMistake(
          "the cluster refuses the endpoint: " + error + ".",
          "Log in as an admin: --token-file FILE, or --cluster-key FILE.");
    }
  }

  /** Lists the history keyspaces. It blocks. */
  public List<HistoryName> histories() throws IOException {
    return resultOf(then -> HistoryCalls.list(this::submit, then));
  }

  private int findOrCreate() throws IOException {
    List<HistoryName> all = histories();
    for (HistoryName each : all) {
      if (each.name().equals(name)) {
        if (each.isLoading()) {
          throw new IOException("an import fills the keyspace '" + name + "'");
        }
        return each.id();
      }
    }
    requireNoSalvaged(all);
    requireNoProtectedDrop(all);
    HistoryCalls created =
        resultOf(
            then ->
                HistoryCalls.create(
                    this::submit, name, HistoryCalls.USUAL_GRACE_MILLIS, false, then));
    LOG.info("has created the keyspace '{}'", name);
    return created.keyspace();
  }

  /**
   * A salvaged keyspace may be the endpoint's own, which an empty one without authentication must
   * not replace. The endpoint waits instead of failing, because the remedy needs its node.
   */
  private void requireNoSalvaged(List<HistoryName> all) throws IOException {
    String salvaged =
        all.stream()
            .filter(each -> each.name().equals(RevisionKeys.salvagedName(each.id())))
            .map(HistoryName::name)
            .collect(Collectors.joining(" or "));
    if (!salvaged.isEmpty()) {
      throw new IOException(
          ("the keyspace '%1$s' is missing, and refound may have renamed it to %2$s. Serve it with"
                  + " 'apex etcd --keyspace NAME', or in a node or as-etcd with"
                  + " APEX_NODE_ETCD_KEYSPACE=NAME. That keeps etcd's users and authentication,"
                  + " which an export would lose. To start empty: 'apex keyspace create %1$s --kind"
                  + " history'")
              .formatted(name, salvaged));
    }
  }

  /** The users of a dropped keyspace stay in the table. */
  private void requireNoProtectedDrop(List<HistoryName> all) throws IOException {
    List<String> ofExisting = all.stream().map(each -> EtcdNames.authEnabled(each.id())).toList();
    if (leaderStatus().users().roles().stream()
        .map(RoleRow::name)
        .anyMatch(role -> role.matches("etcd\\d+-auth-enabled") && !ofExisting.contains(role))) {
      throw new IOException(
          ("'%1$s' is missing, and a keyspace that was dropped had authentication. Import a"
               + " snapshot. To start empty and without authentication: 'apex keyspace create %1$s"
               + " --kind history'")
              .formatted(name));
    }
  }

  /** 0 if the keyspace is missing, or an import fills it. */
  private static int openId(List<HistoryName> all, String name) {
    return all.stream()
        .filter(each -> each.name().equals(name) && !each.isLoading())
        .mapToInt(HistoryName::id)
        .findAny()
        .orElse(0);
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

  private void pollLoop() {
    OutageLogger errorLog = new OutageLogger();
    while (!isClosed) {
      try {
        long beganNanos = System.nanoTime();
        int found = foundKeyspace;
        poll.ask();
        keyspace = found == 0 ? keyspace : found;
        errorLog.clear();
        listeners.forEach(Runnable::run); // before the next request acknowledges the table
        refreshKeyspaceId();
        // On a slow link, the table must be confirmed again before it expires.
        Duration wait = LONG_POLL.minusNanos(2 * (System.nanoTime() - beganNanos));
        if (poll.awaitNewUsers(Comparators.max(wait, POLL_INTERVAL))) {
          continue;
        }
      } catch (IOException | UserMistake failed) {
        errorLog.note(String.valueOf(failed.getMessage()));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    poll.close();
  }

  /** Does not recreate a dropped keyspace, because an import may be about to create it. */
  private void refreshKeyspaceId() {
    long index = leaderStatus().appliedIndex();
    if (!isFinding && index != foundAtIndex) {
      isFinding = true;
      HistoryCalls.list(
          reads::submit,
          HistoryCallback.of(
              all -> {
                foundKeyspace = openId(all, name);
                foundAtIndex = index;
                isFinding = false;
              },
              _ -> isFinding = false));
    }
  }
}
