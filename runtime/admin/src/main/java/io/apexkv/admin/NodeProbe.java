package io.apexkv.admin;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ErrorCause;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLException;

/** Asks nodes for their state, each on a separate connection. */
public final class NodeProbe {

  private NodeProbe() {}

  /** What came of asking. */
  public sealed interface Answer {

    /** The node told. */
    record Described(ClusterDescription description) implements Answer {}

    /** A node of another cluster told. */
    record Foreign(ClusterDescription description) implements Answer {}

    /** The node was declared lost, so it was not asked. */
    record Lost() implements Answer {}

    /** Nobody listens at the address. */
    record Refused() implements Answer {}

    /**
     * Somebody listens who does not answer as a node does.
     *
     * @param reason why, without a full stop
     */
    record Silent(String reason) implements Answer {}
  }

  /** Asks all addresses at once; answers stand in the same order. */
  public static List<Answer> askAll(List<String> addresses, Duration limit) {
    return AdminClient.fanOut(addresses, address -> ask(address, limit));
  }

  /** The newest map that these nodes have; null if the cluster was never changed, or none tells. */
  public static @Nullable ClusterMap newestMap(List<String> addresses, Duration limit) {
    return new ClusterDiscovery(limit).askSeeds(addresses).changedMap();
  }

  /** Whether a cluster's map was ever changed. */
  public static boolean showsChange(MapReport report) {
    return report.version() > 0 && !report.map().isAsFounded();
  }

  /** Asks one address, and waits {@code limit} at most for each of connection and answer. */
  public static Answer ask(String address, Duration limit) {
    try {
      return new Answer.Described(AdminClient.of(address, limit).call(NodeConnection::describe));
    } catch (IOException failed) {
      return failure(failed, limit);
    }
  }

  static Answer failure(IOException failed, Duration limit) {
    String reason = String.valueOf(failed.getMessage());
    return switch (failed) {
      case SocketTimeoutException _ ->
          new Answer.Silent("no answer within " + limit.toMillis() + " ms");
      case ConnectException _ -> new Answer.Refused();
      case SSLException _ -> new Answer.Silent(ErrorCause.TLS_FAILED.message(reason));
      default -> new Answer.Silent(reason);
    };
  }
}
