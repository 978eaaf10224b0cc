package io.apexkv.cli.asetcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.admin.tls.PemFiles;
import io.apexkv.cli.etcd.AutoCompactionFlags;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.etcd.Listener;
import io.apexkv.etcd.NodeEndpoint;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/** Validates etcd's flags, and translates them into the settings of a node and its endpoint. */
record EtcdConfig(EtcdFlags flags) {
  private static final String CLIENT_URL = "http://localhost:2379";
  private static final String PEER_URL = "http://localhost:2380";
  private static final String METRICS = "listen-metrics-urls";

  String name() {
    return flags.get("name", "default");
  }

  Path directory() {
    return Path.of(flags.get("data-dir", name() + ".etcd"));
  }

  EtcdUrl advertisedPeer() {
    return peerUrl("initial-advertise-peer-urls");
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
    Map<String, EtcdUrl> byName = new TreeMap<>();
    for (String entry :
        flags.get("initial-cluster", name() + "=" + advertisedPeer()).split(",", -1)) {
      int equals = entry.indexOf('=');
      EtcdUrl url = EtcdUrl.parse("initial-cluster", entry.substring(equals + 1));
      if (equals < 0
          || url.hasTls() != listeningPeer().hasTls()
          || byName.containsValue(url)
          || byName.put(entry.substring(0, equals).strip(), url) != null) {
        throw new UserMistake(
            "--initial-cluster has '" + entry + "'.",
            "Give each member one NAME=URL of its own, with the scheme of --listen-peer-urls.");
      }
    }
    if (!advertisedPeer().equals(byName.get(name()))) {
      throw new UserMistake(
          "--initial-cluster lacks " + name() + "=" + advertisedPeer() + ".",
          "Make it agree with --name and --initial-advertise-peer-urls.");
    }
    return byName.values().stream().map(EtcdUrl::address).toList();
  }

  /** The advertised peer address; empty if the flag is not set. */
  String givenAddress() {
    List<String> given = validAddresses("initial-advertise-peer-urls");
    return given.size() == 1 ? given.getFirst() : "";
  }

  /** The peer addresses that the flags name at this start, sorted by member name. */
  List<String> seeds() {
    return validAddresses("initial-cluster");
  }

  private List<String> validAddresses(String flag) {
    try {
      return Stream.of(flags.get(flag, "").split(",", -1))
          .sorted(Comparator.comparing(entry -> entry.split("=", 2)[0].strip()))
          .map(entry -> EtcdUrl.parse(flag, entry.substring(entry.indexOf('=') + 1)).address())
          .toList();
    } catch (UserMistake invalid) { // only the first start requires these flags
      return List.of();
    }
  }

  /** etcd has no further ports, so gossip and the HTTP port are off. */
  List<String> nodeArguments() {
    return List.of(
        "--bind=" + listeningPeer().host(),
        "--port=" + listeningPeer().port(),
        "--election-timeout=" + number("election-timeout", 1000),
        "--log-level=" + flags.get("log-level", "info").replaceFirst("^(panic|fatal)$", "error"),
        "--gossip-interval=0",
        "--http=off");
  }

  ServerTls peerTls() {
    NodeFiles files = tlsFiles("peer-", listeningPeer().hasTls());
    if (files == null) {
      return ServerTls.NONE;
    }
    ServerTls tls = new ServerTls(files.read(), !flags.isSet("peer-skip-client-san-verification"));
    files.watch(tls);
    return tls;
  }

  NodeEndpoint.Settings endpoint() {
    Map<EtcdUrl, String> urls = new LinkedHashMap<>();
    for (String flag : List.of("listen-client-urls", "listen-client-http-urls", METRICS)) {
      EtcdUrl.listOf(flags, flag, urls.isEmpty() ? CLIENT_URL : "")
          .forEach(url -> urls.putIfAbsent(url, flag));
    }
    NodeFiles files = tlsFiles("", urls.keySet().stream().anyMatch(EtcdUrl::hasTls));
    EndpointTls tls = files == null ? null : new EndpointTls(files);
    List<Listener> listeners = new ArrayList<>();
    urls.forEach(
        (url, flag) ->
            listeners.add(
                new Listener(
                    "--" + flag,
                    new InetSocketAddress(url.host(), url.port()),
                    url.hasTls() ? tls : null,
                    !flag.equals(METRICS))));
    if (flags.isSet("listen-client-urls") && !flags.isSet("advertise-client-urls")) {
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
        number("max-txn-ops", EtcdServices.DEFAULT_MAX_TXN_OPS),
        /* ownsCluster= */ true);
  }

  private int number(String flag, int otherwise) {
    String text = flags.get(flag, Integer.toString(otherwise));
    if (!text.matches("[1-9]\\d{0,8}")) {
      throw new UserMistake(
          "--" + flag + " is '" + text + "', expected a positive number.",
          "The default is " + otherwise + ".");
    }
    return Integer.parseInt(text);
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

  private EtcdUrl listeningPeer() {
    return peerUrl("listen-peer-urls");
  }

  private EtcdUrl peerUrl(String flag) {
    List<EtcdUrl> urls = EtcdUrl.listOf(flags, flag, PEER_URL);
    if (urls.size() != 1) {
      throw new UserMistake(
          "--" + flag + " has " + urls.size() + " URLs, but a member has one peer URL.",
          "Keep the one that the other members use.");
    }
    return urls.getFirst();
  }

  /** Null for plain text. The files are read here first, so that errors name etcd's flags. */
  private @Nullable NodeFiles tlsFiles(String prefix, boolean hasTls) {
    if (!hasTls) {
      for (String flag : List.of("cert-file", "key-file", "trusted-ca-file", "client-cert-auth")) {
        if (flags.isSet(prefix + flag)) {
          throw new UserMistake(
              "--" + prefix + flag + " is set, but its listen URLs use http.",
              "Use https, or leave the flag out.");
        }
      }
      return null;
    }
    PemFiles.Named certificate = file(prefix + "cert-file");
    PemFiles.Named key = file(prefix + "key-file");
    boolean isMutual =
        !prefix.isEmpty() || flags.isSet("client-cert-auth") || flags.isSet("trusted-ca-file");
    PemFiles.Named ca = isMutual ? file(prefix + "trusted-ca-file") : null;
    PemFiles.identity(certificate, key);
    if (ca != null) {
      PemFiles.certificates(ca);
    }
    return new NodeFiles(certificate.file(), key.file(), ca == null ? null : ca.file());
  }

  private PemFiles.Named file(String flag) {
    if (!flags.isSet(flag)) {
      throw new UserMistake("these TLS settings need --" + flag + ".", "Give its PEM file.");
    }
    return new PemFiles.Named("--" + flag, Path.of(flags.get(flag, "")));
  }
}
