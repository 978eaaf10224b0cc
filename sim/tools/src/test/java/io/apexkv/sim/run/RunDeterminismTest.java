package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.cli.SimCommand;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.TraceHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The same seed gives the same trace hash here and in a fresh JVM that differs in all that should
 * not matter: locale, time zone, charset, collector, and interpretation instead of compilation.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("long")
class RunDeterminismTest {

  /** It has clients of many features, and faults of many kinds, in a small cluster. */
  private static final long SEED =
      LongStream.iterate(1, seed -> seed + 1)
          .mapToObj(Features::plan)
          .filter(plan -> ExtraWorkload.USUAL.stream().allMatch(plan.workload()::has))
          .filter(plan -> plan.enabled().size() >= 12 && plan.cluster().nodes() == 3)
          .filter(plan -> plan.cluster().groups() <= 2 && !plan.cluster().hasFewChunks())
          .filter(plan -> plan.keyspaces().isEmpty() && !plan.changesCluster())
          // In a fifth of the time, damage leaves no traffic for the other faults.
          .filter(plan -> !plan.enabled().contains(FaultKind.DAMAGE))
          .findFirst()
          .orElseThrow()
          .seed();

  // Not static: the JVM of DenseRun would run it too.
  private final RunResult here =
      new Run(Features.plan(SEED), KernelSubject.FACTORY, Set.of()).run();

  @Test
  void aFreshJvmOfAnotherKindGivesTheSameHash() throws Exception {
    String json = inFreshJvm("-Xmixed", SimCommand.class, "--json", "--seed", "" + SEED);
    String expected = "\"traceHash\":\"" + TraceHash.hex(here.traceHash()) + "\"";
    assertTrue(json.contains(expected), () -> "expected " + expected + " in " + json);
    assertTrue(json.contains("\"events\":" + here.events()), json);
  }

  @Test
  void theInterpreterGivesTheSameHash() throws Exception {
    RunResult dense = DenseRun.run();
    assertNull(dense.failure());
    assertTrue(dense.plan().workload().transactionClients() > 0);
    here.injected()
        .forEach(
            (kind, times) ->
                assertTrue(times == 0 || dense.injected().getOrDefault(kind, 0L) > 0, kind));
    String output = inFreshJvm("-Xint", DenseRun.class);
    String expected = DenseRun.summary(dense);
    assertTrue(output.contains(expected), () -> "expected " + expected + " in " + output);
  }

  /**
   * All clients and faults of the seed in a fifth of its time, because the interpreter needs
   * minutes for the whole seed. Faults begin earlier and overlap more.
   */
  static final class DenseRun {
    private static final int FACTOR = 5;

    /** At the rate of the seed, a run this short may have none. */
    private static final int DUPLICATES_IN_A_MILLION = 100_000;

    private DenseRun() {}

    public static void main(String[] arguments) {
      System.out.println(summary(run()));
    }

    static String summary(RunResult result) {
      return result.events() + " events, hash " + TraceHash.hex(result.traceHash());
    }

    static RunResult run() {
      Plan plan = Features.plan(SEED);
      long safetyNanos = plan.safetyNanos() / FACTOR;
      Plan dense =
          plan.withFaults(plan.faults().stream().map(fault -> earlier(fault, safetyNanos)).toList())
              .withPhases(safetyNanos, plan.livenessNanos() / 4);
      return new Run(dense, KernelSubject.FACTORY, Set.of()).run();
    }

    private static Fault earlier(Fault fault, long mostNanos) {
      long at = fault.atNanos() / FACTOR;
      long until = at + Math.min(fault.untilNanos() - fault.atNanos(), mostNanos);
      return new Fault(
          fault.kind(),
          at,
          until,
          fault.nodes(),
          fault.group(),
          fault.clients(),
          fault.kind() == FaultKind.DUPLICATE ? DUPLICATES_IN_A_MILLION : fault.magnitude());
    }
  }

  private static String inFreshJvm(String mode, Class<?> main, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(
        List.of(
            mode,
            "-XX:+UseParallelGC",
            "-Duser.language=tr",
            "-Duser.country=TR",
            "-Duser.timezone=Pacific/Chatham",
            "-Dfile.encoding=ISO-8859-1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(5, TimeUnit.MINUTES));
    assertEquals(0, process.exitValue(), output);
    return output;
  }
}
