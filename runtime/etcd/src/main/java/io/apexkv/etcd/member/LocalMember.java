package io.apexkv.etcd.member;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.WithheldServers;
import io.apexkv.client.ApexException;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.StartupRetry;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.node.NodeChanges;
import io.apexkv.server.node.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member that this process runs. It publishes its name and URLs, and reads its node and the
 * member table again when the node signals a change. Thread-safe.
 */
public final class LocalMember implements AutoCloseable {
  /**
   * @param address where this process reaches its node
   * @param scheme of peer URLs, such as "https://"
   * @param ownsCluster whether etcd's API may add and remove servers
   */
  public record Settings(
      int server,
      Path directory,
      NodeMeters meters,
      NodeChanges changes,
      String address,
      String scheme,
      String name,
      List<String> clientUrls,
      boolean ownsCluster) {}

  static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);

  /** Free disk space, and a repair that gets stuck, raise no signal. */
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  final Duration requestTimeout;

  /** Raised after the node was read. */
  final Signal refreshed = new Signal();

  private final Settings settings;
  private final MemberStore store;
  private final long id;
  private final ClusterClient node;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<MemberStore.Version> stored =
      new AtomicReference<>(MemberStore.Version.NONE);

  private record Merged(MapReport map, long revision, MemberTable table) {}

  private volatile @Nullable Merged merged;
  private volatile MapReport report;
  private volatile ClusterDescription description;
  private volatile List<Alarm> alarms = List.of();
  private volatile long freeBytes;
  private volatile boolean awaitsPromotion;

  private LocalMember(ClusterLink link, Settings settings) throws IOException {
    this.settings = settings;
    requestTimeout = link.timeouts().request();
    node = new ClusterClient(List.of(settings.address), NODE_TIMEOUT, (_, _) -> true);
    try (ClusterClient _ = node) {
      description = node.describe();
      report = node.connection().map();
    }
    if (report.map().identity().lineage() == 0) {
      throw new IOException("the node has no cluster map yet");
    }
    store = new MemberStore(link.history(MemberTable.KEYSPACE), report.map().identity().lineage());
    try {
      store.keyspace().status();
    } catch (FailedException missing) { // not always, because a full store refuses the write
      store.keyspace().create();
    }
    link.histories().stream()
        .filter(each -> each.name().equals(MemberTable.KEYSPACE))
        .forEach(each -> settings.changes.follow(each.id()));
    MemberTable table = merge(report, settings.server, read().join());
    // An unchanged member restarts without the leader's map, because its link may be broken.
    if (!table.lists(settings.server, settings.name, settings.scheme, settings.clientUrls)) {
      requireVoteAtFirstStart();
      table = update(this::publish);
    }
    id =
        table
            .ofServer(settings.server)
            .orElseThrow(() -> new IOException("the map lacks this server"))
            .id();
    awaitsPromotion = hasState(table, ClusterMember.State.LEARNER);
  }

  /**
   * Waits until the cluster lists this member.
   *
   * @param onRemoval called repeatedly once the member must stop
   */
  public static LocalMember start(ClusterLink link, Settings settings, Runnable onRemoval)
      throws InterruptedException {
    StartupRetry retry = new StartupRetry(settings.changes.signal());
    while (true) {
      try {
        LocalMember member = new LocalMember(link, settings);
        member.repeat(settings.changes.signal(), member::pollNode);
        member.repeat(member.refreshed, () -> member.reconcile(onRemoval));
        return member;
      } catch (IOException | ApexException | CompletionException unavailable) {
        retry.pauseAfter(String.valueOf(unavailable.getMessage()));
      }
    }
  }

  /** A new voter stays "unstarted", and serves no calls, until writes count on its disk. */
  private void requireVoteAtFirstStart() throws IOException {
    MemberTable table = mergeWithLeadersMap(read().join());
    boolean isNewVoter =
        table
            .ofServer(settings.server)
            .filter(own -> own.name().isEmpty() && own.state() == ClusterMember.State.VOTER)
            .isPresent();
    if (settings.ownsCluster && isNewVoter && !table.votes(settings.server)) {
      throw new IOException("this member is catching up, and has no vote yet");
    }
  }

  private MemberTable publish(MemberTable table) {
    return table
        .ofServer(settings.server)
        .map(
            own ->
                table.with(
                    new ClusterMember(
                        own.id(),
                        own.server(),
                        own.state(),
                        settings.name,
                        settings.scheme + own.address(),
                        settings.clientUrls)))
        .orElse(table);
  }

  public long id() {
    return id;
  }

  public Settings settings() {
    return settings;
  }

  /** The node's current Raft state. */
  public NodeChanges.Raft raft() {
    return settings.changes.raft();
  }

  static ClusterDescription.GroupStatus raftOf(ClusterDescription node) {
    return node.groups().stream()
        .filter(group -> group.group() == RevisionKeys.GROUP)
        .findAny()
        .orElseThrow();
  }

  /** A member's client URLs; unreachable while the node withholds that server's address. */
  public List<String> clientUrlsOf(ClusterMember member) {
    boolean isWithheld =
        WithheldServers.of(description, report.map()).stream()
            .anyMatch(server -> server.node() == member.server());
    return isWithheld ? member.unreachableClientUrls() : member.clientUrls();
  }

  /** This node's alarms at the last poll. */
  public List<Alarm> alarms() {
    return alarms;
  }

  /** The free space of this node's disk at the last poll. */
  public long freeBytes() {
    return freeBytes;
  }

  /** Whether this member was added as a learner, and is not promoted. Cheap for a voter. */
  public boolean awaitsPromotion() {
    if (awaitsPromotion && hasState(table(), ClusterMember.State.VOTER)) {
      awaitsPromotion = false;
    }
    return awaitsPromotion;
  }

  private boolean hasState(MemberTable table, ClusterMember.State state) {
    return table.ofServer(settings.server).filter(own -> own.state() == state).isPresent();
  }

  public boolean isLearner() {
    return table().ofServer(settings.server).filter(this::isLearner).isPresent();
  }

  /** A promoted member stays a learner until it has its vote. */
  public boolean isLearner(ClusterMember member) {
    return member.state() == ClusterMember.State.LEARNER
        || (settings.ownsCluster && !member.name().isEmpty() && !table().votes(member.server()));
  }

  public boolean isLeader() {
    return raft().leader() == settings.server;
  }

  /** The last known table. */
  public MemberTable table() {
    MapReport map = report;
    MemberStore.Version version = Objects.requireNonNull(stored.get());
    Merged last = merged;
    if (last == null || last.revision != version.revision() || !last.map.equals(map)) {
      last = new Merged(map, version.revision(), merge(map, settings.server, version));
      merged = last;
    }
    return last.table;
  }

  /** The current table; during an outage, the last known table. */
  public CompletableFuture<MemberTable> currentTable() {
    return read().orTimeout(1, TimeUnit.SECONDS).handle((_, _) -> table());
  }

  /** Applies a change to the current table, and repeats it after a conflict. */
  MemberTable update(UnaryOperator<MemberTable> change) throws IOException {
    while (true) {
      MemberStore.Version old = read().join();
      MemberTable current = mergeWithLeadersMap(old);
      MemberTable next = change.apply(current);
      // A restart must not need a write, because the store may be full.
      if (next.equals(current) || store.replace(old, next.rows())) {
        read().join();
        return next;
      }
    }
  }

  /** The local map may be so old that it would bring a removed server back. */
  private MemberTable mergeWithLeadersMap(MemberStore.Version version) throws IOException {
    MapReport local = report;
    ServerRow leader = local.map().server(local.mapLeader());
    if (leader == null) {
      throw new IOException("the cluster map has no leader");
    }
    return merge(call(leader.id(), leader.address(), NodeConnection::map), leader.id(), version);
  }

  void changeMap(MapChange change) {
    new MapClient(List.of(settings.address), NODE_TIMEOUT).change(change);
  }

  /** Sends a request to a server, on a new connection. */
  <T> T call(int server, String address, AdminClient.Request<T> request) throws IOException {
    return AdminClient.of(server == settings.server ? settings.address : address, NODE_TIMEOUT)
        .call(request);
  }

  private MemberTable merge(MapReport map, int reporter, MemberStore.Version version) {
    Set<Integer> live = new HashSet<>(map.connected());
    live.add(reporter);
    return MemberTable.merge(map.map(), live, version.rows(), settings.scheme);
  }

  private CompletableFuture<MemberStore.Version> read() {
    return store
        .read()
        .thenApply(
            read ->
                stored.accumulateAndGet(
                    read,
                    BinaryOperator.maxBy(Comparator.comparingLong(MemberStore.Version::revision))));
  }

  /** Runs a task after each signal, and soon after it has returned false or thrown. */
  private void repeat(Signal changes, BooleanSupplier task) {
    Runnable loop =
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            long seen = changes.count();
            boolean isDone = false;
            try {
              isDone = task.getAsBoolean();
            } catch (RuntimeException failed) {
              LOG.warn("the member's poll has failed, and is repeated: {}", failed.toString());
            }

            // A node without a replica or a leader hears of no write to the member table.
            boolean hears = raft().applied() > 0 && raft().leader() != 0;
            changes.await(
                seen, !isDone ? ClusterLink.POLL_INTERVAL : hears ? MAX_AGE : NODE_TIMEOUT);
          }
        };
    threads.add(Thread.ofPlatform().daemon().name("etcd-member").start(loop));
  }

  /** Reads what the node knows; false if it does not answer, or has an alarm that may end. */
  synchronized boolean pollNode() {
    try {
      description = node.describe();
      report = node.connection().map();
      alarms = Alarm.of(description, node.connection().repairs());
      freeBytes = settings.directory.toFile().getUsableSpace();
      refreshed.raise();
      return alarms.isEmpty();
    } catch (IOException busyOrStopped) {
      node.close();
      return false;
    }
  }

  /** The leader completes membership changes, so they survive the member that began them. */
  private boolean reconcile(Runnable onRemoval) {
    try {
      MemberStore.Version current = read().join();
      if (table().mustStop(settings.server)) {
        onRemoval.run();
      } else if (settings.ownsCluster && isLeader() && !table().pendingChanges().isEmpty()) {
        mergeWithLeadersMap(current).pendingChanges().forEach(this::changeMap);
        return false;
      }
      return true;
    } catch (IOException | CompletionException | UserMistake failed) {
      LOG.info("will check the membership again: {}", failed.getMessage());
      return false;
    }
  }

  @Override
  public synchronized void close() {
    threads.forEach(Thread::interrupt);
    node.close();
  }
}
