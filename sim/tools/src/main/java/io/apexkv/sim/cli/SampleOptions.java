package io.apexkv.sim.cli;

import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.shell.TextInput;
import io.apexkv.console.text.JsonLine;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.mutants.KernelProbes;
import io.apexkv.sim.mutants.random.Labels;
import io.apexkv.sim.mutants.random.Mutation;
import io.apexkv.sim.mutants.random.Mutations;
import io.apexkv.sim.mutants.random.SampleRun;
import io.apexkv.sim.mutants.random.TestPlan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.search.Corpus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code apex mutants} that hunt random mutants instead of planted bugs. */
final class SampleOptions {
  private static final String RANDOM = "--random";
  private static final String ID = "--id";
  private static final String SEED = "--seed";
  private static final String CPU_SECONDS = "--cpu-seconds";
  private static final String DIR = "--dir";
  private static final String PLAN = "--plan";
  private static final String LABELS = "--labels";
  private static final Set<String> OWN = Set.of(RANDOM, ID, SEED, CPU_SECONDS, DIR, PLAN, LABELS);
  private static final int MAX_LABELS_CHARS = 1 << 24;

  @Option(
      names = RANDOM,
      paramLabel = "N",
      description =
          "Samples N mechanical mutations of the kernel instead, hunts each with the plans that"
              + " cover it, and prints the score. Survivors do not change the exit code.")
  private Optional<Integer> count = Optional.empty();

  @Option(names = SEED, paramLabel = "S", description = "Selects the random sample. Default: 1.")
  private long seed = 1;

  @Option(
      names = ID,
      paramLabel = "ID",
      split = ",",
      description = "Hunts the random mutants with these ids instead of a sample.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = CPU_SECONDS,
      paramLabel = "N",
      description = "CPU time limit for each random mutant. Default: 60.")
  private int cpuSeconds = 60;

  @Option(
      names = DIR,
      paramLabel = "DIR",
      description =
          "Saves the coverage and results of random mutants in this folder, and resumes from it."
              + " Several processes may share it.")
  private Optional<Path> folder = Optional.empty();

  @Option(
      names = PLAN,
      paramLabel = "NAME|FILE",
      description =
          "Hunts random mutants with this plan or scenario; repeatable. Default: the corpus and all"
              + " golden scenarios.")
  private List<String> planNames = new ArrayList<>();

  @Option(
      names = LABELS,
      paramLabel = "FILE",
      description =
          "Random mutants that change no promised behaviour: an id and a reason per line. Default:"
              + " the project's model-labelled list.")
  private Optional<Path> labelsFile = Optional.empty();

  boolean isWanted() {
    return count.isPresent() || !ids.isEmpty();
  }

  /** Rejects options that would be ignored. */
  void check(CommandLine line) {
    String mode = count.isPresent() ? RANDOM : ID;
    for (var option : line.getParseResult().matchedOptions()) {
      String name = option.longestName();
      if (!isWanted() && OWN.contains(name)) {
        WrongUse.needs(line, name, RANDOM);
      } else if (!OWN.contains(name) && !name.equals("--json")) {
        WrongUse.alone(line, mode, name);
      }
    }
    if (isWanted() && line.getParseResult().hasMatchedPositional(0)) {
      throw WrongUse.found(line, "a planted bug's name with " + mode, "one of them");
    }
    WrongUse.alone(line, ID, RANDOM, SEED);
    WrongUse.atLeastOne(line, RANDOM, count.orElse(1));
    WrongUse.atLeastOne(line, CPU_SECONDS, cpuSeconds);
  }

  /**
   * Hunts the mutants, and returns the report as JSON.
   *
   * @param text receives the report as text
   */
  String run(CommandLine line, Consumer<List<String>> text) throws IOException {
    Labels labels = labels(line);
    List<TestPlan> plans = plans(line);
    Mutations mutations = new Mutations(KernelProbes.get().classNames());
    List<Mutation> sample = sample(line, mutations);
    BuildIdentity build = BuildIdentity.running(Installation.current().commit(), List.of());
    SampleReport report;
    try (SampleProgress progress = new SampleProgress(line.getErr(), plans.size(), sample.size())) {
      if (folder.isPresent()) {
        Files.createDirectories(folder.get());
      }
      SampleRun run = new SampleRun(mutations, plans, build.fingerprint(), folder, progress);
      report = new SampleReport(run.run(sample, Duration.ofSeconds(cpuSeconds)), labels);
    } catch (IOException failed) {
      throw WrongUse.found(
          line, DIR + " " + folder.orElseThrow(), "a writable folder: " + FileProblem.of(failed));
    }
    text.accept(report.lines(count.isEmpty()));
    if (count.isPresent()) {
      text.accept(
          List.of(
              "Seed "
                  + seed
                  + ", "
                  + mutations.size()
                  + " possible mutants, "
                  + plans.size()
                  + " plans, at most "
                  + cpuSeconds
                  + " s of CPU each.",
              "To rerun a mutant: " + ShellLine.apex("mutants", ID, "ID")));
    }
    return JsonLine.object(
        json -> {
          json.writeStringProperty("commit", build.commit());
          json.writeStringProperty("fingerprint", build.fingerprint());
          count.ifPresent(_ -> json.writeNumberProperty("seed", seed));
          json.writeNumberProperty("population", mutations.size());
          json.writeNumberProperty("plans", plans.size());
          json.writeNumberProperty("cpuSeconds", cpuSeconds);
          report.write(json);
        });
  }

  private List<Mutation> sample(CommandLine line, Mutations mutations) {
    if (count.isEmpty()) {
      String expected =
          "an id that " + RANDOM + " printed; an id changes with the text of its line";
      return ids.stream()
          .distinct()
          .map(
              id ->
                  mutations
                      .find(id)
                      .orElseThrow(() -> WrongUse.found(line, ID + " " + id, expected)))
          .toList();
    }
    if (count.get() > mutations.size()) {
      throw WrongUse.found(
          line,
          RANDOM + " " + count.get(),
          "at most " + mutations.size() + ", the number of possible mutants");
    }
    return mutations.sample(count.get(), seed);
  }

  private List<TestPlan> plans(CommandLine line) {
    Map<String, TestPlan> known = new LinkedHashMap<>();
    for (SwarmConfig config : Corpus.packaged()) {
      String name = "corpus-" + (known.size() + 1);
      known.put(name, new TestPlan(name, config));
    }
    for (String name : ScenarioFiles.names()) {
      known.put(name, new TestPlan(name, ScenarioFiles.golden(name).orElseThrow()));
    }
    return planNames.isEmpty()
        ? List.copyOf(known.values())
        : planNames.stream().map(name -> plan(line, name, known)).toList();
  }

  private static TestPlan plan(CommandLine line, String name, Map<String, TestPlan> known) {
    Matcher variant = TestPlan.VARIANT.matcher(name);
    if (variant.matches()) {
      TestPlan parent = plan(line, variant.group(1), known);
      if (parent.isScript()) {
        throw WrongUse.found(line, PLAN + " " + name, parent.name() + "; scripts have no variants");
      }
      return parent.variant(Integer.parseInt(variant.group(2)));
    }
    TestPlan plan = known.get(name);
    return plan != null ? plan : new TestPlan(name, ScenarioFile.read(line, Path.of(name)).text());
  }

  private Labels labels(CommandLine line) throws IOException {
    if (labelsFile.isEmpty()) {
      return Labels.packaged();
    }
    try {
      return new Labels(TextInput.read(labelsFile.get(), MAX_LABELS_CHARS));
    } catch (IOException unreadable) {
      throw new ParameterException(
          line, labelsFile.get() + " can't be read: " + FileProblem.of(unreadable));
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(line, labelsFile.get() + ", " + invalid.getMessage());
    }
  }
}
