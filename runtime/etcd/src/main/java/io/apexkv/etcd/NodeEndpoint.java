package io.apexkv.etcd;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.admin.WideningCheck;
import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.etcd.port.ClientPort;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.etcd.service.Retention;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.tls.TlsMode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an endpoint beside the node of this process. Its ports answer probes from the start, and
 * calls once the cluster has a leader. If the endpoint can't start, or its member is removed, it
 * stops the node.
 */
public final class NodeEndpoint {
  /**
   * @param ownsCluster whether etcd's API may add and remove servers
   */
  public record Settings(
      String name,
      List<String> clientUrls,
      List<Listener> listeners,
      Duration progressInterval,
      Retention retention,
      int maxRequestBytes,
      int maxTxnOps,
      AuthSettings auth,
      boolean ownsCluster) {}

  /** Repairs or fills the cluster, while the node runs and the endpoint serves no calls yet. */
  @FunctionalInterface
  public interface Recovery {
    /**
     * @param node where this process reaches its node
     * @throws UserMistake to stop the node
     */
    void run(String node, String keyspace) throws InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(NodeEndpoint.class);

  /** Half of a separate endpoint's limit, because the node needs the heap too. */
  private static final long CALL_MEMORY_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private static final Duration STOP_TIMEOUT = ClientPort.DRAIN_TIMEOUT.plusSeconds(2);

  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Settings settings;
  private @Nullable EtcdEndpoint listening;
  private volatile BooleanSupplier isLive = () -> true;
  private Recovery recovery = (_, _) -> {};
  private Runnable beforeServing = () -> {};
  private boolean refusesAnonymous;
  private boolean trustsMembers;
  private volatile boolean isServing;
  private volatile @Nullable UserMistake failure;

  public NodeEndpoint(Settings settings) {
    this.settings = settings;
  }

  /**
   * Opens the ports, unless they are open.
   *
   * @throws UserMistake if a port can't be bound
   */
  public void listen() {
    if (listening == null) {
      var services =
          new EtcdServices.Settings(
              List.of(),
              settings.progressInterval,
              CALL_MEMORY_BYTES,
              settings.retention,
              /* allowsStaleReads= */ true,
              settings.maxTxnOps,
              settings.auth,
              settings.maxRequestBytes);
      listening = new EtcdEndpoint(services, settings.listeners, () -> isLive.getAsBoolean());
    }
  }

  /** Sets what runs before the keyspace is looked up. Call it before {@link #start}. */
  public void beforeConnecting(Recovery action) {
    recovery = action;
  }

  /** Sets what runs just before the first call is served. Call it before {@link #start}. */
  public void beforeServing(Runnable action) {
    beforeServing = action;
  }

  /**
   * Sets whether the node refuses anonymous clients until it has the users that the recovery
   * writes. Call it before {@link #start}, which must precede the node's run.
   */
  public void refuseAnonymous(boolean refuses) {
    refusesAnonymous = refuses;
  }

  /**
   * Sets whether the recovery has all permissions; see {@link AuthState#trustsMembers}. Call it
   * before {@link #start}.
   */
  public void trustMembers(boolean trusts) {
    trustsMembers = trusts;
  }

  public boolean isServing() {
    return isServing;
  }

  /** Starts in the background. */
  public void start(NodeLauncher launcher, Node node, String keyspace) {
    isLive = node.meters()::isLive;
    node.logins().setEtcdKeyspace(settings.ownsCluster ? keyspace : "");
    node.logins().setAwaitsUsers(refusesAnonymous);
    node.logins().setTrustsMembers(trustsMembers);
    node.logins()
        .setAdmitsOnlyMembers(
            settings.ownsCluster
                && !launcher.settings().tls().authenticatesPeers()
                && settings.listeners.stream().anyMatch(Listener::demandsCertificates));
    Thread.ofPlatform()
        .daemon()
        .name("etcd-endpoint")
        .start(
            () -> {
              try {
                listen();
                recovery.run(launcher.settings().localAddress(), keyspace);
                node.logins().setTrustsMembers(false);
                while (launcher.isMoving()) {
                  Thread.sleep(ClusterLink.POLL_INTERVAL);
                }
                serve(launcher.settings(), node, keyspace);
              } catch (UserMistake mistake) {
                failure = mistake;
              } catch (InterruptedException | RuntimeException bug) {
                LOG.error("the etcd endpoint has failed", bug);
                failure =
                    new UserMistake(
                        ExitCodes.BUG,
                        "the etcd endpoint has failed.",
                        "This is a bug in ApexKV; please report it with the log.");
              } finally {
                stopped.countDown();
                node.stop();
              }
            });
  }

  private void serve(NodeSettings node, Node running, String keyspace) throws InterruptedException {
    AuthState logins = running.logins();
    var own =
        new LocalMember.Settings(
            node.node(),
            node.dataDirectory(),
            running.meters(),
            running.changes(),
            node.localAddress(),
            node.tls().peers() == TlsMode.REQUIRE ? "https://" : "http://",
            settings.name,
            settings.clientUrls,
            settings.ownsCluster);
    try (ClusterLink link =
            ClusterLink.await(
                List.of(own.address()), keyspace, settings.ownsCluster, own.changes());
        LocalMember member = LocalMember.start(link, own, this::removed);
        EtcdEndpoint endpoint = Objects.requireNonNull(listening)) {
      if (!settings.ownsCluster) {
        WideningCheck.ofEndpoint(link.leaderStatus().users(), link.keyspace());
      }
      awaitUsers(link, logins);
      beforeServing.run();
      endpoint.serve(link, member);
      isServing = true;
      LOG.info("serves the keyspace '{}' to etcd's clients at {}", keyspace, endpoint.url());

      if (settings.ownsCluster && !node.tls().authenticatesPeers()) {
        new PeerPortMonitor(link, logins).start();
      }
      stopping.await();
    }
  }

  /** A late member may never see the port closed, if authentication was disabled meanwhile. */
  private static void awaitUsers(ClusterLink link, AuthState logins) throws InterruptedException {
    while (logins.awaitsUsers() && ClosedPort.of(link.leaderStatus().users()) != null) {
      Thread.sleep(ClusterLink.POLL_INTERVAL);
    }
    logins.setAwaitsUsers(false);
  }

  private void removed() {
    failure =
        new UserMistake(
            ExitCodes.REMOVED,
            "the member was removed from the cluster.",
            "To add it again, delete its data directory, and run 'etcdctl member add'.");
    stopping.countDown();
  }

  /** Drains the calls in flight, and closes the ports. Thread-safe. */
  public void stop() {
    stopping.countDown();
    if (isServing) {
      var _ =
          Uninterruptibles.awaitUninterruptibly(
              stopped, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** Why the endpoint has stopped the node, if it has. */
  public Optional<UserMistake> failure() {
    return Optional.ofNullable(failure);
  }
}
