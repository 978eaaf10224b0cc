package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.ClusterId;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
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
    try {
      var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) patience.toMillis());
      connection.setReadTimeout((int) patience.toMillis());
      connection.setInstanceFollowRedirects(false);
      try {
        String text = new String(connection.getInputStream().readNBytes(MOST_BYTES), UTF_8);
        String identity = "{\"cluster\":\"" + cluster + "\",\"node\":" + node + ",";
        return text.startsWith(identity) ? Optional.of(text) : Optional.empty();
      } finally {
        connection.disconnect();
      }
    } catch (IOException | IllegalArgumentException unreachable) {
      return Optional.empty();
    }
  }
}
