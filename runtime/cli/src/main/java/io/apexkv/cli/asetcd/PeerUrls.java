package io.apexkv.cli.asetcd;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The peer URLs in etcd's flags. A member listens on all of its URLs, but is known by only one: of
 * several, every member chooses the same.
 */
final class PeerUrls {
  private static final String LISTEN = "listen-peer-urls";
  private static final String ADVERTISE = "initial-advertise-peer-urls";
  private static final String CLUSTER = "initial-cluster";
  private static final String DEFAULT_ADDRESS = "localhost:2380";

  static final Comparator<EtcdUrl> PREFERENCE =
      Comparator.comparing(EtcdUrl::isLoopback).thenComparing(EtcdUrl::address);

  private final EtcdFlags flags;
  private final String name;
  private final List<EtcdUrl> listening;

  /** What stands for port 0 in the other flags. */
  private final int chosenPort;

  PeerUrls(EtcdFlags flags, String name) {
    this.flags = flags;
    this.name = name;
    List<EtcdUrl> given =
        EtcdUrl.listOf(flags, LISTEN, "http://" + DEFAULT_ADDRESS).stream()
            .map(url -> tcp(LISTEN, url))
            .sorted(PREFERENCE)
            .toList();
    if (given.stream().map(EtcdUrl::scheme).distinct().count() != 1) {
      throw new UserMistake(
          "--" + LISTEN + " is '" + flags.get(LISTEN, "") + "', expected URLs of one scheme.",
          "Use https for all, or http for all.");
    }
    listening =
        given.stream().map(url -> url.port() == 0 ? url.withPort(freePort(url)) : url).toList();
    chosenPort = listening.getFirst().port();
  }

  /** The first is the node's own address. */
  List<EtcdUrl> listening() {
    return listening;
  }

  boolean hasTls() {
    return listening.getFirst().hasTls();
  }

  /** As in etcd, the initial cluster may have another name of the same host. Then that counts. */
  EtcdUrl advertised() {
    EtcdUrl given =
        flags.list(ADVERTISE, listening.getFirst().scheme() + "://" + DEFAULT_ADDRESS).stream()
            .map(url -> parse(ADVERTISE, url))
            .min(PREFERENCE)
            .orElseThrow(() -> new UserMistake("--" + ADVERTISE + " has no URL.", "Give one."));
    return flags.list(CLUSTER, "").stream()
        .filter(entry -> entry.startsWith(name + "="))
        .map(entry -> parse(CLUSTER, entry.substring(name.length() + 1)))
        .min(PREFERENCE)
        .filter(listed -> listed.equals(given) || listed.socket().equals(given.socket()))
        .orElse(given);
  }

  /** The members of {@code --initial-cluster}, sorted by name; empty if the flag is not set. */
  Map<String, EtcdUrl> members() {
    Map<String, EtcdUrl> byName = new TreeMap<>();
    for (String entry : flags.list(CLUSTER, "")) {
      int equals = entry.indexOf('=');
      EtcdUrl url = parse(CLUSTER, entry.substring(equals + 1));
      if (equals < 0 || byName.containsValue(url)) {
        throw invalidEntry(entry);
      }
      byName.merge(
          entry.substring(0, equals).strip(),
          url,
          (one, other) -> Collections.min(List.of(one, other), PREFERENCE));
    }
    return byName;
  }

  /** The addresses of the initial cluster, in the same order on every member. */
  List<String> initialCluster() {
    Map<String, EtcdUrl> byName = flags.isSet(CLUSTER) ? members() : Map.of(name, advertised());
    byName.forEach(
        (member, url) -> {
          if (url.hasTls() != hasTls()) {
            throw invalidEntry(member + "=" + url);
          }
        });
    if (!advertised().equals(byName.get(name))) {
      throw new UserMistake(
          "--initial-cluster lacks " + name + "=" + advertised() + ".",
          "Make it agree with --name and --initial-advertise-peer-urls.");
    }
    return byName.values().stream().map(EtcdUrl::address).toList();
  }

  private static UserMistake invalidEntry(String entry) {
    return new UserMistake(
        "--initial-cluster has '" + entry + "'.",
        "Give each member a NAME=URL of its own, with the scheme of --listen-peer-urls.");
  }

  private EtcdUrl parse(String flag, String text) {
    EtcdUrl url = tcp(flag, EtcdUrl.parse(flag, text));
    return url.port() == 0 ? url.withPort(chosenPort) : url;
  }

  private static EtcdUrl tcp(String flag, EtcdUrl url) {
    if (url.isUnix()) {
      throw new UserMistake(
          "--" + flag + " has '" + url + "', but peers use TCP.",
          "A single member can listen on http://127.0.0.1:0.");
    }
    return url;
  }

  /**
   * The node must know its port before it binds. A connection in TIME_WAIT keeps the system from
   * giving that port to another process meanwhile.
   */
  private static int freePort(EtcdUrl url) {
    try (ServerSocket listener = new ServerSocket()) {
      listener.setReuseAddress(true);
      listener.bind(url.socket());
      InetAddress bound = listener.getInetAddress();
      try (Socket caller = new Socket()) {
        caller.connect(
            new InetSocketAddress(
                bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound,
                listener.getLocalPort()));
        listener.accept().close();
      }
      return listener.getLocalPort();
    } catch (IOException refused) {
      throw new UserMistake(
          "can't listen on " + url + ": " + refused.getMessage() + ".",
          "Choose another --" + LISTEN + ".");
    }
  }
}
