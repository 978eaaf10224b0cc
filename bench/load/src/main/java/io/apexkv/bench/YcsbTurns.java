package io.apexkv.bench;

import io.apexkv.bench.load.CallRun;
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
 * Runs the clients of {@code bench/ycsb} in this process. They live through all turns, because a
 * new Java would spend a short turn on compiling its client library.
 */
final class YcsbTurns implements AutoCloseable {

  private final YcsbClient.Factory factory;
  private final Load shape;
  private final Consumer<String> progress;
  private final List<YcsbClient> clients = new ArrayList<>();

  /**
   * @param module is built
   * @param shape tells the number of records and of threads
   */
  YcsbTurns(BenchModule module, Load shape, Consumer<String> progress) throws IOException {
    this.shape = shape;
    this.progress = progress;
    Logs.turnOff(); // or gRPC would print every frame
    ClassLoader classes = new ModuleLoader(module);
    Thread.currentThread().setContextClassLoader(classes); // there gRPC looks for its parts
    factory = ServiceLoader.load(YcsbClient.Factory.class, classes).iterator().next();
  }

  /**
   * Connects to a system and writes its records.
   *
   * @param target tells its processes before each turn
   */
  Turns.Contender enter(String system, String servers, Supplier<Target> target) throws IOException {
    Consumer<String> said = text -> progress.accept(system + " " + text);
    YcsbClient client = factory.connect(system, servers, shape.threads());
    clients.add(client);
    String failed = CallRun.repeat(client.inserts(), shape.keys(), "takes the records", said);
    if (failed != null) {
      throw new IOException(system + " did not take the records: " + failed);
    }
    return (name, load) -> {
      List<Runnable> calls = client.operations(YcsbWorkload.valueOf(name));
      return BenchResult.of(
          system, CallRun.measure(calls, target.get().servers(), name, load, said));
    };
  }

  @Override
  public void close() {
    clients.forEach(YcsbClient::close);
  }
}
