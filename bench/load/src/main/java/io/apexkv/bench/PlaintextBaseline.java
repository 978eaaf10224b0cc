package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.bench.rivals.Rival;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** ApexKV without TLS and authentication, as the baseline for measuring their overhead. */
record PlaintextBaseline(BenchRun run) implements Rival {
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
  public void close() throws IOException {
    run.close();
  }

  /** Starts a baseline cluster of the same size as the secure cluster. */
  static Rival.Kind kind(int nodes, long memoryBytes) {
    Rival.Launcher launcher =
        directory ->
            new PlaintextBaseline(
                BenchRun.onNewCluster(directory, nodes, memoryBytes, LoadProtocol.BINARY, _ -> {}));
    return new Rival.Kind("plain", "ApexKV without TLS and users", null, launcher);
  }
}
