package io.apexkv.bench;

import io.apexkv.bench.load.BlockingLoadRun;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.ycsb.YcsbClient;
import io.apexkv.bench.ycsb.YcsbWorkload;
import io.apexkv.cli.log.Logs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the YCSB clients of {@code bench/ycsb} in this process. They are reused across rounds,
 * because a new JVM would spend a short round JIT-compiling its client library.
 */
public final class YcsbRunner implements AutoCloseable {

  private final YcsbClient.Factory factory;
  private final Load shape;
  private final Consumer<String> progress;
  private final List<YcsbClient> clients = new ArrayList<>();

  /**
   * @param module must already be built
   * @param shape supplies the record count and the thread count
   */
  public YcsbRunner(BenchModule module, Load shape, Consumer<String> progress) throws IOException {
    this.shape = shape;
    this.progress = progress;
    Logs.turnOff(); // or gRPC would print every frame
    ClassLoader classes = new ModuleLoader(module);
    Thread.currentThread().setContextClassLoader(classes); // gRPC loads its providers from it
    factory = ServiceLoader.load(YcsbClient.Factory.class, classes).iterator().next();
  }

  /**
   * Connects to a system and writes its records.
   *
   * @param target supplies the system's processes before each round
   */
  public Turns.Contender connectAndLoad(String system, String servers, Supplier<Target> target)
      throws IOException {
    Consumer<String> systemProgress = text -> progress.accept(system + " " + text);
    YcsbClient client = factory.connect(system, servers, shape.threads());
    clients.add(client);
    String failed =
        BlockingLoadRun.repeat(client.inserts(), shape.keys(), "takes the records", systemProgress);
    if (failed != null) {
      throw new IOException(system + " did not take the records: " + failed);
    }
    return (name, load) -> {
      List<Runnable> calls = client.operations(YcsbWorkload.valueOf(name));
      return BenchResult.of(
          system,
          BlockingLoadRun.measure(calls, target.get().servers(), name, load, systemProgress));
    };
  }

  @Override
  public void close() {
    clients.forEach(YcsbClient::close);
  }
}
