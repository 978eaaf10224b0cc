package io.apexkv.tools.chaos;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex demo}: shows in half a minute that a cluster loses leaders, but no write. */
@Command(
    name = "demo",
    description = {
      "Shows in half a minute that a cluster can lose its leaders without losing a write.",
      "",
      "While clients write to three nodes, it kills the leader with kill -9, pauses the next one,"
          + " and kills all nodes at once. Then it reads back every acknowledged write, and checks"
          + " the history. On a busy machine it takes longer.",
      "On a terminal it draws a live chart; otherwise it prints a line for each event."
          + " It uses its own directory and ports, and leaves no process behind."
    },
    exitCodeList = {
      "0:No acknowledged write is lost, and the history is linearizable.",
      "1:A write is lost or could not be read back, or the history is not linearizable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex demo", "  NO_COLOR=1 ./apex demo"})
public final class DemoCommand extends ApexCommand {

  @Override
  public Integer call() throws IOException, InterruptedException {
    Screen screen = Screen.of(spec);
    ChaosPlan plan = DemoNemesis.PLAN;
    RunDirectory directory =
        RunDirectory.make("demo", null, null, ChaosPlan.diskBytes(plan.nodes()));
    screen.say("Starting three nodes; this takes a moment.");
    ChaosRun run = new ChaosRun(plan, directory, screen);
    ChaosReport report = screen.terminal() ? runOnTerminal(run, screen) : runInLines(run, screen);
    screen.say("");
    List<PlannedFault> skipped =
        DemoNemesis.SCHEDULE.stream().skip(run.meter.faults().size()).toList();
    if (!skipped.isEmpty()) {
      String why =
          report.passed()
              ? "The nodes were too slow for all steps in " + plan.seconds() + " s."
              : "The demo ended early.";
      screen.say(screen.paint(Style.WARNING, why) + " It left out:");
      skipped.forEach(fault -> screen.say("  " + fault.kind().words()));
    }
    if (!report.passed()) {
      report.printVerdict(screen);
      return ExitCodes.FAILED;
    }
    summary(report, directory, screen);
    return ExitCodes.OK;
  }

  private static ChaosReport runOnTerminal(ChaosRun run, Screen screen)
      throws IOException, InterruptedException {
    boolean fine = screen.unicode();
    try (Canvas canvas = new Canvas(screen)) {
      Consumer<Picture.Scene> display =
          scene -> canvas.draw(new Picture(canvas.width(), screen.colour(), fine).lines(scene));
      return ManagedCluster.test(
          run,
          1,
          ChaosPlan.NODE_OPTIONS,
          false,
          canvas::showCursor,
          cluster -> new DemoNemesis(run, cluster, display));
    }
  }

  private static ChaosReport runInLines(ChaosRun run, Screen screen)
      throws IOException, InterruptedException {
    int[] told = {0};
    Consumer<Picture.Scene> display =
        scene -> {
          List<String> story = scene.story();
          while (told[0] < story.size()) {
            screen.say(story.get(told[0]++));
          }
        };
    return ManagedCluster.test(
        run,
        1,
        ChaosPlan.NODE_OPTIONS,
        false,
        () -> {},
        cluster -> new DemoNemesis(run, cluster, display));
  }

  private static void summary(ChaosReport report, RunDirectory directory, Screen screen) {
    screen.say(
        String.format(Locale.ROOT, "%,d writes were acknowledged, ", report.counts.writes())
            + screen.paint(Style.GOOD, "and all of them are there: nothing was lost."));
    screen.say(
        String.format(
            Locale.ROOT,
            "What the clients saw is linearizable: %,d operations, checked in %s.",
            report.check.operations(),
            Amounts.took(report.check.tookNanos())));
    screen.say("");
    next(screen, "check it yourself", ShellLine.apex("check", ShellLine.file(directory.history())));
    next(screen, "a minute of chaos", ShellLine.apex("chaos"));
    next(screen, "a cluster to try", ShellLine.apex("up"));
    next(screen, "simulated failures", ShellLine.apex("sim", "--seeds", "1..20"));
  }

  private static void next(Screen screen, String what, String line) {
    screen.say("%-20s  %s".formatted(what, screen.paint(Style.BOLD, line)));
  }
}
