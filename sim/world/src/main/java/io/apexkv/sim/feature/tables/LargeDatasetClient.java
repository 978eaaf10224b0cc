package io.apexkv.sim.feature.tables;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes ten times as much data as fits into memory, and updates, deletes and reads some of it. Its
 * keys are private, so it knows each value. It abandons a key after an unknown write outcome.
 */
final class LargeDatasetClient extends SimClient {
  private static final int CONCURRENCY = 4;
  private static final int TIMES_MEMORY = 10;
  private static final int MAX_KEYS = 600;
  private static final int LAST_READS = 64;

  /** The limit of the data on a small disk. It stays to the end, and must leave free space. */
  private static final int SMALL_DISK_BYTES = 64 << 10;

  // Sentinels for the number of a key's last write.
  private static final int ABSENT = 0;
  private static final int UNKNOWN = -1;

  private final RunContext context;
  private final Prng prng;
  private final CoreDriver core;
  private final int maxValueBytes;
  private final long pauseNanos;
  private final int[] writes;

  /** By write that has not failed: its key. */
  private final Map<Integer, Integer> possibleWrites = new TreeMap<>();

  private int filled;
  private int lastWrite;
  private boolean isStopped;

  LargeDatasetClient(RunContext context, Prng prng) {
    super(context.world());
    this.context = context;
    this.prng = prng;
    Cluster cluster = context.plan().cluster();
    core = CoreDriver.withoutSessions(world, context.plan().workload().clients());
    maxValueBytes = cluster.limits().maxValueBytes();
    long poolBytes = (cluster.memoryChunks() - cluster.leastChunks() + 1L) * cluster.chunkBytes();
    long bytes = TIMES_MEMORY * Math.min(cluster.spilling().memtableBytes(), poolBytes);
    int maxKeys =
        LsmFeature.hasSmallDisks(context.plan()) ? SMALL_DISK_BYTES / maxValueBytes : MAX_KEYS;
    writes = new int[Math.min(maxKeys, Math.clamp(bytes / (maxValueBytes * 3L / 4), 16, MAX_KEYS))];
    pauseNanos = CONCURRENCY * context.plan().safetyNanos() / (3L * writes.length + 200);
  }

  @Override
  public void start() {
    for (int lane = 0; lane < CONCURRENCY; lane++) {
      next();
    }
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  private void next() {
    world.after(1 + prng.below(2 * pauseNanos) + budgetPauseNanos(), this::act);
  }

  private void act() {
    boolean isNew = filled < writes.length && prng.chance(2, 3);
    int key = isNew ? filled++ : (int) prng.below(writes.length);
    if (isStopped) {
      return;
    }
    if (world.plan().workload().isDense() && prng.chance(1, 4)) {
      readStale((int) prng.below(filled + 1));
    }
    if (writes[key] == UNKNOWN) {
      next();
    } else if (isNew || prng.chance(1, 3)) {
      write(key, ++lastWrite);
    } else if (prng.chance(1, 4)) {
      write(key, ABSENT);
    } else {
      read(key, this::next);
    }
  }

  private void write(int key, int write) {
    int before = writes[key];
    possibleWrites.put(write, key);
    writes[key] = UNKNOWN;
    submit(
        core,
        write == ABSENT
            ? ClientRequest.delete(key(key))
            : ClientRequest.put(key(key), value(write)),
        outcome -> {
          if (outcome instanceof Outcome.Failed) {
            possibleWrites.remove(write);
          }
          if (!(outcome instanceof Outcome.Unknown)) {
            writes[key] = outcome instanceof Outcome.Failed ? before : write;
          }
          next();
        });
  }

  private void read(int key, Runnable then) {
    int write = writes[key];
    writes[key] = UNKNOWN;
    submit(
        core,
        ClientRequest.get(key(key)),
        outcome -> {
          writes[key] = write;
          checkRead(key, write, outcome);
          then.run();
        });
  }

  /** A stale read may be of any age, but it returns a whole value that was written to its key. */
  private void readStale(int key) {
    submit(
        core,
        ClientRequest.get(key(key), ReadFrom.STALE),
        outcome -> {
          if (outcome instanceof Outcome.Value found
              && !isPossible(key, found.bytes())
              && context.isOn(LsmFeature.NAME)) {
            throw new Violation(
                LsmFeature.NAME,
                "a stale read of stock" + key + " returns a value that the key never had");
          }
        });
  }

  private boolean isPossible(int key, byte[] value) {
    int write = value.length < Integer.BYTES ? UNKNOWN : ByteBuffer.wrap(value).getInt();
    return possibleWrites.getOrDefault(write, UNKNOWN) == key && Arrays.equals(value, value(write));
  }

  private void checkRead(int key, int write, Outcome outcome) {
    boolean isWrong =
        outcome instanceof Outcome.Value found
            ? write == ABSENT || !Arrays.equals(found.bytes(), value(write))
            : outcome instanceof Outcome.NotFound && write != ABSENT;
    if (isWrong && context.isOn(LsmFeature.NAME) && !context.oracles().mayHaveLostWrites()) {
      throw new Violation(
          LsmFeature.NAME, "key stock" + key + " does not have what was last written to it");
    }
  }

  @Override
  public void readAll() {
    for (int i = 0; i < LAST_READS; i++) {
      int key = (int) prng.below(writes.length);
      if (writes[key] != UNKNOWN) {
        read(key, () -> {});
      }
    }
  }

  private static byte[] key(int number) {
    return ("stock" + number).getBytes(StandardCharsets.US_ASCII);
  }

  /** The value of a write: between half the maximum size and the maximum size. */
  private byte[] value(int write) {
    int spreadBytes =
        Math.ceilDiv(maxValueBytes / 2, sendsUncommonRequests() && write % 2 == 0 ? 32 : 1);
    byte[] value = new byte[maxValueBytes - write * 31 % spreadBytes];
    Arrays.fill(value, (byte) write);
    ByteBuffer.wrap(value).putInt(write);
    return value;
  }
}
