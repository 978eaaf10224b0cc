package io.apexkv.cli.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the etcd endpoint of a local cluster listens.
 *
 * @param gateway 0 if it has no JSON gateway
 */
public record EtcdPorts(int grpc, int gateway) {

  public static final EtcdPorts DEFAULT = new EtcdPorts(2379, 0);

  private static final Pattern TEXT =
      Pattern.compile("port=(\\d{1,5})\\s+gateway-port=(\\d{1,5})\\s*");

  /** Empty if the text is not as {@link #text} writes it. */
  static Optional<EtcdPorts> parse(String text) {
    return Optional.of(TEXT.matcher(text))
        .filter(Matcher::matches)
        .map(
            found ->
                new EtcdPorts(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))))
        .filter(ports -> ports.all().stream().allMatch(port -> port > 0 && port <= 0xFFFF));
  }

  String text() {
    return "port=" + grpc + "\ngateway-port=" + gateway + "\n";
  }

  public List<Integer> all() {
    return gateway == 0 ? List.of(grpc) : List.of(grpc, gateway);
  }

  /** Whether all ports accept connections. The endpoint opens them only when it can serve. */
  public boolean areOpen() {
    for (int port : all()) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral(LocalCluster.HOST), port), 1000);
      } catch (IOException closed) {
        return false;
      }
    }
    return true;
  }

  /** The endpoint's URL for a port. */
  public static String url(LocalCluster cluster, int port) {
    return (cluster.isSecure() ? "https://" : "http://") + LocalCluster.HOST + ":" + port;
  }
}
