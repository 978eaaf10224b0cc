package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.AddressTranslator;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.net.ClientRoutes;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The start of every node: it bootstraps or joins, resolves the members, refuses a copy of a
 * running server, and announces the address while the node runs.
 */
public final class NodeLauncher {

  /** Translates the configuration of {@code apex node}, {@code as-etcd} or an embedded node. */
  public interface EntryPoint {
    /**
     * @param joined this server's id and address at its join; null for a founder
     */
    MemberConfig members(@Nullable Member joined);

    NodeSettings settings(int node, List<Member> members) throws StartRefused;
  }

  /**
   * The settings for an empty directory.
   *
   * @param groups of the cluster, if it is new
   * @param zone in which the node joins a running cluster; empty keeps its predecessor's zone
   * @param isStandalone whether no server of an older cluster can know this node's address
   * @param admission null if the node may also found a cluster
   * @param snapshot the digest of the snapshot that all founders restore, or empty. With it, the
   *     node never joins a running cluster
   */
  public record FirstStart(
      int groups,
      String zone,
      boolean isStandalone,
      @Nullable Admission admission,
      String snapshot) {}

  /** The precondition of a node that may only join. */
  public interface Admission {
    /** Returns once the cluster of these peers expects a new server at the address. */
    void await(List<String> peers, String address) throws IOException;
  }

  private final NodeSettings settings;

  private final AddressAnnouncer announcer;

  private NodeLauncher(NodeSettings settings, AddressAnnouncer announcer) {
    this.settings = settings;

    this.announcer = announcer;
  }

  /**
   * Formats an empty directory, for a founder or for a server that joins.
   *
   * @param onWait gets the reason before each pause. It may throw to give up.
   */
  public static void bootstrap(EntryPoint entry, FirstStart first, Consumer<String> onWait)
      throws StartRefused, IOException, InterruptedException {
    MemberConfig config = entry.members(null);
    new Bootstrap(entry.settings(config.node(), config.peers()), first, config.isPositional())
        .run(onWait);
  }

  /** Resolves the settings with which to open a formatted directory. It changes no file. */
  public static NodeLauncher prepare(Path directory, EntryPoint entry) throws StartRefused {
    List<Member> joinedWith = JoinFiles.servers(directory);
    MemberConfig config = entry.members(joinedWith.isEmpty() ? null : joinedWith.getLast());
    Superblock stored = SuperblockPaths.peek(directory).orElse(null);
    boolean hasMap = stored != null && stored.lineage() != 0;
    MemberConfig.Resolved resolved =
        stored == null
            ? config.resolve(joinedWith, List.of(), 0, false)
            : config.resolve(joinedWith, stored.voters(), (int) stored.node(), hasMap);
    NodeSettings settings = entry.settings(resolved.node(), resolved.members());
    AddressAnnouncer announcer = new AddressAnnouncer(settings, config, resolved, hasMap);
    if (stored != null && stored.bootCounter() > 0 && stored.node() == settings.node()) {
      SecondClusterCheck.beforeStart(settings, stored);
      CopyCheck check = new CopyCheck(settings, stored);
      check.run(announcer.ownAddresses(), announcer.isMoving() ? announcer.peers() : List.of());
      if (stored.voters().size() == 1) {
        check.requireNoLaterBoot(announcer.peers());
      }
    }
    if (stored != null && config.isPositional() && stored.voters().size() == 1) {
      requireNoOtherCluster(settings, stored, announcer.peers());
    }
    if (stored != null && stored.level() < ClusterLevel.OLDEST) {
      OldPeerCheck.run(settings, announcer.peers());
    }
    return new NodeLauncher(settings, announcer);
  }

  /**
   * A node that has only run alone is its own quorum, so it would serve beside the listed cluster.
   */
  private static void requireNoOtherCluster(
      NodeSettings settings, Superblock stored, List<String> listed) throws StartRefused {
    for (String address : listed) {
      if (new AdminClient(NodeDialer.of(settings.tls()), address, PeerState.PATIENCE)
          .tryCall(NodeConnection::describe)
          .filter(other -> !ClusterAffiliation.idOf(other).equals(stored.cluster().toString()))
          .isPresent()) {
        throw new StartRefused(
            "members has "
                + address
                + ", which runs another cluster than '"
                + settings.dataDirectory()
                + "'.",
            MemberConfig.NO_MERGE_REMEDY);
      }
    }
  }

  public NodeSettings settings() {
    return settings;
  }

  /** Whether the cluster map still has this node's former address. */
  public boolean isMoving() {
    return announcer.isMoving();
  }

  /** Pins a client in this process to the opened node and its peers. */
  public AddressTranslator routes(Node node) {
    ClientRoutes routes = node.routes();
    return address -> routes.translate(address, settings.localAddress());
  }

  /** Runs the opened node on this thread until it is stopped or halts. */
  public Ending run(Node node) {
    List<Thread> background = announcer.start(node);
    try {
      Ending ending = node.run();
      String original = announcer.original();
      return original == null
          ? ending
          : new Ending.Halted(
              HaltReason.WRONG_IDENTITY,
              String.valueOf(CopyCheck.refusal(settings, original).getMessage()));
    } finally {
      background.forEach(Thread::interrupt);
    }
  }
}
