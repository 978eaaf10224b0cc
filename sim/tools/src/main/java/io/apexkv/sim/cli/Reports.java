package io.apexkv.sim.cli;

import io.apexkv.console.shell.Printable;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Facts;
import io.apexkv.sim.campaign.Determinism;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.GuestWork;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.world.TraceHash;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the report of one simulation run, as text or JSON. */
final class Reports {

  private static final int COLUMNS = 80;

  private Reports() {}

  /** The trace hash as 16 hexadecimal digits. */
  static String hash(RunResult result) {
    return TraceHash.hex(result.traceHash());
  }

  /**
   * Prints the report of one run.
   *
   * @param options the command-line options needed to replay its seed
   */
  static void print(PrintWriter out, RunResult result, List<String> options) {
    counts(out, "faults", result.injected());
    counts(out, "marks", result.marks());
    OverlapReport.printIdle(out, result.idle());
    out.println(
        "operations: "
            + result.acknowledgedWrites()
            + " writes and "
            + result.acknowledgedReads()
            + " reads acknowledged, "
            + result.failed()
            + " failed, "
            + result.unknown()
            + " unknown; in the liveness phase "
            + result.livenessOk()
            + " of "
            + result.livenessOperations()
            + " ok");
    out.println(
        "events: "
            + result.events()
            + " in "
            + Plan.seconds(result.simulatedNanos())
            + " of simulated time");
    out.println("trace hash: " + hash(result));
    if (result.passed()) {
      out.println("verdict: " + (result.undecided() ? "unknown" : "passed"));
    } else {
      out.print(failure(FailedSeed.of(result), options));
    }
  }

  /** Describes a failure, with the commands that reproduce it. */
  static String failure(FailedSeed failure, List<String> options) {
    long seed = failure.seed();
    String what =
        "FAILED seed "
            + seed
            + ", check "
            + failure.check()
            + ", event "
            + failure.event()
            + " at "
            + Plan.seconds(failure.timeNanos())
            + ", trace hash "
            + TraceHash.hex(failure.traceHash())
            + "\n  "
            + failure.message().lines().map(Printable::of).collect(Collectors.joining("\n"))
            + "\n";
    String replay = replay(failure.replaySeed(), failure.replayOptions(options));
    if (options.contains(GuestWork.SIMULATION)) {
      return what + "  replay: " + replay + "\n";
    }
    if (failure.check().equals(Determinism.CHECK)) {
      return what
          + "  again:  "
          + replayTwice(failure.replaySeed(), failure.replayOptions(options))
          + "\n";
    }
    if (!failure.recipe().isEmpty()) { // too long to repeat
      return what
          + "  replay: "
          + replay
          + "\n  add --shrink to minimize it, or --html FILE to draw it\n";
    }
    return what
        + ("  replay: " + replay + "\n")
        + ("  shrink: " + replay + " --shrink\n")
        + ("  look:   " + replay + " --html seed-" + seed + ".html\n");
  }

  /** A command that simulates the same classes as this one. */
  static String apex(String... words) {
    String first = System.getProperty("apex.classesFirst", "");
    String variable = first.isEmpty() ? "" : "APEX_CLASSES_FIRST=" + ShellLine.quoted(first) + " ";
    return variable + ShellLine.apex(words);
  }

  /** The command that replays a seed. */
  static String replay(long seed, List<String> options) {
    return apex("sim", "--seed", Long.toString(seed)) + words(options);
  }

  /** The command that runs a seed twice, and compares the runs. */
  static String replayTwice(long seed, List<String> options) {
    return apex("sim", "--seeds", seed + ".." + seed) + words(options);
  }

  /** Shell-quotes arguments for appending to a command. */
  static String words(List<String> words) {
    return words.stream().map(word -> " " + ShellLine.quoted(word)).collect(Collectors.joining());
  }

  static void counts(PrintWriter out, String title, Map<String, Long> counts) {
    StringBuilder line = new StringBuilder(title).append(':');
    String between = "";
    for (Map.Entry<String, Long> each : counts.entrySet()) {
      String count = each.getKey() + " " + each.getValue();
      line.append(between);
      if (line.length() + 1 + count.length() >= COLUMNS) {
        out.println(line);
        line = new StringBuilder(" ");
      }
      line.append(' ').append(count);
      between = ",";
    }
    out.println(line);
  }

  /** One run as JSON. */
  static String json(RunResult result) {
    Facts json =
        json(
            result.plan().seed(),
            result.passed(),
            result.traceHash(),
            result.events(),
            result.simulatedNanos());
    return (result.passed() ? json : json(FailedSeed.of(result)))
        .addMap("faults", result.injected())
        .addMap("marks", result.marks())
        .addMap("meetings", result.met())
        .addMap("idleFaults", result.idle())
        .json();
  }

  static Facts json(FailedSeed run) {
    Facts json = json(run.seed(), false, run.traceHash(), run.events(), run.simulatedNanos());
    json.add("check", run.check()).add("message", run.message()).add("event", run.event());
    return run.recipe().isEmpty() ? json : json.add("recipe", run.recipe());
  }

  private static Facts json(long seed, boolean passed, long hash, long events, long nanos) {
    Facts json = new Facts().add("seed", seed).add("passed", passed);
    return json.add("traceHash", TraceHash.hex(hash))
        .add("events", events)
        .add("simulatedNanos", nanos);
  }
}
