package io.apexkv.cli.status;

import static java.util.concurrent.CompletableFuture.supplyAsync;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeAccess;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ErrorCause;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** Asks nodes for their state, each on a separate connection. */
public final class NodeProbe {

  private NodeProbe() {}

  /** What to ask one node. */
  public interface Question<T> {
    /** Fails if the node does not answer. */
    T ask(NodeConnection node) throws IOException;
  }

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
    return atOnce(addresses, address -> ask(address, limit));
  }

  /** The newest map that these nodes have; null if the cluster was never changed, or none tells. */
  public static @Nullable ClusterMap newestMap(List<String> addresses, Duration limit) {
    return atOnce(addresses, address -> ask(address, limit, NodeConnection::map)).stream()
        .flatMap(Optional::stream)
        .filter(NodeProbe::showsChange)
        .max(Comparator.comparingLong(MapReport::version))
        .map(MapReport::map)
        .orElse(null);
  }

  /** By node: what those of these nodes that answer have of the quorum keyspaces. */
  static Map<Integer, KeyspaceReport> keyspaces(List<NodeView> nodes, Duration limit) {
    List<Optional<KeyspaceReport>> answers =
        atOnce(nodes, node -> ask(node.address(), limit, NodeConnection::keyspaces));
    Map<Integer, KeyspaceReport> reports = new TreeMap<>();
    for (int i = 0; i < nodes.size(); i++) {
      int node = nodes.get(i).node();
      answers.get(i).ifPresent(report -> reports.put(node, report));
    }
    return reports;
  }

  /** Whether a cluster's map was ever changed. */
  public static boolean showsChange(MapReport report) {
    return report.version() > 0 && !report.map().isAsFounded();
  }

  /** Asks all nodes at once; answers stand in the same order. */
  public static <N, T> List<T> atOnce(List<N> nodes, Function<N, T> question) {
    List<CompletableFuture<T>> asked =
        nodes.stream()
            .map(node -> supplyAsync(() -> question.apply(node), Thread::startVirtualThread))
            .toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  /** For the APEXKV commands of a node that is known to answer. */
  public static AdminClient admin(String address) {
    return new AdminClient(NodeAccess.dialer(address), address, Duration.ofSeconds(5));
  }

  /** What a node answers; empty if it does not. */
  public static <T> Optional<T> ask(String address, Duration limit, Question<T> question) {
    try (NodeConnection node = NodeAccess.connection(address, limit)) {
      return Optional.of(question.ask(node));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  /** Asks one address, and waits {@code limit} at most for each of connection and answer. */
  public static Answer ask(String address, Duration limit) {
    try (NodeConnection node = NodeAccess.connection(address, limit)) {
      return new Answer.Described(node.describe());
    } catch (SocketTimeoutException late) {
      return new Answer.Silent("no answer within " + limit.toMillis() + " ms");
    } catch (ConnectException refused) {
      return new Answer.Refused();
    } catch (SSLException failed) {
      return new Answer.Silent(ErrorCause.TLS_FAILED.message(String.valueOf(failed.getMessage())));
    } catch (IOException failed) {
      return new Answer.Silent(String.valueOf(failed.getMessage()));
    }
  }
}
