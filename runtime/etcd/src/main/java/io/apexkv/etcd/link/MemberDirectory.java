package io.apexkv.etcd.link;

import com.google.common.hash.Hashing;
import io.apexkv.admin.AdminClient;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.meter.EndpointCertificates;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;

/**
 * The endpoints of one keyspace, which etcd's clients see as members. Each endpoint reports its URL
 * to all nodes, and merges their lists. Thread-safe.
 */
public final class MemberDirectory implements AutoCloseable {

  /**
   * @param isAlive whether it has sent its latest periodic report
   */
  public record Endpoint(long id, String url, boolean isAlive) {}

  private static final Duration REPORT_INTERVAL = EndpointCertificates.REPORT_INTERVAL;
  private static final Duration MAX_SILENCE = REPORT_INTERVAL.plusSeconds(5);
  private static final Duration CACHE_TIME = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);

  /** A call gets the previous list if a node is slower than this. */
  private static final long MAX_DELAY_MILLIS = 300;

  private final ClusterAccess link;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("etcd-members").factory());

  /** Who may list this endpoint. Clients can't switch schemes, or to another machine's loopback. */
  private volatile String audience = "";

  /** Until a node accepts a report, reports back off: the endpoint may lack the permission. */
  private volatile boolean wasAccepted;

  private long pauseNanos = CACHE_TIME.toNanos();
  private volatile @Nullable Endpoint own;
  private volatile List<Endpoint> others = List.of();
  private CompletableFuture<List<Endpoint>> report = CompletableFuture.completedFuture(List.of());
  private long nextReportNanos = System.nanoTime();

  public MemberDirectory(ClusterAccess link) {
    this.link = link;
  }

  /** Starts reporting. Until then, the endpoint stands for the whole cluster. */
  public void join(String scheme, InetSocketAddress bound, String hostName) {
    InetAddress host =
        bound.getAddress().isAnyLocalAddress() ? outboundAddress() : bound.getAddress();
    audience = scheme + (host.isLoopbackAddress() ? hostName : "");
    own =
        endpoint(
            scheme + NetUtil.toSocketAddressString(new InetSocketAddress(host, bound.getPort())),
            Duration.ZERO);
    var _ =
        thread.scheduleAtFixedRate(
            () -> {
              var _ = others();
            },
            0,
            REPORT_INTERVAL.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /** This machine's address on the route to the nodes. Connecting a UDP socket sends nothing. */
  private InetAddress outboundAddress() {
    for (String node : link.leaderStatus().nodes()) {
      try (DatagramSocket probe = new DatagramSocket()) {
        probe.connect(new InetSocketAddress(node.substring(0, node.lastIndexOf(':')), 1));
        if (!probe.getLocalAddress().isLoopbackAddress()) {
          return probe.getLocalAddress();
        }
      } catch (IOException noRoute) {
        // Another node may have one.
      }
    }
    return InetAddress.getLoopbackAddress();
  }

  /** Null unless it has joined. */
  public @Nullable Endpoint own() {
    return own;
  }

  public long ownId() {
    Endpoint self = own;
    return self == null ? link.leaderStatus().cluster() : self.id;
  }

  /** The other endpoints, by URL. The result never fails. */
  public synchronized CompletableFuture<List<Endpoint>> others() {
    Endpoint self = own;
    if (self != null
        && report.isDone()
        && System.nanoTime() - nextReportNanos >= 0
        && !thread.isShutdown()) {
      pauseNanos =
          wasAccepted ? CACHE_TIME.toNanos() : Math.min(2 * pauseNanos, MAX_PAUSE.toNanos());
      nextReportNanos = System.nanoTime() + pauseNanos;
      report = CompletableFuture.supplyAsync(() -> update(self.url, true), thread);
    }
    return report
        .exceptionally(_ -> others)
        .completeOnTimeout(others, MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Removes an endpoint from the reachable nodes, and yields the remaining other endpoints. */
  public synchronized CompletableFuture<List<Endpoint>> remove(Endpoint other) {
    if (!thread.isShutdown()) {
      report = CompletableFuture.supplyAsync(() -> update(other.url, false), thread);
    }
    return report.exceptionally(_ -> others);
  }

  private List<Endpoint> update(String url, boolean isMember) {
    String ownUrl = Objects.requireNonNull(own).url;
    LeaderStatus status = link.leaderStatus();
    String scope = status.cluster() + "/" + link.keyspace() + "/" + audience;
    Map<String, Duration> silence = new TreeMap<>();
    for (var ofNode :
        AdminClient.fanOut(
            status.nodes(),
            node -> AdminClient.of(node, NODE_TIMEOUT).updateMember(scope, url, isMember))) {
      ofNode.forEach(
          (each, time) ->
              silence.merge(each, time, BinaryOperator.minBy(Comparator.<Duration>naturalOrder())));
    }
    if (silence.remove(ownUrl) != null) { // else no node has answered, and the last list stays
      wasAccepted = true;
      others =
          silence.entrySet().stream()
              .map(each -> endpoint(each.getKey(), each.getValue()))
              .toList();
    }
    return others;
  }

  private static Endpoint endpoint(String url, Duration silence) {
    long hash = Hashing.sha256().hashString(url, StandardCharsets.UTF_8).asLong();
    return new Endpoint((hash >>> 1) | 1, url, silence.compareTo(MAX_SILENCE) < 0);
  }

  @Override
  public synchronized void close() {
    thread.shutdown();
  }
}
