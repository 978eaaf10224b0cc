package io.apexkv.cli.asetcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.cli.etcd.AutoCompactionFlags;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.etcd.Listener;
import io.apexkv.etcd.NodeEndpoint;
import io.apexkv.etcd.gateway.PortPolicy;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.TypeConversionException;

/** Validates etcd's flags, and translates them into the settings of a node and its endpoint. */
final class EtcdConfig {
  private static final String CLIENT_URL = "http://localhost:2379";
  private static final String CLIENTS = "listen-client-urls";
  private static final String HTTP = "listen-client-http-urls";
  private static final String METRICS = "listen-metrics-urls";

  private final EtcdFlags flags;
  private final PeerUrls peers;

  /** The client and metrics URLs, with their flags. */
  private final Map<EtcdUrl, String> clientUrls = new LinkedHashMap<>();

  private final @Nullable EndpointTls clientTls;

  EtcdConfig(EtcdFlags flags) {
    this.flags = flags;
    peers = new PeerUrls(flags, name());
    for (String flag : List.of(CLIENTS, HTTP, METRICS)) {
      EtcdUrl.listOf(flags, flag, clientUrls.isEmpty() ? CLIENT_URL : "")
          .forEach(url -> clientUrls.putIfAbsent(url, flag));
    }
    List<EtcdUrl> plain =
        clientUrls.keySet().stream()
            .filter(url -> !url.hasTls() && !METRICS.equals(clientUrls.get(url)))
            .toList();
    clientTls =
        new EtcdTls(flags, directory(), "client", List.copyOf(clientUrls.keySet()), plain)
            .ofClients(TlsVersions.of(flags));
  }

  EtcdFlags flags() {
    return flags;
  }

  String name() {
    return flags.get("name", "default");
  }

  Path directory() {
    return Path.of(flags.get("data-dir", name() + ".etcd"));
  }

  EtcdUrl advertisedPeer() {
    return peers.advertised();
  }

  /** Whether an empty directory joins a running cluster. */
  boolean joins() {
    String state = flags.get("initial-cluster-state", "new");
    if (!List.of("new", "existing").contains(state)) {
      throw new UserMistake("--initial-cluster-state is '" + state + "'.", "Give new or existing.");
    }
    return state.equals("existing");
  }

  /** The peer addresses of the initial cluster, in the same order on every member. */
  List<String> initialCluster() {
    return peers.initialCluster();
  }

  /** The advertised peer address; empty if the flag is not set. */
  String givenAddress() {
    try {
      return flags.isSet("initial-advertise-peer-urls") ? advertisedPeer().address() : "";
    } catch (UserMistake invalid) { // only the first start requires this flag
      return "";
    }
  }

  /** The peer addresses that the flags name at this start, sorted by member name. */
  List<String> seeds() {
    try {
      return peers.members().values().stream().map(EtcdUrl::address).toList();
    } catch (UserMistake invalid) { // only the first start requires this flag
      return List.of();
    }
  }

  /** The peer sockets besides that of {@link #nodeArguments}. */
  List<InetSocketAddress> otherPeerListeners() {
    return peers.listening().stream()
        .map(url -> (InetSocketAddress) url.socket())
        .distinct()
        .skip(1)
        .toList();
  }

  /** etcd has no further ports, so gossip and the HTTP port are off. */
  List<String> nodeArguments() {
    return List.of(
        "--bind=" + peers.listening().getFirst().host(),
        "--port=" + peers.listening().getFirst().port(),
        "--election-timeout=" + flags.number("election-timeout", 1000),
        "--log-level=" + flags.get("log-level", "info").replaceFirst("^(panic|fatal)$", "error"),
        "--gossip-interval=0",
        "--http=off");
  }

  ServerTls peerTls() {
    return new EtcdTls(flags, directory(), "peer", peers.listening(), List.of())
        .ofPeers(TlsVersions.of(flags), clientTls);
  }

  NodeEndpoint.Settings endpoint() {
    List<Listener> listeners = new ArrayList<>();
    clientUrls.forEach(
        (url, flag) ->
            listeners.add(
                new Listener(
                    "--" + flag, url.socket(), url.hasTls() ? clientTls : null, policyOf(flag))));
    if (flags.isSet(CLIENTS) && !flags.isSet("advertise-client-urls") && !flags.isFromFile()) {
      throw new UserMistake(
          "--listen-client-urls needs --advertise-client-urls.",
          "Give the URLs at which clients reach this member.");
    }
    return new NodeEndpoint.Settings(
        name(),
        EtcdUrl.listOf(flags, "advertise-client-urls", CLIENT_URL).stream()
            .map(EtcdUrl::toString)
            .toList(),
        listeners,
        progressInterval(),
        new AutoCompactionFlags(
                flags.get("auto-compaction-mode", AutoCompactionFlags.DEFAULT.mode()),
                flags.get("auto-compaction-retention", AutoCompactionFlags.DEFAULT.amount()))
            .retention(),
        maxRequestBytes(),
        maxTxnOps(),
        EtcdAuthFlags.of(flags),
        /* ownsCluster= */ true);
  }

  private int maxRequestBytes() {
    int bytes = flags.limit("max-request-bytes", EtcdServices.MAX_REQUEST_BYTES);
    if (bytes > EtcdServices.MAX_REQUEST_BYTES) {
      flags.ignore("max-request-bytes", "the limit stays at 1.5 MiB");
    }
    return Math.min(bytes, EtcdServices.MAX_REQUEST_BYTES);
  }

  private int maxTxnOps() {
    int operations = flags.number("max-txn-ops", EtcdServices.DEFAULT_MAX_TXN_OPS);
    if (operations >= RevisionRequest.MAX_TALLIED_STEPS) {
      flags.ignore("max-txn-ops", "only above 8,192 steps in a Txn; keep the flag");
    }
    return operations;
  }

  private PortPolicy policyOf(String flag) {
    boolean hasJson = flags.get("enable-grpc-gateway", "true").equals("true");
    return flag.equals(METRICS)
        ? PortPolicy.METRICS
        : new PortPolicy(
            hasJson || flag.equals(CLIENTS),
            hasJson,
            flags.list("host-whitelist", "*"),
            flags.list("cors", ""),
            flags.limit("max-concurrent-streams", Integer.MAX_VALUE));
  }

  private Duration progressInterval() {
    try {
      long millis = Durations.millis(flags.get("watch-progress-notify-interval", "0"), "");
      return millis == 0
          ? Duration.ofMinutes(10)
          : Duration.ofMillis(Math.min(millis, Integer.MAX_VALUE));
    } catch (TypeConversionException invalid) {
      throw new UserMistake(
          "--watch-progress-notify-interval: " + invalid.getMessage() + ".", "The default is 10m.");
    }
  }
}
