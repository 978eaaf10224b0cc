package io.apexkv.bench.command;

import io.apexkv.bench.BenchModule;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code apex bench parts}: builds the module {@code bench/parts} and runs it in a separate Java
 * process.
 */
@Command(
    name = "parts",
    description = {
      "Runs JMH microbenchmarks: codecs, checksums, log batches, Raft, apply, the"
          + " engine and simulated events. It shows the time and the allocated bytes of each"
          + " operation.",
      "All parts together take about five minutes. Each runs for a few seconds in its own JVM, so"
          + " the figures are rough. For better ones, give options of JMH after --."
    },
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.FAILED_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {
      "  ./apex bench parts",
      "  ./apex bench parts Engine",
      "  ./apex bench parts Crc -- -f 1 -wi 1 -i 1"
    })
final class PartsCommand extends ApexCommand {

  /** Unless options are given: one JVM each, 3 s to warm up, 5 s measured. */
  private static final List<String> USUAL =
      List.of("-f", "1", "-wi", "3", "-w", "1", "-i", "5", "-r", "1");

  /** JMH's option to end with an exit code if a benchmark fails. */
  private static final String FAIL_ON_ERROR = "-foe";

  @Parameters(
      paramLabel = "PATTERN",
      arity = "0..*",
      description = "A regular expression for names of benchmarks. After --, options of JMH.")
  private List<String> arguments = new ArrayList<>();

  private final BenchModule module;

  /** For the checkout that the launcher is in. */
  PartsCommand() {
    this(Installation.current().root());
  }

  /** For tests: another checkout. */
  PartsCommand(Path home) {
    module = new BenchModule(home, "parts");
  }

  @Override
  public Integer call() throws IOException {
    module.require();
    PartNames.below(module.folder().resolve("src/main/java")).check(patterns());
    return module.build() && BenchModule.run(jmh()) ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /** What stands before the options of JMH; their values look like anything. */
  private List<String> patterns() {
    return arguments.stream().takeWhile(argument -> !argument.startsWith("-")).toList();
  }

  private List<String> jmh() {
    String target = module.folder().resolve("target").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                Subprocess.JAVA,
                "-XX:+UseSerialGC",
                "-cp",
                target + "/classes:" + target + "/lib/*",
                "org.openjdk.jmh.Main",
                "-prof",
                "gc"));
    if (!arguments.contains(FAIL_ON_ERROR)) {
      command.addAll(List.of(FAIL_ON_ERROR, "true")); // else it leaves a row out and is content
    }
    if (arguments.stream().noneMatch(argument -> argument.startsWith("-"))) {
      command.addAll(USUAL);
    }
    command.addAll(arguments);
    return command;
  }
}
