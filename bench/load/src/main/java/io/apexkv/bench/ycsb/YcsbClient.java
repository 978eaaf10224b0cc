package io.apexkv.bench.ycsb;

import java.io.IOException;
import java.util.List;

/**
 * YCSB's workloads on one system, through that system's client library.
 *
 * <p>Each list has a task for each thread. A run of a task is one operation. It throws if the
 * operation fails, or if it reads anything but whole records.
 */
public interface YcsbClient extends AutoCloseable {

  /** The service that the module {@code bench/ycsb} provides. */
  interface Factory {

    /**
     * Connects to a system without records.
     *
     * @param system "apexkv", "etcd" or "redis"
     * @param servers "host:port,host:port"
     */
    YcsbClient connect(String system, String servers, int threads) throws IOException;
  }

  /** Tasks that add the next record. */
  List<Runnable> inserts() throws IOException;

  /** Tasks that run a workload on all records that were added so far. */
  List<Runnable> operations(YcsbWorkload workload) throws IOException;

  @Override
  void close();
}
