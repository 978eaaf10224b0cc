package io.apexkv.cli.process;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Creates the caches of one folder. Only one process at a time does that. */
final class CacheTrainer implements AutoCloseable {

  /** Set by the launcher if this process may train: the options for the training's Java. */
  static final String JAVA_OPTIONS = "apex.trainingOptions";

  /** Any other variable might configure the training's servers like the user's real ones. */
  private static final Set<String> INHERITED = Set.of("PATH", "LC_ALL", "LD_LIBRARY_PATH");

  private final Path folder;
  private final FileChannel lock;

  /** Creates the folder. Take its lock before a training. */
  CacheTrainer(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    lock =
        FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Takes the lock until {@link #close}; false if another process trains. */
  boolean tryLock() throws IOException {
    return lock.tryLock() != null;
  }

  /** A process with this JVM's classes and the training's options, but none of its settings. */
  static ProcessBuilder java(List<String> options, String main, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(Subprocess.JAVA));
    command.addAll(
        List.of(System.getProperty(JAVA_OPTIONS, "-XX:+UseSerialGC").strip().split("\\s+")));
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().retainAll(INHERITED);
    return builder;
  }

  /**
   * Replaces a cache atomically. Running processes keep the old one.
   *
   * @throws UserMistake if the training fails
   */
  void train(AotCache cache) throws IOException {
    // The Java of a killed trainer may still write to that trainer's folder.
    Path scratches = folder.resolve("training");
    Path scratch = Files.createTempDirectory(Files.createDirectories(scratches), "");
    try {
      Path created = cache.fileIn(scratch);
      List<String> options =
          new ArrayList<>(List.of("-XX:AOTCacheOutput=" + created, "-Xlog:aot*=off"));
      if (cache == AotCache.COMMANDS) {
        options.add("-XX:TieredStopAtLevel=1");
      }
      Path errors = scratch.resolve("errors");
      ProcessBuilder training =
          java(options, "io.apexkv.cli.Training", List.of(cache.label(), scratch.toString()));
      if (!Subprocess.run(training.redirectError(errors.toFile())).succeeded()
          || !Files.exists(created)) {
        String reason = Files.readString(errors).lines().findFirst().orElse("Java made no cache");
        throw new UserMistake(
            ExitCodes.FAILED,
            "the training failed: " + reason + ".",
            "Nodes work without it, but start more slowly.");
      }
      // Nodes may run as another user.
      Files.setPosixFilePermissions(created, PosixFilePermissions.fromString("r--r--r--"));
      Files.move(created, cache.fileIn(folder), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Wipe.delete(List.of(scratches));
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
