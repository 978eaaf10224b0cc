package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCalls;
import java.io.IOException;
import java.nio.file.Path;

/** Writes a keyspace in the format of etcd's snapshots. */
@FunctionalInterface
public interface SnapshotWriter {

  /**
   * Blocks until the file is complete, and returns its revision.
   *
   * @param onProgress called for each key; it may abort by throwing
   */
  long write(HistoryCalls keyspace, Path emptyFile, Runnable onProgress) throws IOException;
}
