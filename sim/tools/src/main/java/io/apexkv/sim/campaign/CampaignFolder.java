package io.apexkv.sim.campaign;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.apexkv.console.shell.TextInput;
import io.apexkv.sim.scenario.Scenario;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder of a campaign. One process at a time may write it, and any may read it.
 *
 * <pre>
 * campaign.json             the summary: which seeds ran, and their sums
 * first-seed                where a campaign without a range of seeds began
 * lock, unfinished          the writer's lock, and the file that it is writing
 * failures/seed-S.txt       a failure, its build, and the commands that repeat it
 * failures/seed-S.scenario  its shrunk plan
 * </pre>
 *
 * <p>Each file is replaced as a whole, and the files of a failure are on disk before a summary that
 * counts it. Seeds and sums are in one file. So after a crash each seed is either counted once with
 * all its files, or runs again.
 */
public final class CampaignFolder implements Closeable {

  /** The name of the summary's file. */
  public static final String SUMMARY = "campaign.json";

  private static final String FIRST_SEED = "first-seed";
  private static final int MAX_SEED_CHARS = 1024;
  private static final String FAILURES = "failures";
  private static final String LOCK = "lock";
  private static final String UNFINISHED = "unfinished";

  private final Path folder;
  private final FileChannel lock;

  private CampaignFolder(Path folder, FileChannel lock) {
    this.folder = folder;
    this.lock = lock;
  }

  /**
   * Opens a folder for writing, creating it if needed.
   *
   * @throws CampaignRefused if it holds something else, or another campaign has locked it
   */
  public static CampaignFolder open(Path folder) throws IOException {
    if (Files.exists(folder) && !hasSummary(folder) && !isUnused(folder)) {
      throw new CampaignRefused(
          folder + " exists, and is not the folder of a campaign. Name a new or empty folder");
    }
    Files.createDirectories(folder);
    FileChannel lock = FileChannel.open(folder.resolve(LOCK), CREATE, WRITE);
    if (!tryLock(lock)) {
      lock.close();
      throw new CampaignRefused(
          "another campaign runs in " + folder + ". Use another folder, and merge them later");
    }
    return new CampaignFolder(folder, lock);
  }

  private static boolean hasSummary(Path folder) {
    return Files.exists(folder.resolve(SUMMARY));
  }

  /** Whether the folder has only files that a crash before the first summary can leave. */
  private static boolean isUnused(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return false;
    }
    Set<String> own = Set.of(LOCK, UNFINISHED);
    try (Stream<Path> files = Files.list(folder)) {
      return files.allMatch(file -> own.contains(file.getFileName().toString()));
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException inThisProcess) {
      return false;
    }
  }

  /**
   * The summaries of folders, by the folders' names.
   *
   * @throws CampaignRefused if one has no summary, or a damaged one
   */
  public static Map<String, CampaignSummary> read(Collection<Path> folders) throws IOException {
    Map<String, CampaignSummary> summaries = new TreeMap<>();
    for (Path folder : folders) {
      summaries.put(folder.toString(), read(folder));
    }
    return summaries;
  }

  private static CampaignSummary read(Path folder) throws IOException {
    if (!hasSummary(folder)) {
      throw new CampaignRefused(
          "there is no " + folder.resolve(SUMMARY) + ". Name the folder of a campaign");
    }
    Path file = folder.resolve(SUMMARY);
    return SummaryFile.read(file.toString(), Files.readAllBytes(file));
  }

  /**
   * Returns the stored campaign. If there is none, stores and returns {@code wanted}.
   *
   * @throws CampaignRefused if the stored build or options differ from {@code wanted}
   */
  public CampaignSummary resume(CampaignSummary wanted) throws IOException {
    if (!hasSummary(folder)) {
      save(wanted);
      return wanted;
    }
    CampaignSummary stored = read(folder);
    stored.requireCompatible(
        folder.toString(), wanted, "this command", "Use the same ones, or another folder");
    return new CampaignSummary(
        wanted.build(),
        stored.options(),
        stored.totals(),
        stored.elapsedNanos(),
        stored.isUnfinished());
  }

  /**
   * The first seed of a campaign without a range. The summary may lack that seed, if it hung or was
   * being shrunk at a crash.
   *
   * @param proposed is stored and returned if the campaign has no first seed yet
   * @throws CampaignRefused if the stored seed is corrupt
   */
  public long firstSeed(long proposed) throws IOException {
    Path file = folder.resolve(FIRST_SEED);
    if (!Files.exists(file)) {
      replace(file, proposed + "\n");
    }
    try {
      return Long.parseLong(TextInput.read(file, MAX_SEED_CHARS).strip());
    } catch (NumberFormatException | TextInput.NotText damage) {
      throw new CampaignRefused(
          file
              + " is damaged: it holds no seed. Delete it to resume from the lowest seed that"
              + " ended");
    }
  }

  /** Adds the campaigns of other folders to the one that is here, and returns the sum. */
  public CampaignSummary merge(Collection<Path> others) throws IOException {
    Map<String, CampaignSummary> parts = read(others);
    if (hasSummary(folder)) {
      parts.put(folder.toString(), read(folder));
    }
    CampaignSummary sum = CampaignSummary.merge(parts);
    if (!hasSummary(folder)) {
      save(CampaignSummary.empty(sum.build(), sum.options())); // marks it as a campaign folder
    }
    for (Path other : others) {
      copyFailures(other.resolve(FAILURES));
    }
    save(sum);
    return sum;
  }

  private void copyFailures(Path source) throws IOException {
    if (Files.isDirectory(source)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(source, "seed-*")) {
        for (Path file : files) {
          Path target = folder.resolve(FAILURES).resolve(file.getFileName());
          if (!Files.exists(target)) {
            replace(target, Files.readAllBytes(file));
          }
        }
      }
    }
  }

  /** Where the shrunk plan of a seed is kept. */
  public static Path scenario(Path folder, long seed) {
    return folder.resolve(FAILURES).resolve("seed-" + seed + Scenario.ENDING);
  }

  /** Stores the files of a failure. */
  public void saveFailure(FailedSeed failure, BuildIdentity build, String report)
      throws IOException {
    String plan = "";
    if (!failure.scenario().isEmpty()) {
      Path scenario = scenario(folder, failure.seed());
      replace(scenario, failure.scenario() + "\n# build: " + build + "\n");
      plan = "  plan:   " + scenario.getFileName() + ", beside this file\n";
    }
    Path file = folder.resolve(FAILURES).resolve("seed-" + failure.seed() + ".txt");
    replace(file, "build: " + build + "\n" + report + plan);
  }

  /** Replaces the summary. */
  public void save(CampaignSummary summary) throws IOException {
    replace(folder.resolve(SUMMARY), SummaryFile.write(summary));
  }

  private void replace(Path file, String text) throws IOException {
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private void replace(Path file, byte[] bytes) throws IOException {
    Path parent = file.resolveSibling(".");
    if (!Files.isDirectory(parent)) {
      Files.createDirectory(folder.resolve(FAILURES));
    }
    Path unfinished = folder.resolve(UNFINISHED);
    try {
      sync(Files.write(unfinished, bytes));
    } catch (IOException failed) { // a disk-full exception names no file
      throw failed instanceof FileSystemException
          ? failed
          : new FileSystemException(file.toString(), null, failed.getMessage());
    }
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    sync(parent);
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      channel.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
