package io.apexkv.kernel.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link ReadSets} of two replicas of a group, whose keys are written, deleted, renewed
 * and expired. Three reads at a time send their steps. Steps and pages are late or lost, pages wait
 * for the disk and come out short, the leader changes, and replicas restart or load a snapshot.
 *
 * <p>The model counts how often the result of each key has changed. If a leader confirms a result,
 * the count is still what it was when the result was read. If it only confirms that there was no
 * write, the same holds for the count of writes. A hold delays a writer only while its read wants
 * that. When all is quiet, each read ends, and leaves nothing behind.
 */
final class ReadSetSimulationTest {

  private static final long GROUP = 1;
  private static final int KEYS = 4;
  private static final int READS = 3;
  private static final int FAULT_STEPS = 150;
  private static final int MAX_QUIET_STEPS = 400;
  private static final long MILLI = 1_000_000;

  private final SeededRuns runs = new SeededRuns();
  private final ChangeRing ring = new ChangeRing(new SpareMemory(new HeapMemory(2), 2));

  /** It only hashes keys. */
  private final Engine engine = new MemoryEngine(new Slabs(new HeapMemory(4)), 1, 1);

  @Test
  void aConfirmedResultHasNotChanged() {
    runs.simulate(4_000, random -> new Group(random).run());

    runs.assertMarks(
        "a hold delays a writer",
        "a key expires during a read",
        "a leader lacks the set",
        "a page is short",
        "a page is superseded",
        "a read ends",
        "a renewal revives a key",
        "a step comes after a later one",
        "a step ignores an expiry",
        "a write meets a page on the disk");
  }

  /**
   * A key's state, and how often each kind of result has changed.
   *
   * @param isStored an expired key stays stored until a tick removes it
   * @param writes the changes of its value, other than by expiry or renewal
   * @param flips how often it has expired, or was revived
   */
  private record Key(boolean isStored, long expiryMillis, int writes, int flips, int renewals) {}

  private record Result(Key key, boolean isPresent) {}

  private final class Group {
    private final Random random;
    private final KernelClock.Setter time = new KernelClock.Setter();
    private final Key[] keys = new Key[KEYS];
    private final long[] hashes = new long[KEYS];
    private final Replica[] replicas = new Replica[2];
    private final Read[] reads = new Read[READS];

    /** Steps, disk reads and pages on their way. Any of them may be next. */
    private final List<Runnable> pending = new ArrayList<>();

    private int leader;
    private long logTimeMillis = 1;
    private long lastId;
    private int diskReads;
    private boolean isQuiet;

    Group(Random random) {
      this.random = random;
      Arrays.setAll(hashes, key -> engine.hash(ByteBuffer.wrap(new byte[] {(byte) key}), 0, 1));
      Arrays.setAll(keys, _ -> new Key(random.nextInt(4) > 0, drawExpiry(), 0, 0, 0));
      Arrays.setAll(replicas, _ -> new Replica());
      Arrays.setAll(reads, _ -> new Read());
    }

    void run() {
      int changeOdds = 2 << random.nextInt(4);
      int faultOdds = 8 << random.nextInt(5);
      for (int step = 0; step < FAULT_STEPS; step++) {
        if (random.nextInt(changeOdds) == 0) {
          change(random.nextInt(KEYS));
        }
        if (random.nextInt(faultOdds) == 0) {
          strike(random.nextInt(replicas.length));
        }
        advance();
      }
      isQuiet = true;
      runs.step("all is quiet");
      for (int step = 0; !Arrays.stream(reads).allMatch(read -> read.hasEnded); step++) {
        assertTrue(step < MAX_QUIET_STEPS, "a read of keys that do not change ends");
        advance();
      }
      pass(Timing.DEFAULT.leaderWaitNanos());
      for (Replica replica : replicas) {
        assertEquals(0, replica.sets.bytes(), "no set outlives its read");
        assertFalse(replica.sets.hasHolds(GROUP));
      }
    }

    private void advance() {
      int place = random.nextInt(READS);
      if (reads[place].hasEnded && !isQuiet) {
        reads[place] = new Read();
      }
      Read read = reads[place];
      boolean timesOut = !isQuiet && random.nextInt(16) == 0;
      if (!read.hasEnded && (!read.waits || timesOut || pending.isEmpty())) {
        read.send();
      }
      if (!pending.isEmpty()) {
        pending.remove(random.nextInt(pending.size())).run();
      }
    }

    private long drawExpiry() {
      return random.nextInt(3) == 0 ? Items.NEVER : logTimeMillis + 1 + random.nextInt(6);
    }

    private boolean isPresent(Key key) {
      return key.isStored && key.expiryMillis > logTimeMillis;
    }

    /** Applies an entry on both replicas. */
    private void change(int key) {
      Key old = keys[key];
      switch (random.nextInt(8)) {
        case 0 -> {
          checkHolds(key);
          write(key, new Key(true, drawExpiry(), old.writes + 1, old.flips, old.renewals));
        }
        case 1, 2 -> {
          if (!isPresent(old) || random.nextBoolean()) {
            int writes = old.writes + (isPresent(old) ? 1 : 0);
            write(key, new Key(false, 0, writes, old.flips, old.renewals));
          }
        }
        case 3, 4 -> {
          if (old.isStored) {
            renew(key, logTimeMillis + random.nextInt(8));
          }
        }
        default -> tick();
      }
    }

    private void write(int key, Key next) {
      runs.step("key %d becomes %s", key, next);
      if (diskReads > 0) {
        runs.mark("a write meets a page on the disk");
      }
      keys[key] = next;
      for (Replica replica : replicas) {
        replica.sets.changed(hashes[key], !next.isStored);
      }
    }

    private void renew(int key, long expiryMillis) {
      Key old = keys[key];
      boolean flips = isPresent(old) != (expiryMillis > logTimeMillis);
      if (flips && !isPresent(old)) {
        runs.mark("a renewal revives a key");
      }
      keys[key] =
          new Key(true, expiryMillis, old.writes, old.flips + (flips ? 1 : 0), old.renewals + 1);
      runs.step("key %d is renewed to %s", key, keys[key]);
      for (Replica replica : replicas) {
        replica.sets.renewed(hashes[key], expiryMillis);
      }
    }

    private void tick() {
      runs.step("the log time is %d", ++logTimeMillis);
      for (int key = 0; key < KEYS; key++) {
        Key old = keys[key];
        if (old.isStored && old.expiryMillis == logTimeMillis) {
          keys[key] = new Key(true, old.expiryMillis, old.writes, old.flips + 1, old.renewals);
        }
      }
    }

    private void strike(int replica) {
      switch (random.nextInt(6)) {
        case 0 -> {
          runs.step("replica %d restarts", replica);
          replicas[replica] = new Replica();
        }
        case 1 -> {
          int key = random.nextInt(KEYS);
          runs.step("replica %d loads a snapshot, which has a write of key %d", replica, key);
          Key old = keys[key];
          keys[key] = new Key(true, Items.NEVER, old.writes + 1, old.flips, old.renewals);
          replicas[replica].history.jumpTo(1);
          replicas[1 - replica].sets.changed(hashes[key], false);
        }
        case 2 -> {
          runs.step("replica %d leads", replica);
          leader = replica;
        }
        case 3 -> pass(random.nextInt(1_000) * MILLI);
        default -> {
          if (!pending.isEmpty()) {
            runs.step("a message is lost");
            pending.remove(random.nextInt(pending.size()));
          }
        }
      }
    }

    private void pass(long nanos) {
      runs.step("%d ms pass", nanos / MILLI);
      time.set(time.clock().nowNanos() + nanos, 0);
      for (Replica replica : replicas) {
        replica.sets.flush();
        replica.sets.audit();
      }
    }

    private void checkHolds(int key) {
      Replica replica = replicas[leader];
      long nowNanos = time.clock().nowNanos();
      long holdNanos = replica.sets.holdNanos();
      boolean mayBeHeld = false;
      boolean mustBeHeld = false;
      for (Hold hold : replica.holds) {
        if (Arrays.stream(hold.read.clauseKeys).anyMatch(each -> each == key)) {
          mayBeHeld |= nowNanos - hold.atNanos < holdNanos + holdNanos / 4;
          mustBeHeld |= nowNanos - hold.atNanos < holdNanos;
        }
      }
      boolean isHeld = replica.sets.holds(GROUP, hashes[key], ReadSetsTest.plainWriter(nowNanos));
      assertTrue(isHeld ? mayBeHeld : !mustBeHeld, "a key is held while a read wants that");
      assertTrue(!isHeld || replica.sets.hasHolds(GROUP), "a group knows of its holds");
      assertFalse(
          replica.sets.holdsAny(GROUP, ReadSetsTest.plainWriter(nowNanos - holdNanos)),
          "no writer waits too long");
      if (isHeld) {
        runs.mark("a hold delays a writer");
      }
      replica.sets.audit();
    }

    private record Hold(Read read, long atNanos) {}

    private final class Replica implements GroupHistory.Clock {
      final ReadSets sets = new ReadSets(Timing.DEFAULT, time.clock());
      final GroupHistory history = new GroupHistory(GROUP, ring, new ReadyWatches(), this);
      final List<Hold> holds = new ArrayList<>();

      @Override
      public long applied() {
        return 0;
      }

      @Override
      public long logTimeMillis() {
        return logTimeMillis;
      }

      void close(Read read) {
        holds.removeIf(hold -> hold.read.id == read.id);
        sets.close(read.id);
      }

      void take(Read read, ReadStep step) {
        holds.removeIf(hold -> hold.read.id == read.id);
        ReadSet found = sets.find(read.id);
        if (found == null && step.since() != 0) {
          runs.mark("a leader lacks the set");
          pending.add(() -> read.restart(step));
          return;
        }
        ReadSet set =
            found != null
                ? found
                : Objects.requireNonNull(sets.open(read.id, read.clauses, engine, history));
        sets.refresh(set, step);
        if (step.hold() != ReadStep.Hold.NONE) {
          holds.add(new Hold(read, time.clock().nowNanos()));
        }
        if (set.round() > step.round()) {
          runs.mark("a step comes after a later one");
        }
        int status = set.begin(step, logTimeMillis);
        runs.step("a replica takes %s, with status %d", step, status);
        if (status <= ReadStep.EXPIRED && step.round() == read.round) {
          read.checkConfirmed(step, status);
        }
        if (status == ReadStep.UNCHANGED) {
          pending.add(() -> read.take(step, status, List.of(), read.results));
        } else {
          beginPage(read, step, set, status);
        }
      }

      /** A page reads the keys as they are now, even if it waits for the disk. */
      private void beginPage(Read read, ReadStep step, ReadSet set, int status) {
        set.pageClauses = random.nextInt(4) == 0 ? 1 : read.clauseKeys.length;
        List<Integer> taken = set.takeStale();
        int pageStatus = set.hasStale() ? ReadStep.PARTIAL : status;
        Result[] snapshot = new Result[read.clauseKeys.length];
        for (int clause : taken) {
          Key key = keys[read.clauseKeys[clause]];
          snapshot[clause] = new Result(key, isPresent(key));
        }
        long stateMillis = logTimeMillis;
        Runnable finish =
            () -> {
              diskReads = Math.max(0, diskReads - 1);
              if (set.round() != step.round()) {
                runs.mark("a page is superseded");
                return;
              }
              int done = random.nextInt(6) == 0 ? random.nextInt(taken.size() + 1) : taken.size();
              for (int clause : taken.subList(0, done)) {
                if (snapshot[clause].key.isStored) {
                  set.saw(clause, snapshot[clause].key.expiryMillis, stateMillis);
                }
              }
              set.putBack(taken.subList(done, taken.size()));
              if (done < taken.size()) {
                runs.mark("a page is short");
              }
              runs.step(
                  "round %d of read %d has read %d of %s", step.round(), read.id, done, taken);
              int last = done < taken.size() ? ReadStep.PARTIAL : pageStatus;
              pending.add(() -> read.take(step, last, taken.subList(0, done), snapshot));
            };
        diskReads++;
        if (random.nextBoolean()) {
          finish.run();
        } else {
          pending.add(finish);
        }
      }
    }

    /** A coordinator's part of one read. It ignores the answers to its earlier rounds. */
    private final class Read {
      final long id = ++lastId;
      final int[] clauseKeys = random.ints(1 + random.nextInt(4), 0, KEYS).toArray();
      final Clauses clauses = new Clauses(clauseKeys.length);
      final @Nullable Result[] results = new @Nullable Result[clauseKeys.length];
      int round;
      boolean waits;
      boolean hasEnded;
      private int since;
      private boolean isComplete;

      Read() {
        ByteBuffer text = ByteBuffer.allocate(clauseKeys.length * (Clauses.FIXED_BYTES + 1));
        for (int key : clauseKeys) {
          ClauseKind kind = random.nextInt(6) == 0 ? ClauseKind.TTL : ClauseKind.GET;
          text.putInt(1).put((byte) key).put((byte) Clauses.THEN).put((byte) kind.code());
          text.putLong(0).putInt(0);
        }
        assertNull(clauses.parse(text, 0, text.capacity(), 0));
        runs.step("read %d has the keys %s", id, Arrays.toString(clauseKeys));
      }

      void send() {
        int validation = random.nextInt(3) == 0 ? ReadStep.VALIDATE_WRITES : ReadStep.VALIDATE;
        ReadStep.Hold hold = ReadStep.Hold.values()[random.nextInt(3)];
        ReadStep step =
            new ReadStep(
                isComplete ? validation : ReadStep.COLLECT, id, ++round, since, hold, false);
        int target = leader;
        waits = true;
        pending.add(() -> replicas[target].take(this, step));
      }

      void restart(ReadStep step) {
        if (step.round() == round) {
          Arrays.fill(results, null);
          since = 0;
          isComplete = false;
          waits = false;
        }
      }

      void take(ReadStep step, int status, List<Integer> page, @Nullable Result[] snapshot) {
        if (step.round() != round) {
          return;
        }
        page.forEach(clause -> results[clause] = snapshot[clause]);
        since = round;
        isComplete = status != ReadStep.PARTIAL;
        waits = false;
        assertFalse(isComplete && Arrays.asList(results).contains(null), "no result is missing");
        if (status == ReadStep.UNCHANGED && step.code() == ReadStep.VALIDATE) {
          runs.mark("a read ends");
          hasEnded = true;
          int target = leader;
          pending.add(() -> replicas[target].close(this));
        }
      }

      void checkConfirmed(ReadStep step, int status) {
        boolean ignoresExpiry =
            step.code() == ReadStep.VALIDATE_WRITES || status == ReadStep.EXPIRED;
        for (int clause = 0; clause < results.length; clause++) {
          Result then = Objects.requireNonNull(results[clause], "a confirmed result was read");
          Key now = keys[clauseKeys[clause]];
          assertEquals(then.key.writes, now.writes, "a confirmed key was not written");
          if (then.isPresent && clauses.kind(clause) == ClauseKind.TTL) {
            assertEquals(then.key.renewals, now.renewals, "a confirmed TTL was not renewed");
          }
          if (!ignoresExpiry || !then.isPresent) {
            assertEquals(then.key.flips, now.flips, "a confirmed key has not expired or returned");
          } else if (then.key.flips != now.flips) {
            runs.mark(
                status == ReadStep.EXPIRED
                    ? "a key expires during a read"
                    : "a step ignores an expiry");
          }
        }
      }
    }
  }
}
