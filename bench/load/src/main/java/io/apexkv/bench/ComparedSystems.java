package io.apexkv.bench;

import io.apexkv.bench.etcd.ParallelCalls;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Selects, starts and benchmarks the systems that ApexKV is compared with. */
public final class ComparedSystems {

  private static final int MAX_ROUNDS = 1000;

  /** How long a dying process may take to exit after its connections have closed. */
  private static final long EXIT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Prepares a system that has just started. */
  @FunctionalInterface
  public interface Preparer {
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
  private final Map<String, List<Rival>> running = new LinkedHashMap<>();
  private final Map<String, String> absent = new LinkedHashMap<>();

  /** Chooses the systems that are wanted, installed, and able to take the loads. */
  public void choose(Screen screen, List<Rival.Kind> known, Collection<Load> loads) {
    if (rounds < 1 || rounds > MAX_ROUNDS) {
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
      String reason = skipReason(kind, loads);
      if (reason == null) {
        chosen.add(kind);
        screen.err().println(kind.name() + ": " + kind.setting());
      } else if (!systems.isEmpty()) {
        throw new UserMistake(
            ExitCodes.FAILED,
            "--systems has '" + kind.name() + "', but " + reason + ".",
            "Leave it out, or see \"Other systems\" in bench/README.md.");
      } else {
        absent.put(kind.name(), reason);
        screen.err().println(kind.name() + " is skipped: " + reason);
      }
    }
  }

  private static @Nullable String skipReason(Rival.Kind kind, Collection<Load> loads) {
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

  /** Starts the selected systems, measures them and ApexKV in alternation, and stops them. */
  public List<BenchResult> run(
      ProgressLine progress,
      Path directory,
      Map<String, Load> loads,
      Turns.Contender apex,
      Preparer preparer)
      throws IOException {
    Turns turns = new Turns(apex, (system, failed) -> drop(progress, system, failed));
    try {
      for (Rival.Kind kind : chosen) {
        progress.show("starting " + kind.name());
        try {
          turns.add(kind.name(), start(kind, directory, preparer));
        } catch (IOException failed) {
          drop(progress, kind.name(), failed);
        }
      }
      turns.compileFirst(TimeUnit.SECONDS.toNanos(compileSeconds));
      return turns.run(loads, rounds);
    } finally {
      closeAll(running.values().stream().flatMap(List::stream).toList());
    }
  }

  /** Closes every instance even if some fail, as nested try-with-resources statements do. */
  static void closeAll(List<? extends Closeable> instances) throws IOException {
    if (!instances.isEmpty()) {
      try (Closeable _ = instances.getFirst()) {
        closeAll(instances.subList(1, instances.size()));
      }
    }
  }

  private Turns.Contender start(Rival.Kind kind, Path directory, Preparer preparer)
      throws IOException {
    List<Turns.Contender> instances = new ArrayList<>();
    while (instances.size() < kind.instances()) {
      Rival rival = kind.start(directory);
      running.computeIfAbsent(kind.name(), _ -> new ArrayList<>()).add(rival);
      Turns.Contender contender = whileRunning(rival, preparer.prepare(kind.name(), rival));
      instances.add(rival.needsJitWarmUp() ? warmedUp(contender) : contender);
    }
    return instances.size() == 1 ? instances.getFirst() : together(instances);
  }

  /** Runs each load on all instances at once. The median counts, as a quorum omits the slowest. */
  static Turns.Contender together(List<Turns.Contender> instances) {
    return (name, load) -> {
      BenchResult[] results = new BenchResult[instances.size()];
      ParallelCalls.perSecond(
          results.length, results.length, i -> results[i] = instances.get(i).run(name, load));
      return Turns.median(List.of(results));
    };
  }

  /** Gives a baseline the JIT warm-up that ApexKV gets, before its first round of each load. */
  private Turns.Contender warmedUp(Turns.Contender contender) {
    Set<String> warm = new HashSet<>();
    return (name, load) -> {
      if (compileSeconds > 0 && warm.add(name)) {
        contender
            .run(name, load.during(0, TimeUnit.SECONDS.toNanos(compileSeconds)))
            .measured()
            .requireClean();
      }
      return contender.run(name, load);
    };
  }

  /** A system drops out if one of its processes has died, and that round does not count. */
  private static Turns.Contender whileRunning(Rival rival, Turns.Contender contender) {
    return (name, load) -> {
      BenchResult result;
      try {
        result = contender.run(name, load);
      } catch (IOException failed) {
        rival.requireRunning(EXIT_GRACE_NANOS); // a dead process is the better explanation
        throw failed;
      }
      rival.requireRunning(result.measured().errors() > 0 ? EXIT_GRACE_NANOS : 0);
      return result;
    };
  }

  /** Drops a failed system, so that the other systems' results are not lost. */
  private void drop(ProgressLine progress, String system, IOException failed) throws IOException {
    List<Rival> gone = running.getOrDefault(system, List.of());
    running.remove(system);
    String reason =
        failed.getMessage() + gone.stream().map(Rival::lastWords).collect(Collectors.joining());
    absent.put(system, reason);
    progress.say(system + " drops out: " + reason);
    closeAll(gone); // frees its resources for the other systems
  }

  /** Whether a system that was to be measured has failed. */
  public boolean hasDropout() {
    return chosen.stream().map(Rival.Kind::name).anyMatch(absent::containsKey);
  }

  /** By system name: why some or all of its results are missing. */
  public Map<String, String> absent() {
    return absent;
  }

  /** By system name, ApexKV first: what its writes and reads promise. */
  public Map<String, String> guarantees(int apexNodes) {
    Map<String, String> guarantees = new LinkedHashMap<>();
    guarantees.put(BenchRun.NAME, ApexBaseline.guarantee(apexNodes));
    chosen.forEach(kind -> guarantees.put(kind.name(), kind.guarantee()));
    return guarantees;
  }
}
