package io.apexkv.embedded;

import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.bootstrap.Bootstrap;
import io.apexkv.admin.bootstrap.MemberConfig;
import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.admin.bootstrap.SettingNames;
import io.apexkv.admin.bootstrap.StartupMapChange;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.client.AddressTranslator;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.ExposureCheck;
import io.apexkv.server.node.MetadataFiles;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RemovalMarker;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.tls.PeerTlsIdentity;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * One start of an embedded node: bootstraps its directory, opens it, and waits until it is ready.
 */
final class NodeStartup implements NodeLauncher.EntryPoint {
  private static final Logger LOG = NodeLogger.of(ApexNode.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration MAP_POLL_INTERVAL = Duration.ofMillis(100);

  /** Outlasts a few elections. */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);

  private static final int SEGMENT_BYTES = 4 << 20;
  private static final long KEPT_LOG_BYTES = 8 << 20;
  private static final int HEARTBEATS_PER_TIMEOUT = 5;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SINGLE_ELECTION_TIMEOUT = Duration.ofMillis(150);

  private static final SettingNames NAMES =
      new SettingNames(
          Map.of(
              "--port",
              "address",
              "--bind",
              "bind",
              "--peers",
              "members",
              "--groups",
              "partitions",
              "--memory",
              "memoryBytes"));

  private final ApexNodeBuilder options;
  private Deadline deadline;
  private String address = "";
  private String loggedReason = "";
  private String earlierReason = "";

  NodeStartup(ApexNodeBuilder options) {
    this.options = options;
    deadline = Deadline.after(options.startTimeout);
  }

  ApexNode start() {
    NodeLogger.embed();
    try {
      address = options.address == null ? loopbackAddress() : options.address;
      return launch();
    } catch (StartRefused | UserMistake refused) {
      throw new ApexNodeException(NAMES.rewrite(String.valueOf(refused.getMessage())), refused);
    } catch (IOException failed) {
      throw new ApexNodeException("can't start in '" + options.directory + "': " + failed, failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ApexNodeException("the node's start was interrupted", interrupted);
    }
  }

  private ApexNode launch() throws StartRefused, IOException, InterruptedException {
    if (Bootstrap.isNeeded(options.directory)) {
      var first =
          new NodeLauncher.FirstStart(options.partitions, "", options.members.isEmpty(), null, "");
      NodeLauncher.bootstrap(this, first, reason -> waitForMembers(NAMES.rewrite(reason)));
    }
    NodeLauncher launcher = NodeLauncher.prepare(options.directory, this);
    NodeSettings settings = launcher.settings();
    ApexNode node = open(launcher);
    try {
      while (launcher.isMoving() && !node.terminated().isDone()) {
        keepWaiting("the cluster does not know its new address. Start a majority of the members.");
        Thread.sleep(POLL_INTERVAL);
      }
      awaitLeader(node, settings.localAddress());
      awaitReady(node);
      if (Boolean.TRUE.equals(options.crossPartitionTransactions)) {
        enableTransactions(settings);
      }
      return node;
    } catch (RuntimeException | Error | InterruptedException failed) {
      node.close();
      throw failed;
    }
  }

  /** The port of the last start if it is still free, and otherwise any. */
  private String loopbackAddress() throws StartRefused, IOException {
    String last =
        ChecksummedTextFile.read(options.directory.resolve(MetadataFiles.ADDRESS))
            .orElse("")
            .strip();
    try {
      return freeAddress(last.isEmpty() ? 0 : Address.parse(last).port());
    } catch (StartRefused taken) {
      return freeAddress(0);
    }
  }

  private static String freeAddress(int port) throws StartRefused, IOException {
    try (ServerSocketChannel probe = Node.listen(LOOPBACK, port)) {
      return LOOPBACK + ":" + probe.socket().getLocalPort();
    }
  }

  @Override
  public MemberConfig members(@Nullable Member joined) {
    return MemberConfig.ofAddresses(address, seeds());
  }

  private List<String> seeds() {
    return options.members.isEmpty() ? List.of(address) : options.members;
  }

  @Override
  public NodeSettings settings(int node, List<Member> members) throws StartRefused {
    Address own = Address.parse(address);
    Limits limits =
        Limits.forMemory(options.memoryBytes)
            .but()
            .walSegmentBytes(SEGMENT_BYTES)
            .keptLogBytes(KEPT_LOG_BYTES)
            .build();
    long timeoutNanos =
        Objects.requireNonNullElse(
                options.electionTimeout,
                options.members.isEmpty() ? SINGLE_ELECTION_TIMEOUT : ELECTION_TIMEOUT)
            .toNanos();
    Timing timing =
        new Timing(timeoutNanos, timeoutNanos / HEARTBEATS_PER_TIMEOUT)
            .with(options.members.isEmpty() ? GossipTiming.OFF : GossipTiming.DEFAULT)
            .withScrubs(TimeUnit.DAYS.toNanos(1))
            .with(ReadLeaseMode.HONOURED);
    String bind = Objects.requireNonNullElse(options.bind, own.host());
    NodeSettings settings =
        withTls(
            NodeSettings.of(node, bind, own.port(), members, options.directory)
                .withLimits(limits, timing, options.memoryBytes)
                .withPlainText(options.allowsPlainText)
                .foundingWithTransactions(!Boolean.FALSE.equals(options.crossPartitionTransactions))
                .withCompatibility(options.compatibility));
    ExposureCheck.requireConsent(
        settings,
        "Set tls with a cluster key, or accept the risk with allowPlainText. In Spring, these are"
            + " apexkv.embedded.cluster-key and apexkv.embedded.allow-plain-text.");
    return settings;
  }

  private NodeSettings withTls(NodeSettings settings) {
    if (options.clusterKey == null) {
      return settings;
    }
    ClusterKeys keys = ClusterKeyFile.read(options.clusterKey);
    PeerTlsIdentity identity = ClusterKeyFile.identity(keys);
    var certificate =
        options.certificates == null ? identity.asNodeCertificate() : options.certificates.read();
    return settings
        .withKeys(keys)
        .withTls(new ServerTls(TlsMode.REQUIRE, identity, TlsMode.REQUIRE, certificate));
  }

  private ApexNode open(NodeLauncher launcher) throws StartRefused {
    NodeSettings settings = launcher.settings();
    NodeRunner server = new NodeRunner(launcher);
    // The listed members stay reachable, for failover after this node has halted.
    List<String> others = seeds().stream().filter(seed -> !seed.equals(address)).toList();
    String seeds = String.join(",", seeds());
    AddressTranslator translator = at -> others.contains(at) ? Optional.of(at) : server.route(at);
    Supplier<ApexClientBuilder> clients =
        () ->
            NodeDialer.of(settings.tls())
                .client(seeds)
                .timeout(CLIENT_TIMEOUT)
                .addressTranslator(translator);
    ApexClientBuilder client = clients.get();
    options.clientSettings.accept(client);
    ApexClient built = client.build();
    try {
      server.start();
    } catch (StartRefused | RuntimeException | Error failed) {
      built.close();
      throw failed;
    }
    List<Thread> background = new ArrayList<>();

    if (options.certificates != null) {
      options.certificates.watch(settings.tls()).ifPresent(background::add);
    }
    return new ApexNode(settings, server, address, built, clients, background);
  }

  private void waitForMembers(String reason) {
    if (!reason.equals(loggedReason)) {
      earlierReason = loggedReason;
      loggedReason = reason;
      LOG.warn("the node waits with an empty directory: {}", reason);
    }
    // Members time out together, so the last reason may only be that a peer has given up.
    failIfLate(earlierReason.isEmpty() ? reason : reason + " Before that: " + earlierReason);
  }

  /** Also waits for the incarnation, which the first leader of a new cluster writes. */
  private void awaitLeader(ApexNode node, String localAddress) throws InterruptedException {
    CompletableFuture<Void> terminated = node.terminated();
    while (true) {
      try {
        if (CompletableFuture.anyOf(terminated, node.client().describeAsync(localAddress)).get()
                instanceof ClusterDescription state
            && isServing(state)) {
          return;
        }
        keepWaiting(
            RemovalMarker.isIn(options.directory)
                ? "it has left the cluster. Delete its directory to join again."
                : "it knows no leader. Start a majority of the members.");
      } catch (ExecutionException failed) {
        if (failed.getCause() instanceof ApexNodeException halted) {
          throw halted;
        }
        keepWaiting(String.valueOf(failed.getCause()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** The timeout starts again whenever the node makes progress in catching up. */
  private void awaitReady(ApexNode node) throws InterruptedException {
    CatchUpProgress progress = new CatchUpProgress();
    for (var reason = node.notReadyReason(); reason.isPresent(); reason = node.notReadyReason()) {
      if (node.terminated().isCompletedExceptionally()) {
        throw (ApexNodeException) node.terminated().exceptionNow();
      }
      ClusterDescription own = node.readiness.own().orElse(null);
      if (own != null) {

        long applied =
            own.groups().stream().mapToLong(ClusterDescription.GroupStatus::applied).sum();
        if (progress.poll(applied, own.snapshotBytes(), () -> committedAtLeader(node, own))) {
          deadline = Deadline.after(options.startTimeout);
        }
      }
      keepWaiting(reason.get());
      Thread.sleep(MAP_POLL_INTERVAL);
    }
  }

  /** The sum of the commit indexes on the first partition's leader; 0 if it does not answer. */
  private static long committedAtLeader(ApexNode node, ClusterDescription own) {
    String leader = own.addressOf(own.groups().getFirst().leader());
    try {
      return leader == null
          ? 0
          : node.client().describe(leader).groups().stream()
              .mapToLong(ClusterDescription.GroupStatus::commit)
              .sum();
    } catch (ApexException unavailable) {
      return 0;
    }
  }

  private void enableTransactions(NodeSettings settings) throws InterruptedException {
    StartupMapChange change = StartupMapChange.ofTransactions(settings);
    while (true) {
      try {
        if (change.isAppliedLocally()) {
          return;
        }
        change.apply();
        keepWaiting("its cluster map lags behind the leader's");
      } catch (IOException notYet) {
        keepWaiting("can't enable cross-partition transactions: " + notYet.getMessage());
      }
      Thread.sleep(MAP_POLL_INTERVAL);
    }
  }

  private static boolean isServing(ClusterDescription state) {
    boolean hasIncarnation =
        state.incarnation() != 0 && state.incarnation() != ClusterDescription.NOT_KNOWN_YET;
    return state.state() == ClusterDescription.State.SERVING
        && state.groups().stream().allMatch(group -> group.leader() != 0)
        && hasIncarnation;
  }

  /** Logs each new reason. A change of numbers, as during catch-up, is no new reason. */
  private void keepWaiting(String reason) {
    failIfLate(reason);
    String withoutNumbers = reason.replaceAll("\\d+", "");
    if (!withoutNumbers.equals(loggedReason)) {
      loggedReason = withoutNumbers;
      LOG.info("the node is not ready yet: {}", reason);
    }
  }

  private void failIfLate(String reason) {
    if (deadline.hasPassed()) {
      throw new ApexNodeException(
          "the node did not start within " + options.startTimeout.toMillis() + " ms: " + reason);
    }
  }
}
