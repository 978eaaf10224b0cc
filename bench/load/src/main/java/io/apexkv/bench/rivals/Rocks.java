package io.apexkv.bench.rivals;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * One JVM with RocksDB behind ApexKV's protocol: the peer for data that does not fit into memory.
 */
public final class Rocks extends ProgramRival {
  private static final String NAME = "rocksdb";

  private final long pid;
  private final int port;

  private Rocks(Path parent, long memoryBytes) throws IOException {
    super(parent, NAME);
    port = Programs.freePorts(1).getFirst();
    try {
      String data = programs.directory().resolve("data").toString();
      pid =
          programs
              .start(
                  LibraryRival.java(
                      "io.apexkv.rivals.RocksServer",
                      Integer.toString(port),
                      data,
                      Long.toString(memoryBytes)))
              .pid();
      programs.awaitPort(port);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  @Override
  public InetSocketAddress address(int index) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  @Override
  public List<Server> servers() {
    return List.of(new Server(NAME, pid));
  }

  /** RocksDB with so much memory. */
  public record Kind(long memoryBytes) implements Rival.Kind {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public String setting() {
      return "one JVM without consensus, equal memory, direct reads, synced batches; a PUT reads"
          + " its key first";
    }

    @Override
    public @Nullable String missing() {
      return LibraryRival.missingBuild();
    }

    @Override
    public Rival start(Path directory) throws IOException {
      return new Rocks(directory, memoryBytes);
    }
  }
}
