package io.apexkv.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.text.Amounts;
import io.apexkv.server.access.PeerPortRisk;
import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends administrative requests to one node, each call on a new connection.
 *
 * @param timeout for the connection, and for each answer
 */
public record AdminClient(NodeDialer dialer, String address, Duration timeout) {

  private static final int MAX_REPLY_BYTES = 4 << 20;
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration INFO_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** One or more requests on a connection. */
  public interface Request<T> {
    T send(NodeConnection node) throws IOException;
  }

  /** A client with the credentials of this process. */
  public static AdminClient of(String address, Duration timeout) {
    return new AdminClient(NodeConnector.dialer(address), address, timeout);
  }

  /** Runs a blocking call for all nodes concurrently. The results have the order of the nodes. */
  public static <N, T> List<T> fanOut(Collection<N> nodes, Function<N, T> call) {
    List<CompletableFuture<T>> pending =
        nodes.stream()
            .map(node -> supplyAsync(() -> call.apply(node), Thread::startVirtualThread))
            .toList();
    return pending.stream().map(CompletableFuture::join).toList();
  }

  /**
   * The {@link #info} of the first of these nodes that replies, for a check that must not pass
   * without one.
   *
   * @throws UserMistake if none replies in time
   */
  public static NodeInfo awaitInfo(NodeDialer dialer, List<String> nodes, Duration timeout) {
    Deadline deadline = Deadline.after(timeout);
    String error = "";
    do {
      for (String node : nodes) {
        try {
          return new AdminClient(dialer, node, INFO_TIMEOUT).info();
        } catch (IOException unavailable) {
          error = node + ": " + unavailable.getMessage();
        }
      }
    } while (deadline.pause(ClusterClient.RETRY_PAUSE));
    throw new UserMistake(
        ExitCodes.FAILED,
        "no node tells how it was started; " + error + ".",
        "Try again, with the permission 'monitor'.");
  }

  /** Opens a connection, which the caller must close. */
  public NodeConnection connect() throws IOException {
    return dialer.connection(address, timeout);
  }

  /** Connects, sends the request, and disconnects. */
  public <T> T call(Request<T> request) throws IOException {
    try (NodeConnection node = connect()) {
      return request.send(node);
    }
  }

  /** Like {@link #call}; empty if the node does not answer, or rejects the request. */
  public <T> Optional<T> tryCall(Request<T> request) {
    try {
      return Optional.of(call(request));
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  /**
   * How the node was started.
   *
   * @throws IOException with the node's reason if it refuses, as it may just after its start
   */
  public NodeInfo info() throws IOException {
    return NodeInfo.parse(redis("INFO", "server"));
  }

  /** Like {@link #info}; empty if the node does not answer, or refuses. */
  public Optional<NodeInfo> tryInfo() {
    try {
      return Optional.of(info());
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  /** What an {@code as-etcd} member reports of its peer port. */
  public PeerPortRisk peerPortRisk() {
    NodeInfo info = tryInfo().orElse(NodeInfo.UNKNOWN);
    return Stream.of(PeerPortRisk.values())
        .filter(risk -> info.is("peer_port_risk", risk.word()))
        .findAny()
        .orElse(PeerPortRisk.NONE);
  }

  /** Creates the checkpoint named after this time, and returns its path once it is durable. */
  public String checkpoint(Instant time) throws IOException {
    Deadline deadline = Deadline.after(CHECKPOINT_TIMEOUT);
    do {
      String path = subcommand("CHECKPOINT", Long.toString(time.getEpochSecond()));
      if (!path.isEmpty()) {
        return path;
      }
    } while (deadline.pause(POLL_INTERVAL));
    throw new IOException("not done after " + Amounts.span(CHECKPOINT_TIMEOUT));
  }

  /** Tells a node of version 0.3.0 not to create checkpoints of its own for a {@code refound}. */
  public void allowRefound() {
    try {
      subcommand("ALLOW-REFOUND");
    } catch (IOException unavailable) {
      // Later versions reject the subcommand, and create none.
    }
  }

  /** Reports the certificates of an etcd endpoint. */
  public void reportEndpoint(String name, List<CertificateExpiry> certificates) throws IOException {
    subcommand("ENDPOINT", name, CertificateExpiry.encode(certificates));
  }

  /**
   * Adds an etcd endpoint to the node's registry, or removes it. Returns how long each URL of its
   * scope has been silent; empty if the node does not answer, or has no registry.
   */
  public Map<String, Duration> updateMember(String scope, String url, boolean isMember) {
    Map<String, Duration> silence = new HashMap<>();
    try {
      Matcher line =
          Pattern.compile("(\\S+) (\\d{1,18})")
              .matcher(subcommand("MEMBER", isMember ? "ADD" : "REMOVE", scope, url));
      while (line.find()) {
        silence.put(line.group(1), Duration.ofMillis(Long.parseLong(line.group(2))));
      }
      return silence;
    } catch (IOException unavailable) {
      return Map.of();
    }
  }

  /** The certificates on which the node's clients depend; empty if it does not report them. */
  public List<CertificateExpiry> certificates() {
    try {
      return CertificateExpiry.decode(subcommand("CERTIFICATES"));
    } catch (IOException unavailable) {
      return List.of();
    }
  }

  /** The node's requests to history keyspaces; empty if it does not report them. */
  public List<HistoryTraffic> historyTraffic() {
    try {
      return HistoryTraffic.decode(subcommand("TRAFFIC"));
    } catch (IOException unavailable) {
      return List.of();
    }
  }

  /** Encodes a command in the Redis protocol. */
  public static String redisCommand(String... words) {
    StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      command.append("$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n");
    }
    return command.toString();
  }

  private String subcommand(String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addFirst("APEXKV");
    return redis(words.toArray(String[]::new));
  }

  private String redis(String... words) throws IOException {
    byte[] login = dialer.redisLogin();
    try (Socket socket = dialer.socket(address, timeout)) {
      socket.getOutputStream().write(login);
      socket.getOutputStream().write((redisCommand(words) + "QUIT\r\n").getBytes(UTF_8));
      String replies = new String(socket.getInputStream().readNBytes(MAX_REPLY_BYTES), UTF_8);
      return content(login.length == 0 ? replies : replies.substring(replies.indexOf('\n') + 1));
    }
  }

  /** The content of a reply that is followed by that of QUIT. */
  private static String content(String replies) throws ProtocolException {
    String end = "\r\n+OK\r\n";
    if (!replies.endsWith(end)) {
      throw new ProtocolException("the node's reply is incomplete");
    }
    String reply = replies.substring(0, replies.length() - end.length());
    if (reply.startsWith("-")) {
      throw new ProtocolException(reply.substring(1).strip());
    }
    return reply.substring(reply.indexOf('\n') + 1);
  }
}
