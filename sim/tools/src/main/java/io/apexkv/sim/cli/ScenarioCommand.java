package io.apexkv.sim.cli;

import io.apexkv.console.text.Paragraph;
import io.apexkv.sim.mutants.MutantRecording;
import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.RecordedRun;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioResult;
import io.apexkv.sim.scenario.ScenarioWriter;
import io.apexkv.sim.scenario.Scenarios;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code apex scenario}: runs stories of clusters step by step, and checks them. */
@Command(
    name = "scenario",
    description = {
      "Runs scenarios: scripted tests of a simulated cluster.",
      "",
      "All checks are on. The command also runs the plans that `./apex sim --seed S --shrink`"
          + " writes.",
      "",
      "A file NAME.trace beside a scenario is its expected trace. If the run gives another trace,"
          + " the command shows the first difference and fails."
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ScenarioCommand.WRONG_USE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:All scenarios passed with their expected traces.",
      "1:A scenario failed, ended before one of its faults, or has another trace. Or a file could"
          + " not be written.",
      "64:Invalid option, name or scenario file.",
      "70:A bug in ApexKV. Please report the printed trace."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./apex scenario                       runs all that come with ApexKV",
      "  ./apex scenario --list                lists them with their titles",
      "  ./apex scenario figure-7-logs --trace runs one and prints what happens",
      "  ./apex scenario my.scenario           runs a file of your own",
      "  ./apex scenario seed-42.scenario --html 42.html",
      "                                        draws a shrunk seed as a page",
      "  ./apex scenario kill.scenario --mutant 27 --html kill.html",
      "                                        the same on a kernel with a bug",
      "  ./apex scenario --update              accepts the new traces"
    })
public final class ScenarioCommand implements Callable<Integer> {

  static final int ALL_GOOD = 0;
  static final int SOME_BAD = 1;
  static final int WRONG_USE = 64;

  private static final String LIST = "--list";
  private static final String TRACE = "--trace";
  private static final String UPDATE = "--update";
  private static final String JSON = "--json";

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME|FILE",
      arity = "0..*",
      description = "Scenarios to run. Default: all that come with ApexKV.")
  private List<String> chosen = List.of();

  @Option(names = LIST, description = "Prints the names and titles.")
  private boolean list;

  @Option(names = TRACE, description = "Prints what happens in each scenario.")
  private boolean trace;

  @Option(
      names = UPDATE,
      description = "Writes new traces as the expected ones. Review them as a text diff.")
  private boolean update;

  @Option(names = JSON, description = "Prints the results as JSON.")
  private boolean json;

  @Mixin private PageOptions page = new PageOptions();

  @Mixin private CheckOptions checks = new CheckOptions();

  private boolean pageFailed;

  /** Made by the command line. */
  public ScenarioCommand() {}

  @Override
  public Integer call() {
    CommandLine line = spec.commandLine();
    WrongUse.alone(
        line, LIST, TRACE, UPDATE, JSON, PageFile.OPTION, PageOptions.MUTANT, CheckOptions.OPTION);
    WrongUse.alone(line, TRACE, JSON);
    WrongUse.alone(line, PageOptions.MUTANT, TRACE, UPDATE, JSON);
    WrongUse.alone(line, CheckOptions.OPTION, UPDATE);
    page.check(line);
    Set<String> off = checks.off(line);
    List<ChosenScenario> all = new ArrayList<>();
    for (String name : chosen.isEmpty() ? ScenarioFiles.names() : chosen) {
      all.add(ChosenScenario.of(line, name));
    }
    if (list) {
      ScenarioTable table = new ScenarioTable(names(all));
      all.forEach(one -> line.getOut().println(table.story(one.scenario())));
      line.getOut().flush();
      return ALL_GOOD;
    }
    List<ChosenScenario> incomplete = all.stream().filter(ScenarioCommand::skipsFaults).toList();
    for (ChosenScenario one : incomplete) {
      Paragraph.warn(
          line.getErr(),
          one.name() + " has faults that begin too late to be injected. Raise its 'safety'.");
    }
    if (page.isPageWanted() || page.isMutantWanted()) {
      requireOne(line, all);
    }
    boolean passed =
        page.isMutantWanted() ? runMutant(line, all.getFirst(), off) : runAll(line, all, off);
    return passed && incomplete.isEmpty() ? ALL_GOOD : SOME_BAD;
  }

  /** The shrinker may end a run before a fault on purpose. */
  private static boolean skipsFaults(ChosenScenario one) {
    return !one.scenario().plan().lateFaults().isEmpty()
        && !one.text().contains(ScenarioWriter.SHRUNK_FROM);
  }

  /** A page shows a plan, in which all is recorded; a script has a trace. */
  private void requireOne(CommandLine line, List<ChosenScenario> all) {
    String option = page.isPageWanted() ? PageFile.OPTION : PageOptions.MUTANT;
    if (all.size() != 1) {
      throw WrongUse.found(line, all.size() + " scenarios with " + option, "one");
    }
    if (page.isPageWanted() && all.getFirst().scenario().isScript()) {
      String expected = "a plan; " + TRACE + " tells what happens in a script";
      throw WrongUse.found(line, "a script with " + option, expected);
    }
  }

  private boolean runMutant(CommandLine line, ChosenScenario one, Set<String> off) {
    PageOptions.OnMutant run =
        (mutant, compiler, checksOff, replay) ->
            MutantRecording.ofScenario(mutant, compiler, one.file(), one.text(), checksOff, replay);
    return page.runMutant(line, "scenario " + one.name(), again(one), off, run);
  }

  private boolean runAll(CommandLine line, List<ChosenScenario> all, Set<String> off) {
    PrintWriter out = line.getOut();
    ScenarioTable table = new ScenarioTable(names(all));
    TraceUpdate updates = new TraceUpdate(line);
    int good = 0;
    List<String> rows = new ArrayList<>();
    if (!json && !trace) {
      out.println(table.headline());
    }
    for (ChosenScenario one : all) {
      long start = System.nanoTime();
      ScenarioResult result = run(line, one, off);
      long millis = (System.nanoTime() - start) / 1_000_000;
      Optional<String> expected = one.expected();
      if (update && result.passed()) {
        updates.accept(one, result.trace());
        expected = Optional.of(result.trace());
      }
      TraceVerdict verdict = TraceVerdict.of(expected, result.trace());
      good += result.passed() && !verdict.differs() ? 1 : 0;
      if (json) {
        rows.add(ScenarioTable.json(result, verdict, millis));
      } else if (trace) {
        out.println("# " + one.scenario().name());
        out.println(result.trace());
        table.problems(result, verdict).forEach(out::println);
      } else {
        table.rows(result, verdict, millis).forEach(out::println);
      }
      out.flush();
    }
    if (json) {
      out.println("[" + String.join(",", rows) + "]");
    } else {
      out.println(good + " of " + all.size() + " scenarios passed");
    }
    out.flush();
    if (update) {
      updates.end();
    }
    return good == all.size() && !updates.hasFailed() && !pageFailed;
  }

  private ScenarioResult run(CommandLine line, ChosenScenario one, Set<String> off) {
    Scenario scenario = one.scenario();
    if (!page.isPageWanted()) {
      return Scenarios.run(scenario, KernelSubject.FACTORY, off);
    }
    RecordedRun run = RecordedRun.of(scenario.plan(), KernelSubject.FACTORY, off);
    String replay = again(one) + CheckOptions.options(off);
    Origin origin = new Origin("Scenario " + scenario.name(), replay, "");
    pageFailed = !page.write(line, run.page(origin));
    return Scenarios.of(scenario, run.result());
  }

  /** The line that runs a scenario again. */
  private static String again(ChosenScenario one) {
    return Reports.apex("scenario", one.name());
  }

  private static List<String> names(List<ChosenScenario> all) {
    return all.stream().map(one -> one.scenario().name()).toList();
  }
}
