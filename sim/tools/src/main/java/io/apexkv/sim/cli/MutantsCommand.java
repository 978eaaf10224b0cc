package io.apexkv.sim.cli;

import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.mutants.Hunt;
import io.apexkv.sim.mutants.HuntResult;
import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.mutants.MutantCompiler;
import io.apexkv.sim.mutants.MutantInjector;
import io.apexkv.sim.mutants.Mutants;
import io.apexkv.sim.mutants.Ranges;
import io.apexkv.sim.mutants.Sources;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code apex mutants}: checks that the simulator finds bugs that were planted on purpose. */
@Command(
    name = "mutants",
    description = {
      "Mutation testing: plants bugs in the kernel, one at a time. The simulator must"
          + " find each of them.",
      "",
      "Each mutant runs the same seeds until its designated check catches it: then it is killed."
          + " Other failures do not count. Then it runs 50 seeds without the faults that it needs,"
          + " and must pass them: a kernel that always fails would prove nothing.",
      "",
      "Some bugs are declared rare, and the table says why. Their own scenario may catch them"
          + " instead of a seed.",
      "",
      "By default, each mutant runs one range of seeds. With --html or --json it runs ten"
          + " (1..200, 1001..1200 and so on), and the median counts."
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = MutantsCommand.WRONG_USE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All mutants were killed, and passed without their faults; or --emit or --random"
          + " completed.",
      "1:A mutant survived or failed without its faults, or a file could not be written.",
      "64:Invalid option or argument."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./apex mutants                      all mutants, one range of seeds",
      "  ./apex mutants 27 --seeds 500       one, by number or name, up to 500 seeds",
      "  ./apex mutants --html kills.html    all, ten ranges of seeds, as a page",
      "  ./apex mutants 27 --shrink          finds a small plan that kills it",
      "  ./apex mutants 27 --scenario deposed-leader-reads.scenario",
      "                                      runs that plan with and without the bug",
      "  ./apex mutants --random 100 --seed 7 --dir sample",
      "                                      scores a random sample; can be resumed",
      "  ./apex mutants --emit 27 /tmp/m27   writes classes for APEX_CLASSES_FIRST"
    })
public final class MutantsCommand implements Callable<Integer> {

  static final int ALL_KILLED = 0;
  static final int SOME_NOT = 1;
  static final int WRONG_USE = 64;

  private static final int RARE_SEEDS = 20;

  /** One range has no median to even out bad luck, so it is longer. */
  private static final int ONLY_RANGE_SEEDS = 1000;

  private static final int SAVED_RANGES = 10;

  /** Hunts a mutant over ranges of seeds. */
  interface Hunter {
    HuntResult hunt(Mutant mutant, Ranges ranges, int jobs, Hunt.Progress progress)
        throws InterruptedException;
  }

  private final Hunter hunter;
  private boolean saveFailed;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME|NUMBER",
      arity = "0..*",
      description = "Mutants to run. Default: all.")
  private List<String> chosen = List.of();

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description =
          "Gives up a range after N seeds. Default: 200. If there is only one range: 1000, or 20"
              + " for a rare mutant.")
  private Optional<Integer> givenSeeds = Optional.empty();

  @Option(
      names = "--ranges",
      paramLabel = "N",
      description =
          "Runs N ranges of seeds and shows the median. Default: 1, or 10 with --html or --json.")
  private Optional<Integer> ranges = Optional.empty();

  @Option(
      names = "--harmless-seeds",
      paramLabel = "N",
      defaultValue = "50",
      description =
          "Seeds that a mutant must pass without its faults. They take most of the time. Default:"
              + " ${DEFAULT-VALUE}.")
  private int harmlessSeeds;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Seeds to run at a time. Default: the number of processors.")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Writes the results as a page for a browser; it needs no network.")
  private Optional<Path> html = Optional.empty();

  @Option(
      names = "--json",
      paramLabel = "FILE",
      converter = PathOrDashConverter.class,
      description = "Writes the results of all ranges as JSON; - prints them instead of the table.")
  private Optional<Path> json = Optional.empty();

  @Option(
      names = "--manual",
      paramLabel = "FILE",
      description =
          "Writes each result into the table of this page: docs/reference/mutants.md. With one"
              + " range, the table's seeds run first, so SEEDS is an upper bound.")
  private Optional<Path> manual = Optional.empty();

  @Mixin private SearchComparison comparison = new SearchComparison();

  @Mixin private EmitOptions emit = new EmitOptions();

  @Mixin private MutantShrinkOptions shrinks = new MutantShrinkOptions();

  @Mixin private SampleOptions sample = new SampleOptions();

  /** Made by the command line. */
  public MutantsCommand() {
    hunter = new OnePlanter();
  }

  /** Hunts all mutants with one planter. It is made late, because it needs a compiler. */
  private final class OnePlanter implements Hunter {
    private @Nullable MutantInjector planter;

    @Override
    public HuntResult hunt(Mutant mutant, Ranges ranges, int jobs, Hunt.Progress progress)
        throws InterruptedException {
      if (planter == null) {
        planter = new MutantInjector(new MutantCompiler(Sources.packaged()));
      }
      if (chosen.isEmpty()) { // named mutants were checked with the arguments
        Mutants.requireCompiles(mutant);
      }
      Hunt hunt = new Hunt(planter, mutant, ScenarioFiles::golden, jobs, progress);
      return hunt.hunt(ranges, harmlessSeeds);
    }
  }

  /** With a hunter of its own, for tests. */
  MutantsCommand(Hunter hunter) {
    this.hunter = hunter;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    sample.check(spec.commandLine());
    if (sample.isWanted()) {
      return huntSample();
    }
    if (comparison.isWanted(spec.commandLine())) {
      comparison.run(spec.commandLine(), mutants(), ranges.orElse(1));
      return ALL_KILLED;
    }
    if (emit.isWanted()) {
      emit.run(spec.commandLine(), mutant(emit.name(spec.commandLine())), chosen);
      return ALL_KILLED;
    }
    boolean saves = html.isPresent() || json.isPresent();
    int count = ranges.orElse(saves ? SAVED_RANGES : 1);
    int seeds = givenSeeds.orElse(count == 1 ? ONLY_RANGE_SEEDS : Mutants.SEED_BUDGET);
    atLeastOne("--seeds", seeds);
    atLeastOne("--ranges", count);
    atLeastOne("--jobs", jobs);
    atLeastOne("--harmless-seeds", harmlessSeeds);
    shrinks.check(spec.commandLine());
    html.ifPresent(file -> OutputFile.require(spec.commandLine(), "--html", file));
    json.filter(file -> !printsJson())
        .ifPresent(file -> OutputFile.require(spec.commandLine(), "--json", file));
    if (manual.isPresent()) {
      KillMatrixDoc.require(spec.commandLine(), manual.get());
    }
    List<Mutant> mutants = mutants();
    if (shrinks.isWanted()) {
      return shrinks.run(spec.commandLine(), mutants, seeds, jobs) ? ALL_KILLED : SOME_NOT;
    }
    Ranges all = new Ranges(count, seeds);
    List<HuntResult> verdicts = hunt(mutants, all);
    MutationRunInfo run = MutationRunInfo.now(spec.root().version(), jobs, all);
    save(json.filter(file -> !printsJson()), KillJson.write(run, verdicts) + "\n");
    save(html, KillPage.write(run, verdicts));
    if (printsJson()) {
      spec.commandLine().getOut().println(KillJson.write(run, verdicts));
    }
    boolean good = !saveFailed && verdicts.stream().allMatch(HuntResult::isAsExpected);
    return good ? ALL_KILLED : SOME_NOT;
  }

  private int huntSample() throws IOException {
    Optional<Path> file = json.filter(_ -> !printsJson());
    file.ifPresent(path -> OutputFile.require(spec.commandLine(), "--json", path));
    PrintWriter out = spec.commandLine().getOut();
    String document = sample.run(spec.commandLine(), lines -> print(out, lines));
    if (printsJson()) {
      out.println(document);
    }
    save(file, document + "\n");
    return saveFailed ? SOME_NOT : ALL_KILLED;
  }

  /** Seeds would hardly find a rare mutant, so a quick look leaves it to its scenario soon. */
  private Ranges rangesOf(Mutant mutant, Ranges all) throws IOException {
    if (all.count() > 1) {
      return all;
    }
    int seeds = givenSeeds.isEmpty() && mutant.rare().isPresent() ? RARE_SEEDS : all.seeds();
    return manual.isPresent()
        ? new Ranges(1, seeds, KillMatrixDoc.likelySeeds(Files.readString(manual.get()), mutant))
        : new Ranges(1, seeds);
  }

  private void save(Optional<Path> file, String text) {
    saveFailed |= file.isPresent() && !OutputFile.write(spec.commandLine(), file.get(), text);
  }

  private List<HuntResult> hunt(List<Mutant> mutants, Ranges all)
      throws InterruptedException, IOException {
    PrintWriter out = spec.commandLine().getOut();
    KillTable table = new KillTable(mutants);
    List<HuntResult> verdicts = new ArrayList<>();
    print(out, List.of(table.headline()));
    try (HuntProgress progress = new HuntProgress(spec.commandLine().getErr(), mutants.size())) {
      for (Mutant mutant : mutants) {
        progress.begins();
        HuntResult verdict = hunter.hunt(mutant, rangesOf(mutant, all), jobs, progress);
        progress.clear();
        verdicts.add(verdict);
        print(out, table.rows(verdict));
        if (manual.isPresent()) {
          save(manual, KillMatrixDoc.updated(manual.get(), List.of(verdict)));
        }
      }
    }
    print(out, List.of(KillTable.sum(verdicts)));
    return verdicts;
  }

  /** Prints lines of the table, which gives way to a document on standard output. */
  private void print(PrintWriter out, List<String> lines) {
    if (!printsJson()) {
      lines.forEach(out::println);
      out.flush();
    }
  }

  private boolean printsJson() {
    return json.isPresent() && json.get().toString().equals("-");
  }

  private void atLeastOne(String option, int found) {
    if (found < 1) {
      throw wrong("found " + option + " " + found + ", expected 1 or more");
    }
  }

  private List<Mutant> mutants() {
    if (chosen.isEmpty() || manual.isPresent()) {
      Mutants.requireAllValid();
    }
    if (chosen.isEmpty()) {
      return Mutants.ALL;
    }
    List<Mutant> mutants = new ArrayList<>();
    for (String name : chosen) {
      mutants.add(mutant(name));
    }
    return mutants;
  }

  private Mutant mutant(String name) {
    return MutantName.find(spec.commandLine(), name);
  }

  private ParameterException wrong(String what) {
    return new ParameterException(spec.commandLine(), what);
  }
}
