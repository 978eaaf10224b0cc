package io.apexkv.sim.feature.tables;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Stores ten times as much as fits into memory, and changes, deletes and reads some of it. Nobody
 * else uses its keys, so it knows each value. A key whose write has an unknown outcome is left.
 */
final class Stockpile extends SimClient {
  private static final int AT_ONCE = 4;
  private static final int TIMES_MEMORY = 10;
  private static final int MOST_KEYS = 600;
  private static final int LAST_READS = 64;

  // In place of the number of a key's last write.
  private static final int ABSENT = 0;
  private static final int UNKNOWN = -1;

  private final Scene scene;
  private final Prng prng;
  private final CoreDriver core;
  private final int mostValueBytes;
  private final long pauseNanos;
  private final int[] writes;
  private int filled;
  private int lastWrite;
  private boolean isStopped;

  Stockpile(Scene scene, Prng prng) {
    super(scene.world());
    this.scene = scene;
    this.prng = prng;
    Cluster cluster = scene.plan().cluster();
    core = CoreDriver.withoutSessions(world, scene.plan().workload().clients());
    mostValueBytes = cluster.limits().maxValueBytes();
    long poolBytes = (cluster.memoryChunks() - cluster.leastChunks() + 1L) * cluster.chunkBytes();
    long bytes = TIMES_MEMORY * Math.min(cluster.spilling().memtableBytes(), poolBytes);
    writes = new int[Math.clamp(bytes / (mostValueBytes * 3L / 4), 16, MOST_KEYS)];
    pauseNanos = AT_ONCE * scene.plan().safetyNanos() / (3L * writes.length + 200);
  }

  @Override
  public void start() {
    for (int lane = 0; lane < AT_ONCE; lane++) {
      next();
    }
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  private void next() {
    world.after(1 + prng.below(2 * pauseNanos), this::act);
  }

  private void act() {
    boolean isNew = filled < writes.length && prng.chance(2, 3);
    int key = isNew ? filled++ : (int) prng.below(writes.length);
    if (isStopped) {
      return;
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
    writes[key] = UNKNOWN;
    submit(
        core,
        write == ABSENT
            ? ClientRequest.delete(key(key))
            : ClientRequest.put(key(key), value(write)),
        outcome -> {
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
          judge(key, write, outcome);
          then.run();
        });
  }

  private void judge(int key, int write, Outcome outcome) {
    boolean isWrong =
        outcome instanceof Outcome.Value found
            ? write == ABSENT || !Arrays.equals(found.bytes(), value(write))
            : outcome instanceof Outcome.NotFound && write != ABSENT;
    if (isWrong && scene.isOn(TableFeature.NAME) && !scene.oracles().mayHaveLostWrites()) {
      throw new Violation(
          TableFeature.NAME, "key stock" + key + " does not have what was last written to it");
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

  /** Between half of the longest value and all of it. */
  private byte[] value(int write) {
    byte[] value = new byte[mostValueBytes - write * 31 % (mostValueBytes / 2)];
    Arrays.fill(value, (byte) write);
    ByteBuffer.wrap(value).putInt(write);
    return value;
  }
}
