package io.apexkv.cli.status;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.http.NodeConnection;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.MapReport;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Asks one node for its state, on a separate connection. */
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
    return atOnce(addresses, address -> ask(address, limit));
  }

  /** The newest map that these nodes have; null if the cluster was never changed, or none tells. */
  public static @Nullable ClusterMap newestMap(List<String> addresses, Duration limit) {
    return atOnce(addresses, address -> askForMap(address, limit)).stream()
        .flatMap(Optional::stream)
        .filter(report -> report.version() > 0 && !report.map().isAsFounded())
        .max(Comparator.comparingLong(MapReport::version))
        .map(MapReport::map)
        .orElse(null);
  }

  private static Optional<MapReport> askForMap(String address, Duration limit) {
    try (NodeConnection node = new NodeConnection(address, limit)) {
      return Optional.of(node.map());
    } catch (IOException failed) {
      return Optional.empty();
    }
  }

  /** By node: what those of these nodes that answer have of the quorum keyspaces. */
  static Map<Integer, KeyspaceReport> keyspaces(List<NodeView> nodes, Duration limit) {
    List<Optional<KeyspaceReport>> answers =
        atOnce(nodes.stream().map(NodeView::address).toList(), one -> askForKeyspaces(one, limit));
    Map<Integer, KeyspaceReport> reports = new TreeMap<>();
    for (int i = 0; i < nodes.size(); i++) {
      int node = nodes.get(i).node();
      answers.get(i).ifPresent(report -> reports.put(node, report));
    }
    return reports;
  }

  private static Optional<KeyspaceReport> askForKeyspaces(String address, Duration limit) {
    try (NodeConnection node = new NodeConnection(address, limit)) {
      return Optional.of(node.keyspaces());
    } catch (IOException failed) {
      return Optional.empty();
    }
  }

  private static <T> List<T> atOnce(List<String> addresses, Function<String, T> question) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<T>> asked = new ArrayList<>();
      for (String address : addresses) {
        asked.add(threads.submit(() -> question.apply(address)));
      }
      List<T> answers = new ArrayList<>();
      for (Future<T> future : asked) {
        answers.add(future.get());
      }
      return answers;
    } catch (Exception impossible) { // a question throws nothing that is not a bug
      throw new IllegalStateException(impossible);
    }
  }

  /** Asks one address, and waits {@code limit} at most for each of connection and answer. */
  public static Answer ask(String address, Duration limit) {
    try (NodeConnection node = new NodeConnection(address, limit)) {
      return new Answer.Described(node.describe());
    } catch (SocketTimeoutException late) {
      return new Answer.Silent("no answer within " + limit.toMillis() + " ms");
    } catch (ConnectException refused) {
      return new Answer.Refused();
    } catch (IOException failed) {
      return new Answer.Silent(String.valueOf(failed.getMessage()));
    }
  }
}
