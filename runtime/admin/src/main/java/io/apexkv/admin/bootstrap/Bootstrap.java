package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.NodeInfo;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.node.FoundingFile;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Takes the {@linkplain BootstrapStep steps} until a node's empty directory is formatted. */
public final class Bootstrap {

  private static final Logger LOG = NodeLogger.of("io.apexkv.cli.bootstrap.Bootstrap");
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** How long a founder that refuses still answers, so that the others see the reason too. */
  private static final Duration LINGER = Duration.ofSeconds(3);

  private static final Duration MAP_TIMEOUT = Duration.ofSeconds(30);

  private final NodeSettings settings;
  private final NodeDialer dialer;
  private final int groups;
  private final String address;
  private final List<Member> others;
  private final boolean skipsListening;
  private final String zone;
  private final String snapshot;
  private final boolean isPositional;
  private final NodeLauncher.@Nullable Admission admission;

  /**
   * @param settings of a founder
   * @param isPositional see {@link MemberConfig}
   */
  Bootstrap(NodeSettings settings, NodeLauncher.FirstStart first, boolean isPositional) {
    this.isPositional = isPositional;
    this.settings = settings;
    dialer = NodeDialer.of(settings.tls());
    groups = first.groups();
    zone = first.zone();
    snapshot = first.snapshot();
    admission = first.admission();
    skipsListening = first.isStandalone();
    List<Member> all = settings.members();
    others = all.stream().filter(member -> member.node() != settings.node()).toList();
    address = all.stream().filter(one -> !others.contains(one)).toList().getFirst().address();
  }

  /** Whether a directory is missing or empty, or a bootstrap in it was interrupted. */
  public static boolean isNeeded(Path directory) throws IOException {
    return FoundingFile.isUnused(directory) || JoinFiles.isInterrupted(directory);
  }

  /** Logs why a node waits. */
  public static void logWait(int node, String reason) {
    LOG.warn("node {} waits with an empty directory: {}", node, reason);
  }

  /**
   * Waits without a limit. The process may end at any moment; the next one goes on from there.
   *
   * @param onWait gets the reason before each pause. It may throw to give up.
   * @throws StartRefused if directory, port or settings have to be changed first
   */
  void run(Consumer<String> onWait) throws StartRefused, IOException, InterruptedException {
    Node.rehearse(settings, new ClusterId(0, 1), groups);
    List<String> peers = others.stream().map(Member::address).toList();
    boolean isResumed = JoinFiles.isInterrupted(settings.dataDirectory());
    if (admission != null && !(isResumed && hasJoined(peers))) {
      admission.await(peers, address);
    }
    if (isResumed || admission != null) {
      join(peers);
    } else if (others.isEmpty() && settings.node() != 1) {
      throw new StartRefused(
          "--id is "
              + settings.node()
              + ", --peers has no other server, and the directory is empty."
              + " Only node 1 founds a cluster alone.",
          "To join a cluster, or to return after the loss of a directory, list its founders in"
              + " --peers. For a new cluster, give --id 1.");
    } else if (found(onWait) instanceof BootstrapStep.Join(String through)) {
      join(List.of(through));
    }
  }

  /** Whether the cluster has a server at this address. */
  private boolean hasJoined(List<String> peers) {
    return new MapClient(dialer, peers, MAP_TIMEOUT)
        .await("read the map", map -> !map.servers().isEmpty()).servers().stream()
            .anyMatch(row -> row.address().equals(address) && row.isMember());
  }

  /** Answers the last step: the directory is formatted, or empty again for a join. */
  private BootstrapStep found(Consumer<String> onWait)
      throws StartRefused, IOException, InterruptedException {
    try (FoundingFile file = FoundingFile.open(settings.dataDirectory())) {
      Founder self = resume(file);
      try (FounderPort port = new FounderPort(settings, self)) {
        while (true) {
          boolean hasListened = skipsListening || port.hasListened();
          if (port.wasGreeted() && self.agreed() == null && !self.isMissed()) {
            self = self.missed();
            file.save(self.line()); // the servers may be down at the next start
            port.tell(self);
          }
          BootstrapStep step =
              BootstrapStep.next(
                  self,
                  address,
                  isPositional,
                  AdminClient.fanOut(others, peer -> PeerState.of(dialer, peer)));
          switch (step) {
            case BootstrapStep.Agree _ when !hasListened -> port.listen(PAUSE);
            case BootstrapStep.Agree(ClusterId cluster) -> {
              self = self.agreeing(cluster);
              file.save(self.line());
              port.tell(self);
            }
            case BootstrapStep.Wait(String reason) -> {
              onWait.accept(reason);
              Thread.sleep(PAUSE);
            }
            case BootstrapStep.Refuse(String problem, String remedy) -> {
              Thread.sleep(LINGER);
              throw new StartRefused(problem, remedy);
            }
            case BootstrapStep.Format(ClusterId cluster) -> {
              file.finish(Superblock.ofNewCluster(cluster, self.node(), groups));
              LOG.info("formatted the directory for founder {} of {}", self.node(), cluster);
              return step;
            }
            case BootstrapStep.Join _ -> {
              file.discard();
              return step;
            }
          }
        }
      }
    }
  }

  /** What an earlier process has saved, if it had the same id and plan; else a new token. */
  private Founder resume(FoundingFile file) throws IOException {
    Founder fresh = Founder.fresh(settings.node(), settings.members(), groups).restoring(snapshot);
    Founder self =
        Founder.parse(file.saved())
            .filter(saved -> saved.node() == fresh.node() && saved.plan().equals(fresh.plan()))
            .orElse(fresh);
    file.save(self.line());
    return self;
  }

  private void join(List<String> servers) throws StartRefused, IOException {
    if (servers.isEmpty()) {
      JoinFiles.refuseIfInterrupted(settings.dataDirectory());
    }
    if (admission == null) {
      requireNoMemberList(servers);
    }
    MapClient cluster = new MapClient(dialer, servers, MAP_TIMEOUT);
    ClusterMap map = cluster.await("read the map", _ -> true);
    Superblock made =
        Joining.run(
            dialer,
            settings.dataDirectory(),
            servers,
            address,
            labels(map),
            (joined, id) -> raiseCopies(cluster, joined, id));
    LOG.info("joined cluster {} as server {}", made.cluster(), made.node());
  }

  /** A cluster of as-etcd takes only the members that 'etcdctl member add' has announced. */
  private void requireNoMemberList(List<String> servers) throws StartRefused {
    NodeInfo info = AdminClient.awaitInfo(dialer, servers, MAP_TIMEOUT);
    if (!info.get("etcd_keyspace").isEmpty()) {
      throw new StartRefused(
          "the directory is empty, and the cluster at "
              + servers.getFirst()
              + " takes only added members.",
          "Run 'etcdctl member add', and start as-etcd with --initial-cluster-state existing.");
    }
  }

  /** Counts only the earlier servers, so that a resumed join decides like its first attempt. */
  private void raiseCopies(MapClient cluster, ClusterMap map, int self) {
    long earlier = map.servers().stream().filter(row -> row.id() < self).count();
    int copies = map.policy().copies();
    int listed = Math.min(settings.members().size(), ClusterMap.Policy.MAX_COPIES);
    // As if the list had founded the cluster, unless an operator has chosen fewer replicas.
    if (isPositional && copies < listed && copies >= earlier) {
      cluster.setCopies(map, listed);
    }
  }

  /**
   * Those of the last server at this address: the lost one, or that of an interrupted join. A given
   * zone replaces the lost server's.
   */
  private Labels labels(ClusterMap map) {
    return map.servers().stream()
        .filter(row -> row.address().equals(address))
        .max(Comparator.comparingInt(ServerRow::id))
        .map(
            row ->
                new Labels(
                    zone.isEmpty() || row.isMember() ? row.zone() : zone, row.virtualNodes()))
        .orElse(new Labels(zone, Labels.DEFAULT.virtualNodes()));
  }
}
