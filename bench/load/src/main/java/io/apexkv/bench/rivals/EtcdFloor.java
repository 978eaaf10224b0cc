package io.apexkv.bench.rivals;

import io.apexkv.console.shell.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts processes of {@link EtcdFloorServer}, with the Java options of a member. */
public final class EtcdFloor implements AutoCloseable {
  /** Set by the launcher. */
  private static final String JAVA_OPTIONS =
      System.getProperty("apex.memberOptions", "-XX:+UseSerialGC");

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The requests of a training. */
  @FunctionalInterface
  public interface Workload {
    void run(SoleMember server) throws IOException;
  }

  private final Programs folder;
  private List<String> cacheOptions = List.of();

  public EtcdFloor(Path parent) throws IOException {
    folder = new Programs(parent, "floor");
  }

  /**
   * Gives later processes an ahead-of-time cache. Java caches no folder of classes, so with one
   * this does nothing, and a member has no cache either.
   */
  public void train(Workload workload) throws IOException {
    if (Stream.of(CLASS_PATH.split(File.pathSeparator)).anyMatch(path -> !path.endsWith(".jar"))) {
      return;
    }
    Path cache = folder.directory().resolve("floor.aot").toAbsolutePath();
    cacheOptions = List.of("-XX:AOTCacheOutput=" + cache);
    try (SoleMember training = start()) {
      workload.run(training);
      training.stop();
    }
    // In this mode, a missing or rejected cache fails the start.
    cacheOptions = List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on", "-XX:+VerifySharedSpaces");
  }

  /** A new process that has answered its first put. */
  public SoleMember start() throws IOException {
    return new SoleMember(
        folder.directory(),
        ports -> {
          List<String> command = new ArrayList<>(List.of(Subprocess.JAVA, "-cp", CLASS_PATH));
          command.addAll(List.of(JAVA_OPTIONS.split(" ")));
          command.addAll(cacheOptions);
          command.addAll(List.of(EtcdFloorServer.class.getName(), "" + ports.getFirst()));
          return command;
        });
  }

  @Override
  public void close() throws IOException {
    folder.close();
  }
}
