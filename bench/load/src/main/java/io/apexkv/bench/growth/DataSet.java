package io.apexkv.bench.growth;

import io.apexkv.bench.etcd.EtcdConnection;
import io.apexkv.bench.etcd.ParallelCalls;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/** Numbered keys in one keyspace of a running store, and the clients that reach them. */
public abstract class DataSet implements AutoCloseable {

  static final String PREFIX = "key/";
  static final String VALUE = "v".repeat(256);

  /** The keys of a page, and of a command with several keys. */
  static final int PAGE_KEYS = 100;

  final int keys;

  DataSet(int keys) {
    this.keys = keys;
  }

  /** Writes the keys from {@code first} to before {@code end}. */
  abstract void write(int first, int end) throws IOException;

  abstract void get(String key) throws IOException;

  abstract void put(String key) throws IOException;

  /** Writes one small key on a connection that no other request uses. */
  abstract void putAsBystander() throws IOException;

  @Override
  public abstract void close() throws IOException;

  /** Writes all keys. */
  public final void fill() throws IOException {
    ParallelCalls.perSecond(
        8,
        Math.ceilDiv(keys, PAGE_KEYS),
        page -> write(page * PAGE_KEYS, Math.min(keys, (page + 1) * PAGE_KEYS)));
  }

  /** Sixteen clients read and write random keys. */
  final void ordinaryLoad() throws IOException {
    ParallelCalls.perSecond(
        16,
        256,
        _ -> {
          get(randomKey());
          put(randomKey());
        });
  }

  /** Like {@link #ordinaryLoad}, but each key is written first, because it may be deleted. */
  public final void ordinaryLoadAfterDeletion() throws IOException {
    ParallelCalls.perSecond(
        16,
        256,
        _ -> {
          String key = randomKey();
          put(key);
          get(key);
        });
  }

  /** The number of a key that a whole page follows. */
  final int randomNumber() {
    return ThreadLocalRandom.current().nextInt(keys - PAGE_KEYS);
  }

  final String randomKey() {
    return key(PREFIX, randomNumber());
  }

  static String key(String prefix, int number) {
    return EtcdConnection.key(prefix, number).toStringUtf8();
  }

  static void expect(long expected, long found) throws IOException {
    if (found != expected) {
      throw new IOException("the answer has " + found + " keys, expected " + expected);
    }
  }
}
