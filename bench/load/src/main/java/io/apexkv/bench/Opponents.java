package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The other systems of a comparison: chooses them, starts them, and gives them their turns. */
final class Opponents {

  private static final int MOST_ROUNDS = 1000;

  /** Between the end of a dying process' connections and its own. */
  private static final long DYING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Prepares a system that has just started. */
  @FunctionalInterface
  interface Entry {
    Turns.Contender prepare(String system, Rival rival) throws IOException;
  }

  @Option(
      names = "--systems",
      split = ",",
      paramLabel = "NAME",
      description = "Compare only with these. Default: all that are installed.")
  private List<String> systems = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Rounds per system and load; the median is reported. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--compile",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "0",
      description = "JIT warm-up time of ApexKV for each load. Default: ${DEFAULT-VALUE}.")
  private int compileSeconds;

  private final List<Rival.Kind> chosen = new ArrayList<>();
  private final Map<String, Rival> running = new LinkedHashMap<>();
  private final Map<String, String> absent = new LinkedHashMap<>();

  /** Chooses the systems that are wanted, installed, and able to take the loads. */
  void choose(Screen screen, List<Rival.Kind> known, Collection<Load> loads) {
    if (rounds < 1 || rounds > MOST_ROUNDS) {
      throw new UserMistake("--rounds is " + rounds + ", expected 1 to 1000.", "3 is usual.");
    }
    OptionRange.require("--compile", compileSeconds, 0, 600);
    for (String system : systems) {
      if (known.stream().noneMatch(kind -> kind.name().equals(system))) {
        throw new UserMistake(
            "--systems has '" + system + "', which is not known.",
            "Known: " + known.stream().map(Rival.Kind::name).collect(Collectors.joining(", ")));
      }
    }
    for (Rival.Kind kind : known) {
      if (!systems.isEmpty() && !systems.contains(kind.name())) {
        continue;
      }
      String reason = whyNot(kind, loads);
      if (reason == null) {
        chosen.add(kind);
        screen.err().println(kind.name() + ": " + kind.setting());
      } else {
        absent.put(kind.name(), reason);
        screen.err().println(kind.name() + " is skipped: " + reason);
      }
    }
  }

  private static @Nullable String whyNot(Rival.Kind kind, Collection<Load> loads) {
    String missing = kind.missing();
    if (missing != null) {
      return "this machine has no " + missing;
    }
    for (Load load : loads) {
      String unfit = kind.unfit(load);
      if (unfit != null) {
        return "it " + unfit;
      }
    }
    return null;
  }

  /** Starts the chosen systems, lets them take turns with ApexKV, and ends them. */
  List<BenchResult> run(
      ProgressLine progress,
      Path directory,
      Map<String, Load> loads,
      Turns.Contender apex,
      Entry entry)
      throws IOException {
    Turns turns = new Turns(apex, (system, failed) -> drop(progress, system, failed));
    try {
      for (Rival.Kind kind : chosen) {
        progress.show("starting " + kind.name());
        try {
          Rival rival = kind.start(directory);
          running.put(kind.name(), rival);
          turns.add(kind.name(), whileRunning(rival, entry.prepare(kind.name(), rival)));
        } catch (IOException failed) {
          drop(progress, kind.name(), failed);
        }
      }
      turns.compileFirst(TimeUnit.SECONDS.toNanos(compileSeconds));
      return turns.run(loads, rounds);
    } finally {
      for (Rival rival : running.values()) {
        rival.close();
      }
    }
  }

  /** A system drops out if one of its processes has died, and that round does not count. */
  private static Turns.Contender whileRunning(Rival rival, Turns.Contender contender) {
    return (name, load) -> {
      BenchResult result;
      try {
        result = contender.run(name, load);
      } catch (IOException failed) {
        rival.requireRunning(DYING_NANOS); // that is then the better reason
        throw failed;
      }
      rival.requireRunning(result.measured().errors() > 0 ? DYING_NANOS : 0);
      return result;
    };
  }

  /** Another system that fails is no reason to lose the figures of those that don't. */
  private void drop(ProgressLine progress, String system, IOException failed) throws IOException {
    Rival gone = running.remove(system);
    String reason = failed.getMessage() + (gone == null ? "" : gone.lastWords());
    absent.put(system, reason);
    progress.say(system + " drops out: " + reason);
    if (gone != null) {
      gone.close(); // so that it takes nothing from the others
    }
  }

  /** By name of a system: why it is not, or not everywhere, in the results. */
  Map<String, String> absent() {
    return absent;
  }
}
