package io.apexkv.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Sends the subcommands of APEXKV to one node, each on a new connection. Nodes before version 0.2.0
 * reject them.
 */
public record AdminClient(NodeDialer dialer, String address, Duration timeout) {

  private static final int MAX_REPLY_BYTES = 4 << 20;

  /** Starts or polls the checkpoint named after this time. Returns its path once it is durable. */
  public Optional<String> checkpoint(Instant time) throws IOException {
    return Optional.of(call("CHECKPOINT", Long.toString(time.getEpochSecond())))
        .filter(path -> !path.isEmpty());
  }

  /** Reports the certificates of an etcd endpoint. */
  public void reportEndpoint(String name, List<CertificateExpiry> certificates) throws IOException {
    call("ENDPOINT", name, CertificateExpiry.encode(certificates));
  }

  /** The certificates on which the node's clients depend; empty if it does not report them. */
  public List<CertificateExpiry> certificates() {
    try {
      return CertificateExpiry.decode(call("CERTIFICATES"));
    } catch (IOException unavailable) {
      return List.of();
    }
  }

  /** The node's requests to history keyspaces; empty if it does not report them. */
  public List<HistoryTraffic> historyTraffic() {
    try {
      return HistoryTraffic.decode(call("TRAFFIC"));
    } catch (IOException unavailable) {
      return List.of();
    }
  }

  private String call(String... arguments) throws IOException {
    StringBuilder request =
        new StringBuilder("*" + (arguments.length + 1) + "\r\n$6\r\nAPEXKV\r\n");
    for (String argument : arguments) {
      request.append("$" + argument.getBytes(UTF_8).length + "\r\n" + argument + "\r\n");
    }
    byte[] login = dialer.redisLogin();
    try (Socket socket = dialer.socket(address, timeout)) {
      socket.getOutputStream().write(login);
      socket.getOutputStream().write((request + "QUIT\r\n").getBytes(UTF_8));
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
