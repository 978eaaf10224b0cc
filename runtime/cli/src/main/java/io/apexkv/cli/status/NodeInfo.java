package io.apexkv.cli.status;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.admin.NodeAccess;
import io.apexkv.admin.NodeDialer;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** What a node tells only in its reply to Redis' INFO: how its process was started. */
public final class NodeInfo {

  private static final int MOST_BYTES = 4096;

  private NodeInfo() {}

  /** The reply; empty if the node does not answer. */
  public static String ask(String address, Duration patience) {
    NodeDialer dialer = NodeAccess.dialer(address);
    try (Socket socket = dialer.socket(address, patience)) {
      socket.getOutputStream().write(dialer.redisLogin());
      socket.getOutputStream().write("INFO server\r\nQUIT\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(MOST_BYTES), US_ASCII);
    } catch (IOException silent) {
      return "";
    }
  }

  /** The nodes which say that strangers on other machines could use them. */
  static List<Integer> exposed(ClusterView view) {
    List<NodeView> nodes = view.nodes().stream().filter(one -> one.description() != null).toList();
    List<String> replies = NodeProbe.atOnce(nodes, one -> ask(one.address(), ClusterView.PATIENCE));
    return IntStream.range(0, nodes.size())
        .filter(i -> replies.get(i).contains("apexkv_exposed:yes"))
        .mapToObj(i -> nodes.get(i).node())
        .toList();
  }
}
