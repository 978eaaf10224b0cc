package io.apexkv.bench.rivals;

import io.apexkv.bench.etcd.GoClient;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts processes of {@link EtcdFloorServer}, with an endpoint's Java options and an ahead-of-time
 * cache of their own.
 */
public final class EtcdFloor implements AutoCloseable {
  private static final int TRAINING_PUTS = 2_000;
  private static final Duration TRAINING_TIME = Duration.ofSeconds(5);

  private final Programs folder;
  private final Path cache;

  /**
   * Trains the cache.
   *
   * @param go null to train without gRPC
   */
  public EtcdFloor(Path parent, @Nullable GoClient go) throws IOException {
    folder = new Programs(parent, "floor");
    cache = folder.directory().resolve("floor.aot").toAbsolutePath();
    try (SoleMember training = member("-XX:AOTCacheOutput=" + cache)) {
      for (int i = 0; i < TRAINING_PUTS; i++) {
        training.put();
      }
      if (go != null) {
        training.firstPuts(go, TRAINING_TIME);
      }
      training.stop();
      if (!Files.exists(cache)) {
        throw new IOException("Java has made no cache for the floor");
      }
    } catch (IOException failed) {
      throw folder.giveUp(failed);
    }
  }

  /** A new process that has answered its first put. */
  public SoleMember start() throws IOException {
    return member("-XX:AOTCache=" + cache);
  }

  private SoleMember member(String cacheOption) throws IOException {
    return new SoleMember(
        folder.directory(),
        ports -> {
          List<String> command = new ArrayList<>(LocalEtcd.java());
          command.addAll(List.of(cacheOption, "-cp", System.getProperty("java.class.path")));
          command.addAll(List.of(EtcdFloorServer.class.getName(), "" + ports.getFirst()));
          return command;
        });
  }

  @Override
  public void close() throws IOException {
    folder.close();
  }
}
