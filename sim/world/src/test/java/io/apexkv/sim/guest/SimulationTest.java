package io.apexkv.sim.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.GuestPlanner;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a guest is promised, and that each check can fail. */
@Tag("full")
class SimulationTest {

  /** A plan without faults. */
  private static final String CALM = "safety 100ms\n";

  private static final Duration TIMEOUT = Duration.ofMillis(50);

  @TempDir Path folder;

  private Simulation<Object, Toy> toys(Consumer<Toy> atStart) {
    return Simulation.<Object, Toy>of("toy", node -> new Toy(node, atStart)).pagesIn(folder);
  }

  private static Counterexample fails(String check, Executable run) {
    Counterexample found = assertThrows(Counterexample.class, run);
    assertEquals(check, found.check(), found.getMessage());
    return found;
  }

  private static void assertSays(String part, Throwable failure) {
    assertTrue(String.valueOf(failure.getMessage()).contains(part), failure.getMessage());
  }

  @Test
  void messagesWaitForTheFirstConnectionAndReachTheSenderToo() {
    toys(toy -> toy.node.broadcast(toy.node.id()))
        .eventually("all heard", all -> all.stream().allMatch(toy -> toy.heard.size() == 3))
        .replay(CALM);
  }

  @Test
  void onlyTheNewestMessagesWaitAndTheyGetCredit() {
    toys(toy -> {
          for (int i = 0; i < 1100 && toy.node.id() == 1; i++) {
            toy.node.send(2, i);
          }
        })
        .eventually("76 to 1099", all -> all.get(1).heard.size() == 1024)
        .eventually("oldest", all -> all.get(1).heard.getFirst().equals(76))
        .replay(CALM + "credit 64KiB");
  }

  @Test
  void noiseShrinksToTheOneMessageThatMustArriveTwice() {
    Simulation<Object, Toy> simulation =
        toys(toy -> toy.every(20, () -> toy.node.broadcast(toy.node.random(Integer.MAX_VALUE))))
            .nodes(2)
            .timeout(Duration.ofMillis(10))
            .invariant("once", all -> all.stream().allMatch(toy -> isNew(toy.heard)));
    Counterexample found = fails("once", () -> simulation.run(1, 50));
    List<String> faults =
        found.plan().lines().filter(line -> line.matches("(fault|strike) .*")).toList();
    assertEquals(1, faults.size(), found.plan());
    assertTrue(faults.getFirst().matches("strike duplicate message from . to . number \\d+ by .*"));
    assertSays("; node 1: heard ", found);
    fails("once", () -> simulation.replay(found.plan()));
    assertEquals(
        found.getMessage(), fails("once", () -> simulation.run(found.seed())).getMessage());
    simulation.without(FaultKind.DUPLICATE).run(found.seed());
  }

  private static boolean isNew(List<Object> heard) {
    return heard.isEmpty() || heard.indexOf(heard.getLast()) == heard.size() - 1;
  }

  @Test
  void aMessageThatChangesAfterItWasSentIsFound() {
    Simulation<Object, Toy> simulation =
        toys(
            toy -> {
              List<String> log = new ArrayList<>(List.of("a"));
              toy.node.broadcast(log);
              log.add("b");
            });
    assertSays("[a] was sent", fails("immutable-messages", () -> simulation.replay(CALM)));
  }

  private record Parcel(Object content) {}

  /** Ways to carry bytes that {@code toString} does not show. */
  private static List<Function<byte[], Object>> wrappings() {
    return List.of(
        bytes -> bytes,
        Parcel::new,
        ByteBuffer::wrap,
        bytes -> new byte[][] {bytes},
        bytes -> new Parcel(List.of(Map.of("key", Optional.of(bytes)), new Object())));
  }

  @Test
  void bytesThatChangeInsideAMessageAreFound() {
    for (Function<byte[], Object> wrap : wrappings()) {
      Simulation<Object, Toy> simulation =
          toys(
              toy -> {
                byte[] bytes = {1};
                toy.node.broadcast(wrap.apply(bytes));
                bytes[0]++;
              });
      assertSays("its content changed", fails("immutable-messages", () -> simulation.replay(CALM)));
    }
  }

  @Test
  void twoRunsMustSendTheSameContentButNotTheSameObjects() {
    byte[] starts = {0};
    assertSays(
        "One run sends 1 where the other sends ",
        fails("determinism", () -> toys(toy -> toy.node.broadcast(++starts[0])).run(1)));
    for (Function<byte[], Object> wrap : wrappings()) {
      toys(toy -> toy.node.broadcast(wrap.apply(new byte[] {1}))).run(1);
      Simulation<Object, Toy> leaks =
          toys(toy -> toy.node.broadcast(wrap.apply(new byte[] {++starts[0]})));
      fails("determinism", () -> leaks.run(1));
    }
  }

  @Test
  void everyKindOfStormEndsAtTheBound() {
    List<Consumer<Toy>> storms =
        List.of(
            toy -> toy.every(0, () -> {}),
            toy -> toy.every(10, () -> Collections.nCopies(100, "").forEach(toy.node::broadcast)),
            toy -> doubles(action -> toy.node.after(Duration.ZERO, action)),
            toy -> doubles(toy.node.file()::sync));
    for (Consumer<Toy> storm : storms) {
      Simulation<Object, Toy> simulation = toys(storm).eventBound(5000);
      assertSays("more than 5000 ", fails("event-bound", () -> simulation.replay(CALM)));
    }
    Simulation<Object, Toy> writes =
        toys(toy -> toy.every(10, () -> toy.node.file().write(0, new byte[64 << 10])));
    assertSays("1000 events", fails("event-bound", () -> writes.eventBound(1000).replay(CALM)));
  }

  private static void doubles(Consumer<Runnable> later) {
    later.accept(() -> doubles(later));
    later.accept(() -> doubles(later));
  }

  @Test
  void shrinkingAStormHasABudgetOfEvents() {
    int[] starts = {0};
    Simulation<Object, Toy> simulation =
        toys(toy -> {
              if (++starts[0] > 5) { // only after crashes, so the plan is hard to shrink
                toy.every(0, () -> {});
              }
            })
            .eventBound(5000)
            .statefulInvariant(
                "a new run",
                () -> {
                  starts[0] = 0;
                  return _ -> true;
                });
    assertSays(
        "runs, the limit",
        fails("event-bound", () -> simulation.shrinkRuns(Integer.MAX_VALUE).run(1, 20)));
  }

  @Test
  void anInterruptEndsTheSeeds() {
    try {
      assertThrows(
          CancellationException.class,
          () -> toys(_ -> Thread.currentThread().interrupt()).run(1, 3));
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  @Test
  void anAnswerThatRefusesIsNoProgress() {
    Simulation<Object, Toy> simulation = toys(_ -> {}).initially("x", 0);
    simulation.clients(1, client -> writesForever(client, ClientHistory.Write::failed));
    assertSays("no operation ends with ok", fails("progress", () -> simulation.replay(CALM)));
    simulation.clients(1, client -> writesForever(client, ClientHistory.Write::ok));
    Simulation.Passed passed = simulation.replay(CALM);
    assertEquals(passed.answers(), passed.successes());
    assertEquals(0, passed.idleRuns());
  }

  private static void writesForever(
      ClientContext<Object> client, Consumer<ClientHistory.Write> end) {
    ClientHistory.Write write = client.history().write("x", 1);
    client.ask(1, "write", TIMEOUT, _ -> end.accept(write), write::unknown);
    client.after(TIMEOUT.multipliedBy(2), () -> writesForever(client, end));
  }

  @Test
  void clientsThatStopEarlyAreCountedAndMustHaveSucceededOnce() {
    Simulation<Object, Toy> simulation = toys(_ -> {}).initially("x", 0);
    simulation.clients(1, client -> client.ask(1, "be silent", TIMEOUT, _ -> {}, () -> {}));
    assertSays("tested nothing", fails("progress", () -> simulation.run(1, 3)));
    simulation.clients(1, client -> client.history().read("x").ok(0));
    assertEquals(3, simulation.run(1, 3).idleRuns());
  }

  private Simulation<Object, Toy> writesAndReads(Object written, Object read) {
    return toys(_ -> {})
        .clients(
            1,
            client -> {
              client.history().write("x", written).ok();
              client.history().read("x").ok(read);
            });
  }

  record Defensive(ByteBuffer content) {
    @Override
    public ByteBuffer content() {
      return content.asReadOnlyBuffer();
    }
  }

  @Test
  void aHistoryComparesBytesByTheirContents() {
    List<Function<byte[], Object>> wrappings = new ArrayList<>(wrappings().subList(0, 4));
    wrappings.add(bytes -> new Parcel(List.of(Map.of("key", Optional.of(ByteBuffer.wrap(bytes))))));
    wrappings.add(bytes -> new Defensive(ByteBuffer.wrap(bytes)));
    for (Function<byte[], Object> wrap : wrappings) {
      Object written = wrap.apply(new byte[] {1, 0});
      writesAndReads(written, wrap.apply(new byte[] {1, 0})).replay(CALM);
      Simulation<Object, Toy> wrong = writesAndReads(written, wrap.apply(new byte[] {0, 31}));
      assertSays("0x001f", fails("linearizable", () -> wrong.replay(CALM)));
    }
  }

  @Test
  void aHistoryIgnoresTheOrderOfSetsAndMapsButNotOfLists() {
    NavigableMap<String, Integer> map = new TreeMap<>(Map.of("a", 1, "b", 2));
    writesAndReads(new Parcel(map), new Parcel(map.descendingMap())).replay(CALM);
    writesAndReads(map.keySet(), map.descendingKeySet()).replay(CALM);
    fails("linearizable", () -> writesAndReads(List.of(1, 2), List.of(2, 1)).replay(CALM));
  }

  @Test
  void anInvariantSeesTheClockOfAPausedNodeRun() {
    Set<Long> readings = new TreeSet<>();
    toys(toy -> toy.every(5, () -> {}))
        .invariant(
            "reads the clock of node 3",
            all -> {
              all.stream()
                  .filter(toy -> toy.node.id() == 3)
                  .forEach(toy -> readings.add(toy.node.monotonicNanos()));
              return true;
            })
        .replay(CALM + "fault pause on 3 from 30ms until 90ms");
    List<Long> nanos = List.copyOf(readings);
    assertTrue(nanos.size() > 10);
    for (int i = 1; i < nanos.size(); i++) {
      assertTrue(nanos.get(i) - nanos.get(i - 1) < 25_000_000, nanos.toString());
    }
  }

  @Test
  void aTimerThatMeansNeverDoesNotFire() {
    toys(toy -> {
          toy.node.after(Duration.ofNanos(Long.MAX_VALUE), () -> toy.leads = true);
          toy.node.after(Duration.ofSeconds(Long.MAX_VALUE), () -> toy.leads = true);
        })
        .invariant("never", all -> all.stream().noneMatch(toy -> toy.leads))
        .replay("\uFEFF" + CALM);
  }

  @Test
  void whatAGuestThrowsIsTheCause() {
    Counterexample thrown =
        fails("IllegalArgumentException", () -> toys(toy -> toy.node.send(4, "")).run(1));
    assertInstanceOf(IllegalArgumentException.class, thrown.getCause());
    assertSays("nodes have the ids 1 to 3, there is no 4", thrown);
    assertSays("to 0 faults", thrown);
    fails("AssertionFailedError", () -> toys(_ -> assertEquals(1, 2)).replay(CALM));
    Simulation<Object, Toy> recurses =
        toys(
            _ -> {
              throw new StackOverflowError();
            });
    fails("StackOverflowError", () -> recurses.replay(CALM));
  }

  @Test
  void stateOutsideTheRunIsFound() {
    int[] starts = {0};
    fails("determinism", () -> toys(toy -> toy.every(++starts[0] + 50, () -> {})).run(1));
  }

  @Test
  void aStatefulInvariantSeesWhatACrashForgets() {
    int[] made = {0};
    Simulation<Object, Toy> simulation =
        toys(toy -> toy.every(10, () -> toy.heard.add("")))
            .nodes(1)
            .statefulInvariant(
                "never back",
                () -> {
                  made[0]++;
                  int[] most = {0};
                  return all -> {
                    most[0] = Math.max(most[0], all.getFirst().heard.size());
                    return most[0] == all.getFirst().heard.size();
                  };
                });
    simulation.replay("nodes 1\n" + CALM);
    simulation.replay("nodes 1\n" + CALM);
    assertEquals(2, made[0]);
    fails("never back", () -> simulation.replay("nodes 1\n" + CALM + "fault crash on 1 from 50ms"));
  }

  @Test
  void whatNeverHappensIsFound() {
    fails(
        "hears",
        () -> toys(_ -> {}).eventually("hears", all -> !all.get(0).heard.isEmpty()).replay(CALM));
    fails("progress", () -> toys(_ -> {}).clients(1, SimulationTest::askInVain).replay(CALM));
  }

  private static void askInVain(ClientContext<Object> client) {
    client.ask(1, "be silent", TIMEOUT, _ -> {}, () -> askInVain(client));
  }

  @Test
  void aClientGetsOneAnswerOrItsTimeout() {
    List<Object> told = new ArrayList<>();
    Consumer<ClientContext<Object>> asks =
        client -> {
          client.ask(2, "hello", TIMEOUT, told::add, () -> told.add("late hello"));
          client.ask(2, "be silent", TIMEOUT, told::add, () -> told.add("silence"));
        };
    Simulation.Passed passed =
        toys(_ -> {})
            .clients(1, client -> client.after(TIMEOUT, () -> asks.accept(client)))
            .replay(CALM);
    assertEquals(List.of("hello at 2", "silence"), told);
    assertEquals(1, passed.answers());
  }

  @Test
  void anUnknownWriteMayBeSeenAndAFailedOneMayNot() {
    seesWrite(ClientHistory.Write::ok).replay(CALM);
    seesWrite(ClientHistory.Write::unknown).replay(CALM);
    assertSays(
        "x is not linearizable: \"read of 7\" of client 1",
        fails("linearizable", () -> seesWrite(ClientHistory.Write::failed).replay(CALM)));
  }

  private Simulation<Object, Toy> seesWrite(Consumer<ClientHistory.Write> end) {
    return toys(_ -> {})
        .clients(
            1,
            client -> {
              client.history().read("x").ok(null);
              end.accept(client.history().write("x", 7));
              client.history().read("x").ok(7L);
            });
  }

  @Test
  void aSyncedWriteSurvivesAndAnotherOneIsLostOrTorn() {
    assertEquals(new TreeSet<>(List.of("kept")), afterPowerLoss(true));
    assertEquals(new TreeSet<>(List.of("kept", "lost", "torn")), afterPowerLoss(false));
  }

  /** What became of a write across two pages, with the luck of several seeds. */
  private Set<String> afterPowerLoss(boolean syncs) {
    byte[] written = new byte[5000];
    Arrays.fill(written, (byte) 1);
    Set<String> fates = new TreeSet<>();
    for (int seed = 1; seed <= 12; seed++) {
      int[] starts = {0};
      toys(toy -> {
            DurableFile file = toy.node.file();
            if (starts[0]++ == 0) {
              file.write(100, written);
              if (syncs) {
                file.sync(() -> {});
              }
              return;
            }
            byte[] found = file.read(100, written.length);
            boolean isLost = Arrays.equals(found, new byte[found.length]);
            fates.add(Arrays.equals(found, written) ? "kept" : isLost ? "lost" : "torn");
          })
          .nodes(1)
          .replay("seed " + seed + "\nnodes 1\n" + CALM + "fault power-loss on 1 from 50ms");
    }
    return fates;
  }

  /** A sync that is called while another one is under way must not end with that one. */
  @Test
  void underAllFaultsNoSyncedNumberIsForgotten() {
    for (int seed = 1; seed <= 10; seed++) {
      int[] synced = new int[4];
      Simulation<Object, Toy> simulation = toys(toy -> counts(toy, synced));
      assertEquals(null, new GuestRun<>(simulation, simulation.plan(seed)).run().failure());
      assertTrue(synced[1] > 0);
    }
  }

  private record Titled(String title, long version) {
    @Override
    public String toString() {
      return title;
    }
  }

  private record Served(String value, int node) {
    @Override
    public String toString() {
      return value;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Served served && served.value.equals(value);
    }

    @Override
    public int hashCode() {
      return value.hashCode();
    }
  }

  @Test
  void aRecordsOwnTextHidesNoComponent() {
    writesAndReads(new Served("a", 1), new Served("a", 2)).replay(CALM);
    writesAndReads(new Titled("a", 1), new Titled("a", 1)).replay(CALM);
    writesAndReads(new Titled("a", 1), "a").replay(CALM);
    var wrong = writesAndReads(List.of(new Titled("a", 1)), List.of(new Titled("a", 2)));
    assertSays("a [a, 2]", fails("linearizable", () -> wrong.replay(CALM)));
  }

  @Test
  void anEndingIsSeenBetweenTwoBeats() {
    toys(toy ->
            toy.every(
                1_000,
                () -> {
                  toy.leads = true;
                  toy.node.after(Duration.ofMillis(1), () -> toy.leads = false);
                }))
        .nodes(1)
        .eventually("leads", all -> all.getFirst().leads)
        .replay("nodes 1\n" + CALM);
  }

  private static long numberAt(Toy toy, int offset) {
    return ByteBuffer.wrap(toy.node.file().read(offset, Long.BYTES)).getLong();
  }

  private static void increment(Toy toy, int offset) {
    long next = numberAt(toy, offset) + 1;
    toy.node.file().write(offset, ByteBuffer.allocate(Long.BYTES).putLong(next).array());
  }

  /** Appends a record at offset 0, and then its commit mark, again and again. */
  private static void log(Toy toy, int markAt, String when) {
    Runnable mark =
        () -> {
          increment(toy, markAt);
          toy.node.file().sync(() -> log(toy, markAt, when));
        };
    increment(toy, 0);
    toy.node.file().sync(when.equals("after the sync") ? mark : () -> {});
    switch (when) {
      case "at once" -> mark.run();
      case "in the next call" -> toy.node.after(Duration.ZERO, mark);
      default -> {}
    }
  }

  private Simulation<Object, Toy> logs(int markAt, String when) {
    return toys(toy -> {
          if (numberAt(toy, markAt) > numberAt(toy, 0)) {
            throw new IllegalStateException("a mark without its record");
          }
          toy.node.file().sync(() -> log(toy, markAt, when));
        })
        .nodes(1)
        .shrinkRuns(1);
  }

  @Test
  void aSyncIsNoBarrier() {
    logs(512, "after the sync").run(1, 30);
    fails("IllegalStateException", () -> logs(8192, "at once").run(1, 300));
    fails("IllegalStateException", () -> logs(512, "in the next call").run(1, 300));
  }

  @Test
  void aSyncDoesNotCoverTheWritesOfTheNext() {
    long[] acknowledged = {0};
    Consumer<Toy> acknowledgesEarly =
        toy -> {
          if (numberAt(toy, 8192) < acknowledged[0]) {
            throw new IllegalStateException("an acknowledged write is lost");
          }
          toy.every(
              5,
              () -> {
                long next = numberAt(toy, 8192) + 1;
                toy.node.file().sync(() -> acknowledged[0] = next);
                increment(toy, 8192);
                toy.node.file().sync(() -> {});
              });
        };
    var simulation = toys(acknowledgesEarly).nodes(1).shrinkRuns(1);
    // A client starts once in each run, before any write.
    fails(
        "IllegalStateException", () -> simulation.clients(1, _ -> acknowledged[0] = 0).run(1, 300));
  }

  @Test
  void aSyncDoesNotCoverALaterWrite() {
    Set<Byte> found = new TreeSet<>();
    for (int seed = 1; seed <= 20; seed++) {
      boolean[] wasSynced = {false};
      toys(toy -> {
            DurableFile file = toy.node.file();
            if (wasSynced[0]) {
              found.add(file.read(0, 1)[0]);
            } else {
              file.write(0, new byte[] {1});
              file.sync(() -> wasSynced[0] = true);
              file.write(0, new byte[] {2});
            }
          })
          .nodes(1)
          .replay("seed " + seed + "\nnodes 1\n" + CALM + "fault power-loss on 1 from 50ms");
    }
    assertEquals(Set.of((byte) 1, (byte) 2), found);
  }

  private static void counts(Toy toy, int[] synced) {
    DurableFile file = toy.node.file();
    int[] number = {ByteBuffer.wrap(file.read(0, 4)).getInt()};
    assertTrue(number[0] >= synced[toy.node.id()]);
    toy.every(
        2,
        () -> {
          int next = ++number[0];
          file.write(0, ByteBuffer.allocate(4).putInt(next).array());
          file.sync(() -> synced[toy.node.id()] = next);
        });
  }

  @Test
  void aDiskErrorEndsTheProcess() {
    List<Integer> starts = new ArrayList<>();
    toys(toy -> {
          starts.add(toy.node.id());
          toy.every(5, () -> toy.node.file().write(0, new byte[1]));
        })
        .replay(CALM + "fault disk-error on 2 from 30ms until 60ms");
    assertEquals(List.of(2), starts.subList(3, starts.size()));
  }

  @Test
  void timersFollowTheClockOfTheirNode() {
    long[] ticks = new long[4];
    long[] wallMillis = new long[4];
    toys(toy ->
            toy.every(
                10,
                () -> {
                  ticks[toy.node.id()]++;
                  wallMillis[toy.node.id()] = toy.node.wallMillis();
                }))
        .replay(
            CALM
                + "fault clock-drift on 1 from 0s magnitude 50000\n"
                + "fault clock-step on 3 from 0s magnitude 3600000");
    assertEquals(8, (double) (ticks[1] - ticks[2]), 1);
    assertEquals(3_600_000, (double) (wallMillis[3] - wallMillis[2]), 2_100);
  }

  @Test
  void aFaultFindsTheLeader() {
    for (int leader = 1; leader <= 3; leader++) {
      int chosen = leader;
      List<Integer> starts = new ArrayList<>();
      toys(toy -> {
            starts.add(toy.node.id());
            toy.leads = toy.node.id() == chosen;
          })
          .leader(toy -> toy.leads)
          .replay(CALM + "fault crash on leader from 50ms");
      assertEquals(List.of(chosen), starts.subList(3, starts.size()));
    }
  }

  @Test
  void everyKindOfFaultStrikesGuests() {
    Simulation<Object, Toy> simulation =
        toys(toy ->
                toy.every(
                    40,
                    () -> {
                      toy.leads = toy.node.random(5) == 0;
                      toy.node.broadcast("");
                    }))
            .nodes(5)
            .leader(toy -> toy.leads);
    Set<FaultKind> unseen = EnumSet.copyOf(GuestPlanner.KINDS);
    for (long seed = 1; seed <= 12; seed++) {
      GuestRun<Object, Toy> run = new GuestRun<>(simulation, simulation.plan(seed));
      assertEquals(null, run.run().failure());
      unseen.removeIf(kind -> run.world.faults().injected(kind) > 0);
    }
    assertEquals(EnumSet.noneOf(FaultKind.class), unseen);
  }

  @Test
  void withoutLeadersNoFaultAimsAtOne() {
    for (long seed = 1; seed <= 20; seed++) {
      assertFalse(toys(_ -> {}).plan(seed).faults().stream().anyMatch(Fault::strikesLeader));
    }
  }

  @Test
  void theBoundsOfAllSettingsCanRunAndBeShrunk() {
    for (Duration timeout : List.of(Duration.ofMillis(10), Duration.ofSeconds(10))) {
      Simulation<Object, Toy> simulation =
          toys(_ -> {})
              .nodes(timeout.toMillis() == 10 ? 9 : 1)
              .clients(8, _ -> {})
              .timeout(timeout)
              .fileBytes(4096)
              .shrinkRuns(2)
              .eventually("never", _ -> false);
      for (long seed : List.of(-1L, 2L, Long.MAX_VALUE)) {
        assertSays("runs, the limit", fails("never", () -> simulation.run(seed)));
      }
    }
  }

  @Test
  void wrongUseIsExplained() {
    Simulation<Object, Toy> simulation = toys(_ -> {}).invariant("a", _ -> true);
    refuses("1 to 9 nodes, not 10", () -> simulation.nodes(10));
    refuses("1 to 8 clients, not 0", () -> simulation.clients(0, _ -> {}));
    refuses("a multiple of 4096 bytes", () -> simulation.fileBytes(100));
    refuses("at least 1000, not 0", () -> simulation.eventBound(0));
    refuses("10 ms to 10 s", () -> simulation.timeout(Duration.ZERO));
    refuses("a name of its own", () -> simulation.eventually("a", _ -> true));
    refuses("the last seed is at least 2, not 1", () -> simulation.run(2, 1));
    refuses("has 3 nodes, not 5", () -> simulation.replay("nodes 5"));
    refuses("for guests, not stop", () -> simulation.replay("fault stop on 1 from 1s"));
  }

  private static void refuses(String reason, Executable use) {
    assertSays(reason, assertThrows(IllegalArgumentException.class, use));
  }
}
