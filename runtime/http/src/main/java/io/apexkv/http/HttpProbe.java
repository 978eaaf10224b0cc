package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.ClusterId;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Asks a node by HTTP, at a port where another program or cluster may listen instead. */
public final class HttpProbe {

  private static final int MOST_BYTES = 128 << 10;

  private HttpProbe() {}

  /**
   * The JSON at a URL, if it begins with the identity of this node.
   *
   * @param patience how long to wait for the connection, and for each read
   */
  public static Optional<String> get(String url, ClusterId cluster, int node, Duration patience) {
    return get(NodeDialer.PLAIN, url, cluster, node, patience);
  }

  /** The same by a dialer, which alone decides whether there is TLS. */
  public static Optional<String> get(
      NodeDialer dialer, String url, ClusterId cluster, int node, Duration patience) {
    try {
      URI uri = URI.create(url);
      try (Socket socket = dialer.socket(uri.getRawAuthority(), patience)) {
        // Version 1.0 has no chunks, and the connection ends with the answer.
        String request = "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n";
        socket
            .getOutputStream()
            .write(request.formatted(uri.getRawPath(), uri.getRawAuthority()).getBytes(UTF_8));
        String answer = new String(socket.getInputStream().readNBytes(MOST_BYTES), UTF_8);
        String text = answer.substring(answer.indexOf("\r\n\r\n") + 1).stripLeading();
        String identity = "{\"cluster\":\"" + cluster + "\",\"node\":" + node + ",";
        return text.startsWith(identity) ? Optional.of(text) : Optional.empty();
      }
    } catch (IOException | IllegalArgumentException unreachable) {
      return Optional.empty();
    }
  }
}
