package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new command, clause kind or input fails this test until a simulated client or host uses it. */
@Tag("full")
@Tag("long")
class EverythingIsSentTest {
  private static final int MAX_RUNS = 8;

  /** The faults that some command or input needs. The others would only take time. */
  private static final List<FaultKind> KINDS =
      List.of(FaultKind.RESTORE, FaultKind.TRANSFER, FaultKind.STOP, FaultKind.PAUSE);

  private final SortedMap<Integer, String> commands = new TreeMap<>();
  private final SortedSet<String> unused = new TreeSet<>();
  private final Clauses clauses = new Clauses();

  @Test
  void kernelsGetEveryCommandClauseKindAndInput() throws IllegalAccessException {
    for (Field field : ClientCommand.class.getFields()) {
      commands.put(field.getInt(null), "command " + field.getName());
    }
    commands.remove(ClientCommand.AUTH); // it ends in the host
    commands.remove(ClientCommand.TXN_STEP); // only servers send it
    unused.addAll(commands.values());
    Stream.of(ClauseKind.values()).forEach(kind -> unused.add("clause " + kind));
    Stream.of(Inputs.class.getMethods())
        .filter(input -> input.getReturnType() == void.class)
        .forEach(input -> unused.add("input " + input.getName()));
    Stream.of(
            "long transaction",
            "key mark kept",
            "key mark gone",
            "time missed",
            "request left unread")
        .forEach(label -> unused.add("mark " + label));

    run(Features.plan(SwarmConfig.of(1, SwarmOption.SMALL_DISKS)));
    small()
        .filter(plan -> plan.cluster().groups() == 2 && plan.seed() % 3 == 0)
        .filter(Needs.any(FaultKind.RESTORE))
        .limit(MAX_RUNS)
        .takeWhile(plan -> unused.contains("command PAUSE_WRITES"))
        .forEach(this::run);
    small(SwarmOption.CROSS_PARTITION)
        .filter(plan -> plan.cluster().groups() == 2)
        .limit(MAX_RUNS)
        .takeWhile(
            plan -> unused.contains("command LONG_READ") || unused.contains("command COUNT_ALL"))
        .forEach(this::run);
    fitting(SwarmOption.LOST_MAJORITY, SwarmOption.KEYSPACES).limit(1).forEach(this::run);
    fitting(SwarmOption.HISTORY).limit(1).forEach(this::run);
    fitting()
        .filter(plan -> plan.shapes().peerBandwidth() > 0)
        .limit(MAX_RUNS)
        .takeWhile(plan -> unused.contains("input receiving"))
        .forEach(this::run);
    fitting(SwarmOption.TRANSACTIONS, SwarmOption.EVERY_ACTIVITY)
        .filter(plan -> KINDS.stream().allMatch(kind -> Needs.any(kind).test(plan)))
        .limit(MAX_RUNS)
        .takeWhile(plan -> !unused.isEmpty())
        .forEach(this::run);
    assertEquals(Set.of(), unused);
  }

  /** Small plans with one group and these ingredients. */
  private static Stream<Plan> fitting(SwarmOption... ingredients) {
    return small(ingredients).filter(plan -> plan.cluster().groups() == 1);
  }

  private static Stream<Plan> small(SwarmOption... ingredients) {
    List<FaultKind> others =
        Stream.of(FaultKind.values())
            .filter(kind -> !KINDS.contains(kind) && !kind.isChange())
            .toList();
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> Features.plan(SwarmConfig.of(seed, ingredients)).without(others))
        .filter(plan -> plan.safetyNanos() <= 6_000_000_000L)
        .filter(plan -> plan.cluster().founders() == 3)
        .map(plan -> plan.with(plan.cluster(), plan.workload().slower(2)))
        .map(plan -> plan.withPhases(plan.safetyNanos(), 1_500_000_000L));
  }

  private void run(Plan plan) {
    SubjectFactory spies =
        new SubjectFactory() {
          @Override
          public byte[] format(Config config, int level) {
            return KernelSubject.FACTORY.format(config, level);
          }

          @Override
          public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
            Subject subject = KernelSubject.FACTORY.boot(config, level, seed, host, lateness);
            Inputs inputs = proxy(Inputs.class, (_, input, words) -> give(subject, input, words));
            return proxy(
                Subject.class,
                (_, method, words) ->
                    method.getName().equals("inputs") ? inputs : call(subject, method, words));
          }
        };
    // Invalid requests do not exercise a command, so they must not count.
    RunResult result = new Run(plan, spies, Set.of("validation")).run();
    assertNull(result.failure());
    result.marks().keySet().forEach(label -> unused.remove("mark " + label));
  }

  private @Nullable Object give(Subject subject, Method input, Object[] words) throws Throwable {
    unused.remove("input " + input.getName());
    if (input.getName().equals("request")) {
      note((ByteBuffer) words[2], (int) words[3], (int) words[4]);
    }
    return call(subject.inputs(), input, words);
  }

  private void note(ByteBuffer frame, int offset, int length) {
    int command = ClientFrame.command(frame, offset);
    unused.remove(commands.getOrDefault(command, "unknown"));
    int payload = offset + ClientFrame.HEADER_BYTES;
    if (command == ClientCommand.COMMAND) {
      command = frame.get(payload + 32);
      payload += 33;
    }
    if (command == ClientCommand.TXN
        && clauses.parse(frame, payload, offset + length - payload, Integer.MAX_VALUE) == null) {
      for (int clause = 0; clause < clauses.count(); clause++) {
        unused.remove("clause " + clauses.kind(clause));
      }
    }
  }

  private static @Nullable Object call(Object target, Method method, Object[] words)
      throws Throwable {
    try {
      return method.invoke(target, words);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
