package io.apexkv.bench.load;

import java.util.Arrays;
import java.util.Random;
import java.util.function.IntPredicate;

/**
 * The operations of a load and their order. The sequence is drawn before the measurement, so that
 * drawing costs nothing during it, and is repeated. Used by one thread.
 */
public final class Operations {

  /** As many are drawn as there are keys, so that most have a turn, but within these bounds. */
  private static final int LEAST_DRAWN = 1 << 20;

  private static final int MOST_DRAWN = 1 << 24;

  /** Each is {@code key << 1}, plus 1 for a read. */
  private final int[] sequence;

  /** Connections that have keys of their own; 0 if every connection may ask for every key. */
  private final int owners;

  private final int keys;
  private int next;

  private Operations(int[] sequence, int owners, int keys) {
    this.sequence = sequence;
    this.owners = owners;
    this.keys = keys;
  }

  /** Reads and writes as a load wants them; the same seed draws the same. */
  public static Operations drawn(Load load, long seed) {
    Random random = new Random(seed);
    Zipf zipf = load.zipf() > 0 ? new Zipf(load.keys(), load.zipf()) : null;
    int[] sequence = new int[Math.clamp(load.keys(), LEAST_DRAWN, MOST_DRAWN)];
    for (int i = 0; i < sequence.length; i++) {
      int key = zipf != null ? zipf.draw(random) : random.nextInt(load.keys());
      boolean read = random.nextInt(100) < load.readPercent();
      sequence[i] = (key << 1) | (read ? 1 : 0);
    }
    return new Operations(sequence, 0, load.keys());
  }

  /** A write, or a read, of every key, ascending. */
  public static Operations everyKeyOnce(int keys, boolean read) {
    int[] sequence = new int[keys];
    for (int key = 0; key < keys; key++) {
      sequence[key] = (key << 1) | (read ? 1 : 0);
    }
    return new Operations(sequence, 0, keys);
  }

  /** The same, but each key belongs to one connection; there are at least as many keys. */
  Operations owned(int connections) {
    return new Operations(sequence, connections, keys);
  }

  /** The same without the operations on other keys; all, if none would be left. */
  Operations only(IntPredicate wanted) {
    int[] left = Arrays.stream(sequence).filter(operation -> wanted.test(key(operation))).toArray();
    return new Operations(left.length == 0 ? sequence : left, owners, keys);
  }

  /** The next operation of a connection: {@link #key} and {@link #isRead} tell what it is. */
  int next(int connection) {
    int operation = sequence[next];
    next = next + 1 == sequence.length ? 0 : next + 1;
    if (owners == 0) {
      return operation;
    }
    int key = key(operation);
    int own = key - key % owners + connection;
    return ((own < keys ? own : connection) << 1) | (operation & 1);
  }

  static int key(int operation) {
    return operation >>> 1;
  }

  static boolean isRead(int operation) {
    return (operation & 1) == 1;
  }
}
