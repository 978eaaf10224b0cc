package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.RedisWire;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** One Redis: no consensus, no second copy, but every write on the disk before its answer. */
final class Redis extends LoneRival {

  private static final String PROGRAM = "redis-server";

  private Redis(Path parent) throws IOException {
    super(parent, "redis", PROGRAM, Redis::command);
  }

  private static List<String> command(int port, Path directory) {
    return List.of(
        Objects.requireNonNull(Programs.find(PROGRAM)).toString(),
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
  static final class Kind implements Rival.Kind {

    @Override
    public String name() {
      return "redis";
    }

    @Override
    public String setting() {
      return "one process without consensus, appendonly yes, appendfsync always";
    }

    @Override
    public @Nullable String missing() {
      return Programs.find(PROGRAM) == null ? PROGRAM + " (apt install redis-server)" : null;
    }

    @Override
    public Rival start(Path directory) throws IOException {
      return new Redis(directory);
    }
  }
}
