package io.apexkv.sim.cli;

import static io.apexkv.sim.campaign.GuestWork.CLASS_PATH;
import static io.apexkv.sim.campaign.GuestWork.SIMULATION;
import static io.apexkv.sim.campaign.PlanOptions.FEATURES;
import static io.apexkv.sim.campaign.PlanOptions.KEYSPACES;
import static io.apexkv.sim.campaign.PlanOptions.MEMBERSHIP;
import static io.apexkv.sim.cli.CampaignOptions.DIR;
import static io.apexkv.sim.cli.CampaignOptions.JOBS;
import static io.apexkv.sim.cli.CampaignOptions.MERGE;
import static io.apexkv.sim.cli.CampaignOptions.MINUTES;
import static io.apexkv.sim.cli.CampaignOptions.SEEDS;
import static io.apexkv.sim.cli.CampaignOptions.SPARK;
import static io.apexkv.sim.cli.PageOptions.MUTANT;
import static io.apexkv.sim.cli.ShrinkOptions.SHRINK;

import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.Printable;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.CampaignRefused;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.GuestWork;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.LocalWorkers;
import io.apexkv.sim.campaign.PlanOptions;
import io.apexkv.sim.campaign.SeedWork;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.campaign.Workers;
import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.RecordedRun;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.shrink.Trials;
import io.apexkv.sim.world.SubjectFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code apex sim}: runs simulated clusters with faults, one for each seed, and checks them. */
@Command(
    name = "sim",
    description = "Runs simulated clusters with faults, one for each seed, and checks them.",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = SimCommand.WRONG_USE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All seeds passed, and the campaign tested enough. --shrink then writes nothing.",
      "1:A seed failed, its verdict is unknown, the campaign tested too little or could"
          + " not continue, or the page could not be written.",
      "64:Invalid option or argument.",
      "70:A bug in ApexKV. Please report the printed trace."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./apex sim --changed         before a commit: plans for the changed code",
      "  ./apex sim --seeds 1..200    a campaign",
      "  ./apex sim --minutes 60 --dir night",
      "                               an hour of new seeds; the same line resumes it",
      "  ./apex sim --focus tables --seeds 1..50",
      "                               a campaign on one subsystem",
      "  ./apex sim --search --minutes 10",
      "                               a coverage-guided search",
      "  ./apex sim --corpus          the best plans of earlier searches",
      "  ./apex sim --merge one two   the sum of two campaigns",
      "  ./apex sim --seed 42         one seed: its plan, verdict and trace hash",
      "  ./apex sim --seed 42 --shrink",
      "                               if it fails: finds a small plan that still fails",
      "  ./apex scenario seed-42.scenario",
      "                               runs that plan",
      "  ./apex sim --seed 1 --mutant 10 --html 1.html",
      "                               a seed that finds a planted bug, as a page"
    })
public final class SimCommand implements Callable<Integer> {

  private static final int PASSED = 0;
  private static final int FAILED = 1;
  static final int WRONG_USE = 64;

  static final String SEED = "--seed";
  private static final String JSON = "--json";

  private final SubjectFactory factory;
  private final Path folder;
  private final Installation checkout;
  private final Optional<Workers.Remote> remote;

  @Spec private @Nullable CommandSpec spec;

  @Option(names = SEED, paramLabel = "S", description = "Runs one seed and prints its plan.")
  private @Nullable String seed;

  @Mixin private CampaignOptions campaign = new CampaignOptions();

  @Option(
      names = MEMBERSHIP,
      description =
          "Adds membership changes and permanent server failures to every seed. Default: in"
              + " some seeds.")
  private boolean membership;

  @Option(
      names = FEATURES,
      description =
          "Adds clients of transactions, expiry, scans, watches, leases and locks to every seed."
              + " Default: to some seeds.")
  private boolean features;

  @Option(
      names = KEYSPACES,
      description =
          "Adds quorum keyspaces and their clients to every seed. Default: to some seeds.")
  private boolean keyspaces;

  @Option(
      names = PlanOptions.VARIANT,
      paramLabel = "TEXT",
      description =
          "Fixes parts of each seed's plan, such as groups=2,faults=crash+pause. A search prints"
              + " the variant of each failure.")
  private String variant = "";

  @Option(
      names = PlanOptions.FOCUS,
      paramLabel = "NAME",
      completionCandidates = ProfileNames.class,
      description =
          "Gives every seed the profile of one subsystem: ${COMPLETION-CANDIDATES}. Default: seeds"
              + " take turns.")
  private String focus = "";

  @Mixin private GuestOptions guest = new GuestOptions();

  @Mixin private ShrinkOptions shrink = new ShrinkOptions();

  @Mixin private PageOptions page = new PageOptions();

  @Option(names = JSON, description = "Prints the result as JSON.")
  private boolean json;

  @Mixin private CheckOptions checks = new CheckOptions();

  /** Called by picocli. */
  public SimCommand() {
    this(KernelSubject.FACTORY, Path.of(""), Installation.current(), Optional.empty());
  }

  /** Runs campaigns on remote workers. */
  public SimCommand(Workers.Remote remote) {
    this(KernelSubject.FACTORY, Path.of(""), Installation.current(), Optional.of(remote));
  }

  /**
   * With other kernels, for tests.
   *
   * @param folder where scenarios are written, and the checkout of {@code --changed}
   */
  SimCommand(SubjectFactory factory, Path folder) {
    this(factory, folder, new Installation(folder), Optional.empty());
  }

  private SimCommand(
      SubjectFactory factory, Path folder, Installation checkout, Optional<Workers.Remote> remote) {
    this.checkout = checkout;
    this.remote = remote;
    this.factory = factory;
    this.folder = folder;
  }

  /** Runs this command alone. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SimCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine line = line();
    refuseCombinations(line);
    page.check(line);
    checkVariant(line);
    String one = seed;
    try {
      if (one != null) {
        return runOne(line, one);
      }
      CampaignRun run = new CampaignRun(line, campaign, page, json);
      Optional<String> revision = campaign.search().revision();
      if (revision.isPresent()) {
        ChangedRun aimed = new ChangedRun(line, campaign, run, json);
        return aimed.run(checkout, revision.get(), factory, checks.off(line)) ? PASSED : FAILED;
      }
      return (campaign.isMerge() ? run.merge() : runMany(line, run)) ? PASSED : FAILED;
    } catch (CampaignRefused refused) {
      throw new ParameterException(line, refused.getMessage(), refused);
    }
  }

  private void checkVariant(CommandLine line) {
    if (WrongUse.isGiven(line, PlanOptions.FOCUS) && !ProfileNames.ALL.contains(focus)) {
      throw WrongUse.found(
          line,
          PlanOptions.FOCUS + " '" + Printable.of(focus) + "'",
          "one of " + String.join(", ", ProfileNames.ALL));
    }
    if (!focus.isEmpty() && variant.contains(Variants.FOCUS)) {
      throw WrongUse.found(line, "a focus in both --focus and --variant", "only one of them");
    }
    try {
      if (WrongUse.isGiven(line, PlanOptions.VARIANT)) {
        Variants.parse(0, variant);
      }
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(
          line, Printable.of(String.valueOf(invalid.getMessage())), invalid);
    }
  }

  private void refuseCombinations(CommandLine line) {
    campaign.search().refuseCombinations(line);
    for (String option : List.of(PlanOptions.VARIANT, PlanOptions.FOCUS)) {
      WrongUse.alone(line, option, MERGE, SIMULATION, MEMBERSHIP, FEATURES, KEYSPACES);
    }
    if (seed == null && !campaign.hasSeeds() && !campaign.isMerge()) {
      throw WrongUse.found(
          line, "no seeds", "--changed, --seed S, --seeds A..B, --minutes N or --merge DIR...");
    }
    WrongUse.alone(line, SEED, SEEDS, MINUTES, MERGE, DIR, JOBS, SPARK);
    for (String many : List.of(SEEDS, MINUTES, MERGE)) {
      WrongUse.alone(line, many, SHRINK, MUTANT);
    }
    WrongUse.alone(line, MERGE, SEEDS, MINUTES, JOBS, SPARK, SIMULATION);
    for (String withoutKernels : List.of(MERGE, SIMULATION)) {
      WrongUse.alone(line, withoutKernels, MEMBERSHIP, FEATURES, KEYSPACES, CheckOptions.OPTION);
      WrongUse.alone(line, withoutKernels, SHRINK, ShrinkOptions.SECONDS, ShrinkOptions.RUNS);
    }
    WrongUse.alone(line, SPARK, JOBS);
    WrongUse.needs(line, CLASS_PATH, SIMULATION);
    if (seed != null) {
      WrongUse.alone(line, SIMULATION, MUTANT, JSON, PageFile.OPTION);
    }
    for (String option : List.of(MEMBERSHIP, FEATURES, KEYSPACES)) {
      WrongUse.alone(line, option, MUTANT);
    }
    WrongUse.alone(line, JSON, SHRINK, MUTANT);
    if (shrink.isWanted() && page.isMutantWanted()) {
      throw WrongUse.found(
          line,
          SHRINK + " with " + MUTANT,
          "./apex mutants NAME --shrink, which shrinks the first seed that kills it");
    }
  }

  private int runOne(CommandLine line, String one) throws IOException {
    Trials.Bounds bounds = shrink.bounds(line);
    Set<String> off = checks.off(line);
    long number = SeedRange.seed(line, SEED + " " + one, one, "a whole number of 64 bits");
    if (guest.method().isPresent()) {
      return guest.runOne(line, number) ? PASSED : FAILED;
    }
    if (page.isMutantWanted()) {
      String again = Reports.replay(number, KernelWork.options(plans(), Set.of()));
      PageOptions.OnMutant run = PageOptions.seed(number, plans().variant());
      return page.runMutant(line, "seed " + number, again, off, run) ? PASSED : FAILED;
    }
    return runOnKernels(number, bounds, off);
  }

  private int runOnKernels(long number, Trials.Bounds bounds, Set<String> off) {
    CommandLine line = line();
    Path shrunk = SeedShrink.file(folder, number);
    if (shrink.isWanted()) {
      Shrinking.requirePlace(line, shrunk);
    }
    Plan plan = plans().plan(number);
    PrintWriter out = line.getOut();
    if (!json) {
      out.print(plan.print());
      out.println("profile: " + plans().config(number).overrides().profile().label());
      out.flush();
    }
    List<String> options = KernelWork.options(plans(), off);
    RunResult result;
    boolean written = true;
    if (page.isPageWanted()) {
      RecordedRun run = RecordedRun.of(plan, factory, off);
      result = run.result();
      String replay = Reports.replay(number, options);
      written = page.write(line, run.page(new Origin("Seed " + number, replay, "")));
    } else {
      result = new Run(plan, factory, off).run();
    }
    if (json) {
      out.println(Reports.json(result));
    } else {
      Reports.print(out, result, options);
    }
    out.flush();
    boolean good = written;
    if (shrink.isWanted()) {
      good &= SeedShrink.shrink(line, factory, bounds, result, plans(), off, shrunk);
    }
    return good ? exitCode(result) : FAILED;
  }

  private PlanOptions plans() {
    String focused = Variants.FOCUS + focus + (variant.isEmpty() ? "" : "," + variant);
    return new PlanOptions(membership, features, keyspaces, focus.isEmpty() ? variant : focused);
  }

  /** An unknown verdict counts as a failure. */
  static int exitCode(RunResult result) {
    return result.passed() && !result.undecided() ? PASSED : FAILED;
  }

  private boolean runMany(CommandLine line, CampaignRun run)
      throws IOException, InterruptedException {
    campaign.check(line);
    if (remote.isEmpty() && campaign.spark().isPresent()) {
      throw new CampaignRefused(
          "this program has no Spark. Use ./apex of a checkout, or spark-submit with"
              + " apexkv-spark.jar (docs/guides/campaigns.md)");
    }
    BiFunction<Long, Totals, SeedWork> work = work(line);
    List<Path> classPath = guest.classPath(line);
    try (URLClassLoader classes = guest.loader(line)) {
      // Validate the user's simulation before creating a folder for it.
      guest.method().ifPresent(method -> GuestWork.simulations(method, classes));
      BuildIdentity build = BuildIdentity.running(Installation.current().commit(), classPath);
      return run.run(
          CampaignSummary.empty(build, work.apply(0L, new Totals()).options()),
          (twice, before) ->
              remote.isPresent()
                  ? remote.get().at(campaign.spark(), work.apply(twice, before), classPath)
                  : new LocalWorkers(
                      campaign.jobs(),
                      work.apply(twice, before)
                          .prepare(
                              factory,
                              classes,
                              failure -> CampaignProgress.showShrinking(line.getErr(), failure))));
    }
  }

  /** The work of a campaign, by the seed that must run twice and the resumed totals. */
  private BiFunction<Long, Totals, SeedWork> work(CommandLine line) {
    boolean shrinks = campaign.isPersistent();
    if (!shrinks) {
      WrongUse.needs(line, ShrinkOptions.SECONDS, DIR);
      WrongUse.needs(line, ShrinkOptions.RUNS, DIR);
    }
    Trials.Bounds bounds = shrink.limits(line);
    Set<String> off = checks.off(line);
    Optional<String> method = guest.method();
    return (twice, before) ->
        method.isPresent()
            ? new GuestWork(method.get(), twice, shrinks)
            : campaign
                .search()
                .work(
                    new KernelWork(
                        plans(), off, twice, shrinks ? bounds.runs() : 0, bounds.nanos()),
                    before);
  }

  private CommandLine line() {
    CommandSpec known = spec;
    if (known == null) {
      throw new IllegalStateException("the command line tells a command what it is");
    }
    return known.commandLine();
  }
}
