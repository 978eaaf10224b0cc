package io.apexkv.cli.exchange;

import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;

/** Moves a keyspace with history from or to etcd. The optional module for etcd provides it. */
public interface EtcdExchange {

  /**
   * What was copied.
   *
   * @param changedKey the first key that the source has changed after the revision, or null. The
   *     end of a lease does not count, because the copy's lease ends too
   */
  record Copied(long revision, long keys, long leases, byte @Nullable [] changedKey) {}

  /** Hears how far a copy is. */
  @FunctionalInterface
  interface CopyProgress {
    void show(String step, long keys, long allKeys);
  }

  /** Copies a running etcd into a new keyspace, and compares the two. */
  Copied load(EtcdAddress source, HistorySender cluster, String keyspace, CopyProgress progress)
      throws IOException;

  /** Writes a keyspace into an empty file, as a snapshot that etcd can restore. */
  Copied save(HistorySender cluster, String keyspace, Path file, CopyProgress progress)
      throws IOException;

  /** A key for a message: not too long, and harmless on a terminal. */
  static String shown(byte[] key) {
    return ImportReport.shown(key);
  }
}
