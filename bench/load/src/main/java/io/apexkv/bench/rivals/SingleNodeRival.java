package io.apexkv.bench.rivals;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.RedisWire;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** A compared system that runs as one process with one port. */
public class SingleNodeRival extends ProgramRival {

  /** Builds the command line that starts the process. */
  interface CommandBuilder {
    List<String> command(int port, Path directory);
  }

  private final Server server;
  private final int port;
  private final BiFunction<Load, Integer, Wire> wire;

  /**
   * Starts the process, and waits until it listens.
   *
   * @param process its display name
   * @param wire creates the protocol for a load and the port
   */
  SingleNodeRival(
      Path parent,
      String name,
      String process,
      BiFunction<Load, Integer, Wire> wire,
      CommandBuilder start)
      throws IOException {
    super(parent, name);
    this.wire = wire;
    port = Programs.freePorts(1).getFirst();
    try {
      server = new Server(process, programs.start(start.command(port, programs.directory())).pid());
      programs.awaitPort(port);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  /** One Redis or Valkey: no consensus and no second copy, but every write is synced. */
  static Rival.Kind redis(String name) {
    String program = name + "-server";
    Path path = Programs.find(program);
    CommandBuilder start = (port, directory) -> redisCommand(program, port, directory);
    return new Rival.Kind(
        name,
        "version "
            + ProgramVersion.of(program)
            + ", one process without consensus, appendonly yes, appendfsync always",
        Kind.UNREPLICATED,
        path == null ? program + " (a package of Debian and conda-forge)" : null,
        parent ->
            new SingleNodeRival(parent, name, program, (load, _) -> new RedisWire(load), start));
  }

  static List<String> redisCommand(String program, int port, Path directory) {
    List<String> words =
        new ArrayList<>(List.of("" + Programs.find(program), "--dir", "" + directory));
    words.addAll(List.of("--port", "" + port, "--bind", "127.0.0.1", "--save", ""));
    words.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
    return words;
  }

  /** One JVM with RocksDB behind ApexKV's protocol: the baseline for data larger than memory. */
  public static Rival.Kind rocksDb(long memoryBytes) {
    String name = "rocksdb";
    CommandBuilder start =
        (port, directory) ->
            LibraryRival.java(
                "io.apexkv.rivals.RocksServer", "" + port, directory + "/data", "" + memoryBytes);
    return new Rival.Kind(
        name,
        "one JVM without consensus, equal memory, direct reads, synced batches; a PUT reads its key"
            + " first",
        Kind.UNREPLICATED,
        LibraryRival.missingBuild(),
        parent ->
            new SingleNodeRival(
                parent, name, name, (load, _) -> new ApexWire(load, false, false), start));
  }

  @Override
  public final Wire wire(Load load) {
    return wire.apply(load, port);
  }

  @Override
  public final InetSocketAddress address(int index) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public final List<Server> servers() {
    return List.of(server);
  }
}
