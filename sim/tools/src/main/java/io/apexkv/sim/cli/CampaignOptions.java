package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.search.Corpus;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code apex sim} that say which seeds a campaign has, and where they run. */
final class CampaignOptions {

  static final String SEEDS = "--seeds";
  static final String MINUTES = "--minutes";
  static final String DIR = "--dir";
  static final String MERGE = "--merge";
  static final String JOBS = "--jobs";
  static final String SPARK = "--spark";

  private static final BigDecimal MAX_MINUTES = BigDecimal.valueOf(1_000_000);
  private static final BigDecimal MINUTE_NANOS = BigDecimal.valueOf(60_000_000_000L);

  @Option(names = SEEDS, paramLabel = "A..B", description = "Runs the seeds A to B as a campaign.")
  private Optional<String> seeds = Optional.empty();

  @Option(
      names = MINUTES,
      paramLabel = "N",
      description =
          "Runs a campaign of new seeds, and begins none after N minutes. With --seeds it takes"
              + " them from that range.")
  private Optional<String> minutes = Optional.empty();

  @Option(
      names = DIR,
      paramLabel = "DIR",
      description =
          "Keeps the campaign in this folder, with a shrunk scenario for each failure. Resumes the"
              + " campaign that is there. Default: with --minutes a new folder in campaigns/,"
              + " otherwise none.")
  private Optional<Path> dir = Optional.empty();

  @Option(
      names = MERGE,
      paramLabel = "DIR",
      arity = "1..*",
      description =
          "Merges the campaigns in these folders into one report. --dir saves the result.")
  private List<Path> merged = List.of();

  @Option(
      names = JOBS,
      paramLabel = "N",
      description = "Seeds to run at a time. Default: the number of processors.")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = SPARK,
      paramLabel = "MASTER",
      description = "Runs the campaign on Apache Spark, such as spark://HOST:7077.")
  private Optional<String> spark = Optional.empty();

  @Mixin private SearchOptions search = new SearchOptions();

  SearchOptions search() {
    return search;
  }

  /** Whether seeds are to run. */
  boolean hasSeeds() {
    return seeds.isPresent()
        || minutes.isPresent()
        || search.isCorpusOnly()
        || search.revision().isPresent();
  }

  boolean isMerge() {
    return !merged.isEmpty();
  }

  /** Whether the campaign gets a folder. */
  boolean isPersistent() {
    return dir.isPresent() || minutes.isPresent();
  }

  Optional<Path> dir() {
    return dir;
  }

  /** The folders given with {@code --dir} and {@code --merge}. */
  List<Path> folders() {
    return Stream.concat(dir.stream(), merged.stream()).toList();
  }

  Optional<String> spark() {
    return spark;
  }

  /** Validates the options before anything runs. */
  void check(CommandLine line) {
    WrongUse.atLeastOne(line, JOBS, jobs);
    if (dir.isPresent() && dir.get().toString().isEmpty()) {
      throw WrongUse.found(line, DIR + " with an empty name", "the name of a folder");
    }
    var _ = range(line);
    maxNanos(line);
  }

  int jobs() {
    return jobs;
  }

  Optional<SeedRange> range(CommandLine line) {
    if (search.isCorpusOnly()) {
      return Optional.of(new SeedRange(1, Corpus.packaged().size()));
    }
    return seeds.map(text -> SeedRange.parse(line, text));
  }

  /** The time limit after which no seed starts. */
  long maxNanos(CommandLine line) {
    if (minutes.isEmpty()) {
      return CampaignProgress.UNLIMITED;
    }
    String text = minutes.get();
    BigDecimal number = text.matches("[0-9]*\\.?[0-9]+") ? new BigDecimal(text) : BigDecimal.ZERO;
    if (number.signum() == 0 || number.compareTo(MAX_MINUTES) > 0) {
      throw WrongUse.found(
          line,
          MINUTES + " '" + text + "'",
          "a number above 0 and up to " + MAX_MINUTES + ", such as 60 or 0.5");
    }
    return number.multiply(MINUTE_NANOS).longValue();
  }

  /** The sum of the folders of {@code --merge}, which is stored if there is a {@code --dir}. */
  CampaignSummary merge() throws IOException {
    // Merge without the target first, so that a usage error creates no folder.
    CampaignSummary sum = CampaignSummary.merge(CampaignFolder.read(merged));
    if (dir.isEmpty()) {
      return sum;
    }
    try (CampaignFolder target = CampaignFolder.open(dir.get())) {
      return target.merge(merged);
    }
  }
}
