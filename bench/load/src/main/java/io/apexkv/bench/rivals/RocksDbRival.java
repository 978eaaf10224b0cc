package io.apexkv.bench.rivals;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;

/** One JVM with RocksDB behind ApexKV's protocol: the baseline for data larger than memory. */
public final class RocksDbRival extends SingleNodeRival {
  private static final String NAME = "rocksdb";

  private RocksDbRival(Path parent, long memoryBytes) throws IOException {
    super(
        parent,
        NAME,
        NAME,
        (port, directory) ->
            LibraryRival.java(
                "io.apexkv.rivals.RocksServer",
                Integer.toString(port),
                directory.resolve("data").toString(),
                Long.toString(memoryBytes)));
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  /** Starts RocksDB with a memory budget. */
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
      return new RocksDbRival(directory, memoryBytes);
    }
  }
}
