package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.bench.rivals.Rival;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** A simpler ApexKV cluster, as the baseline for the cost of replication or of security. */
public record ApexBaseline(BenchRun run) implements Rival {

  public static final String ONE_NODE = "one-node";

  @Override
  public InetSocketAddress address(int index) {
    return run.target().address(index);
  }

  @Override
  public Wire wire(Load load) {
    return run.target().wire(load);
  }

  @Override
  public List<Server> servers() {
    return run.target().servers();
  }

  @Override
  public void requireRunning(long timeoutNanos) throws IOException {
    run.ownCluster().requireRunning();
  }

  @Override
  public String lastWords() {
    return "";
  }

  @Override
  public boolean needsJitWarmUp() {
    return true;
  }

  @Override
  public void close() throws IOException {
    run.close();
  }

  /** Starts a baseline cluster of the same size as the secure cluster. */
  public static Rival.Kind plaintext(int nodes, long memoryBytes) {
    return kind("plain", "ApexKV without TLS and users", nodes, memoryBytes);
  }

  public static Rival.Kind oneNode(long memoryBytes) {
    return kind(ONE_NODE, "one ApexKV node", 1, memoryBytes);
  }

  /** What three copies cost on one machine, without any replication protocol. */
  public static Rival.Kind threeCopies(long memoryBytes) {
    return new Rival.Kind(
        "three-copies",
        "three single ApexKV nodes, each under the whole load",
        "synced on 3 separate nodes; none waits for another",
        null,
        oneNode(memoryBytes).launcher(),
        3);
  }

  static String guarantee(int nodes) {
    return nodes == 1 ? Kind.UNREPLICATED : Kind.CONSENSUS;
  }

  private static Rival.Kind kind(String name, String setting, int nodes, long memoryBytes) {
    Rival.Launcher launcher =
        directory ->
            new ApexBaseline(
                BenchRun.onNewCluster(directory, nodes, memoryBytes, LoadProtocol.BINARY, _ -> {}));
    return new Rival.Kind(name, setting, guarantee(nodes), null, launcher);
  }
}
