package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.RedisWire;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * One Redis or Valkey: no consensus, no second copy, but every write on the disk before its answer.
 */
final class Redis extends SingleNodeRival {

  private Redis(Path parent, Kind kind) throws IOException {
    super(parent, kind.name(), kind.program(), (port, directory) -> command(kind, port, directory));
  }

  private static List<String> command(Kind kind, int port, Path directory) {
    return List.of(
        Objects.requireNonNull(Programs.find(kind.program())).toString(),
        "--port",
        Integer.toString(port),
        "--bind",
        "127.0.0.1",
        "--dir",
        directory.toString(),
        "--save",
        "",
        "--appendonly",
        "yes",
        "--appendfsync",
        "always");
  }

  @Override
  public Wire wire(Load load) {
    return new RedisWire(load);
  }

  /** Whether it is installed. */
  record Kind(String name) implements Rival.Kind {

    String program() {
      return name + "-server";
    }

    @Override
    public String setting() {
      return "one process without consensus, appendonly yes, appendfsync always";
    }

    @Override
    public @Nullable String missing() {
      return Programs.find(program()) == null
          ? program() + " (a package of Debian and conda-forge)"
          : null;
    }

    @Override
    public Rival start(Path directory) throws IOException {
      return new Redis(directory, this);
    }
  }
}
