package io.apexkv.cli.chaos;

import io.apexkv.cli.command.ApexCommand;
import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.text.Style;
import io.apexkv.sim.cli.shell.ShellLine;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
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
      "On a terminal it draws a moving picture; otherwise it prints a line for each event. It uses"
          + " its own directory and ports, and leaves no process behind."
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
    RunDirectory directory = RunDirectory.make("demo", null, null, DemoRun.DISK_BYTES);
    screen.say("Starting three nodes; this takes a moment.");
    DemoRun.Result result =
        screen.terminal() ? runOnTerminal(directory, screen) : runInLines(directory, screen);
    summary(result, directory, screen);
    return result.passed() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private static DemoRun.Result runOnTerminal(RunDirectory directory, Screen screen)
      throws IOException, InterruptedException {
    boolean fine = screen.unicode();
    try (Canvas canvas = new Canvas(screen)) {
      DemoRun.Show show =
          scene -> canvas.draw(new Picture(canvas.width(), screen.colour(), fine).lines(scene));
      return new DemoRun(directory, show).run(canvas::showCursor);
    }
  }

  private static DemoRun.Result runInLines(RunDirectory directory, Screen screen)
      throws IOException, InterruptedException {
    int[] told = {0};
    DemoRun.Show show =
        scene -> {
          List<String> story = scene.story();
          while (told[0] < story.size()) {
            screen.say(story.get(told[0]++));
          }
        };
    return new DemoRun(directory, show).run(() -> {});
  }

  private static void summary(DemoRun.Result result, RunDirectory directory, Screen screen) {
    screen.say("");
    if (!result.leftOut().isEmpty()) {
      String why =
          result.fall() == null
              ? "The nodes were too slow for all steps in " + DemoRun.MOST_SECONDS + " s."
              : "The demo ended early.";
      screen.say(screen.paint(Style.WARNING, why) + " It left out:");
      result.leftOut().forEach(step -> screen.say("  " + step));
    }
    screen.say(
        String.format(Locale.ROOT, "%,d writes were acknowledged, ", result.acknowledged())
            + (result.passed()
                ? screen.paint(Style.GOOD, "and all of them are there: nothing was lost.")
                : screen.paint(
                    Style.BAD,
                    String.format(
                        Locale.ROOT,
                        "%,d could be read back, and %,d were lost.",
                        result.readBack(),
                        result.lost()))));
    screen.say(
        String.format(
            Locale.ROOT,
            "What the clients saw is %s: %,d operations, checked in %s.",
            result.check().verdictWords(),
            result.check().operations(),
            Amounts.took(result.check().tookNanos())));
    result.check().explanation().forEach(line -> screen.say("  " + line));
    if (result.fall() != null) {
      screen.say(
          "Node "
              + result.fall().node()
              + " ended by itself, with exit code "
              + result.fall().exitCode()
              + ":");
      result.fall().lastWords().forEach(line -> screen.say("  " + line));
    }
    if (!result.passed()) {
      screen.say("History and logs: " + ClusterFiles.shown(directory.root()));
      return;
    }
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
