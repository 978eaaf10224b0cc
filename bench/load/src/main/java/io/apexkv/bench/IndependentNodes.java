package io.apexkv.bench;

import io.apexkv.bench.etcd.ParallelCalls;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.bench.rivals.Rival;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Three single-node clusters that each take the whole load at the same time. They show what three
 * copies cost on one machine, without any replication protocol.
 */
record IndependentNodes(List<Rival> nodes) implements Rival {
  private static final int NODES = 3;

  static Kind kind(long memoryBytes) {
    return new Kind(
        "three-copies",
        "three single ApexKV nodes, each under the whole load",
        "synced on 3 separate nodes; none waits for another",
        null,
        directory -> start(ApexBaseline.oneNode(memoryBytes), directory));
  }

  private static Rival start(Kind node, Path directory) throws IOException {
    IndependentNodes all = new IndependentNodes(new ArrayList<>());
    try {
      while (all.nodes.size() < NODES) {
        all.nodes.add(node.start(directory));
      }
      return all;
    } catch (IOException | RuntimeException failed) {
      all.close();
      throw failed;
    }
  }

  /** Runs each load on all nodes at once. The median counts, as a quorum omits the slowest. */
  static Turns.Contender together(List<Turns.Contender> nodes) {
    return (name, load) -> {
      BenchResult[] results = new BenchResult[nodes.size()];
      ParallelCalls.perSecond(
          results.length, results.length, i -> results[i] = nodes.get(i).run(name, load));
      return Turns.median(List.of(results));
    };
  }

  @Override
  public InetSocketAddress address(int index) throws IOException {
    return nodes.getFirst().address(index);
  }

  @Override
  public Wire wire(Load load) {
    return nodes.getFirst().wire(load);
  }

  @Override
  public List<Server> servers() {
    return nodes.stream().flatMap(node -> node.servers().stream()).toList();
  }

  @Override
  public void requireRunning(long timeoutNanos) throws IOException {
    for (Rival node : nodes) {
      node.requireRunning(timeoutNanos);
    }
  }

  @Override
  public String lastWords() {
    return "";
  }

  @Override
  public void close() throws IOException {
    for (Rival node : nodes) {
      node.close();
    }
  }
}
