package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Writes a keyspace in the format of etcd's snapshots. */
@FunctionalInterface
public interface SnapshotWriter {

  /**
   * Blocks until the file is complete, and returns its revision.
   *
   * @param users yields the latest users, without the hashes that the caller must not receive
   * @param onProgress called for each key; it may abort by throwing
   */
  long write(HistoryCalls keyspace, Supplier<EtcdAuth> users, Path emptyFile, Runnable onProgress)
      throws IOException;
}
