package io.apexkv.cli.process;

import io.apexkv.cli.config.MachineMemory;
import io.apexkv.kernel.base.Nullable;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains the missing caches of a release in the user's cache folder, while a server runs. An
 * archive can't include them, because no two trainings give the same bytes. A separate process does
 * it at a low priority, and outlives a server that exits early. Ctrl-C or systemd stops both.
 */
public final class BackgroundTraining {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTraining.class);

  /** The least spare memory, and the least free disk space. */
  private static final long SPARE_BYTES = 2L << 30;

  /** Between two attempts, if a training fails or Java rejects its result. */
  private static final Duration RETRY_INTERVAL = Duration.ofHours(1);

  /** How many builds keep their caches. */
  private static final int MAX_FOLDERS = 3;

  /** The launcher's name for a build's folder. */
  private static final Pattern BUILD = Pattern.compile("[0-9a-f]+-java-[0-9.]+");

  private BackgroundTraining() {}

  /**
   * Starts the training if the launcher allows it, and this server runs without its cache.
   *
   * @param serverBytes the memory that the server may come to use
   * @param data the server's data directory, if it has one
   */
  public static void startIfNeeded(AotCache cache, long serverBytes, @Nullable Path data) {
    Path folder = AotCache.folder().orElse(null);
    if (folder == null || System.getProperty(CacheTrainer.JAVA_OPTIONS) == null) {
      return;
    }
    // Java shares no classes at all after it has rejected a cache.
    boolean isShared = System.getProperty("java.vm.info", "").contains("sharing");
    boolean exists = Files.exists(cache.fileIn(folder));
    if (exists && !isShared) {
      LOG.info(
          "Java ignores {}, which is corrupt or incompatible with this JVM", cache.fileIn(folder));
    }
    if ((exists && isShared) || wasTried(cache, folder)) {
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("training")
        .start(() -> start(cache, folder, serverBytes, data));
  }

  /** The options that let a server train which this process starts. */
  static List<String> javaOptions() {
    return Stream.of(AotCache.NODE_FILE, CacheTrainer.JAVA_OPTIONS)
        .filter(name -> System.getProperty(name) != null)
        .map(name -> "-D" + name + "=" + System.getProperty(name))
        .toList();
  }

  private static void start(AotCache cache, Path folder, long serverBytes, @Nullable Path data) {
    try {
      String rejection =
          prepare(folder, MachineMemory.detect().availableBytes() - serverBytes, data);
      if (!rejection.isEmpty()) {
        LOG.info("{}; for faster starts, run 'apex train'", rejection);
        return;
      }
      ProcessBuilder trainer =
          CacheTrainer.java(
              Stream.concat(Stream.of("-XX:TieredStopAtLevel=1"), javaOptions().stream()).toList(),
              BackgroundTraining.class.getName(),
              List.of(cache.name(), folder.toString()));
      trainer.command().addAll(0, List.of("nice", "-n", "10"));
      Process process =
          trainer
              .directory(folder.toFile())
              .redirectInput(new File("/dev/null"))
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(folder.resolve(cache.label() + ".log").toFile()))
              .start();
      LOG.info(
          "process {} trains a cache for faster starts in {}, unless another process is training"
              + " it",
          process.pid(),
          folder);
    } catch (IOException failed) {
      LOG.info("can't train a cache: {}; for faster starts, run 'apex train'", failed.toString());
    }
  }

  /** Creates the folder. Returns why no training may run, or an empty text. */
  static String prepare(Path folder, long spareBytes, @Nullable Path data) throws IOException {
    Path existing = folder;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    if (data != null && existing.toRealPath().startsWith(data.toRealPath())) {
      return "the cache folder " + folder + " would be in the data directory";
    }
    if (Math.min(spareBytes, Files.getFileStore(existing).getUsableSpace()) < SPARE_BYTES) {
      return "there is too little memory or disk space to train a cache beside this server";
    }
    Files.createDirectories(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return "";
  }

  /**
   * The trainer's process.
   *
   * @param arguments the name of an {@link AotCache}, and the folder
   */
  public static void main(String[] arguments) throws IOException {
    yieldToServers();
    Path folder = Path.of(arguments[1]);
    try (CacheTrainer trainer = new CacheTrainer(folder)) {
      if (!trainer.tryLock()) {
        return;
      }
      for (AotCache cache : List.of(AotCache.valueOf(arguments[0]), AotCache.COMMANDS)) {
        if (!wasTried(cache, folder)) {
          try {
            trainer.train(cache);
          } finally {
            Files.writeString(marker(cache, folder), "");
          }
        }
      }
      deleteOldSiblings(folder);
    }
  }

  /** If memory runs out, Linux shall kill this process and its children first. */
  private static void yieldToServers() {
    try {
      Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000");
    } catch (IOException otherSystem) {
      // The check for spare memory remains.
    }
  }

  private static Path marker(AotCache cache, Path folder) {
    return folder.resolve(cache.label() + ".tried");
  }

  static boolean wasTried(AotCache cache, Path folder) {
    Instant tried = modified(marker(cache, folder)).toInstant();
    return Duration.between(tried, Instant.now()).abs().compareTo(RETRY_INTERVAL) < 0;
  }

  /** Each upgrade leaves the folder of the previous build behind. */
  static void deleteOldSiblings(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder.resolveSibling("."))) {
      Wipe.delete(
          all.filter(each -> BUILD.matcher(String.valueOf(each.getFileName())).matches())
              .sorted(Comparator.comparing(BackgroundTraining::modified).reversed())
              .skip(MAX_FOLDERS)
              .toList());
    }
  }

  private static FileTime modified(Path file) {
    return FileTime.fromMillis(file.toFile().lastModified());
  }
}
