package io.apexkv.maelstrom;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.Kernel;
import java.nio.ByteBuffer;

/**
 * Enables cross-partition transactions, as an operator would. The node rejects all clients until
 * then, so a test cannot pass on single-partition transactions alone.
 */
final class TransactionSetup {

  private final Config config;
  private final Kernel kernel;
  private final long connection;
  private boolean isConnected;
  private long retryAtNanos = Long.MIN_VALUE;

  TransactionSetup(Config config, Kernel kernel, long connection) {
    this.config = config;
    this.kernel = kernel;
    this.connection = connection;
  }

  boolean isDone() {
    return config.groups() == 1 || kernel.map().policy().crossPartitionTransactions();
  }

  /** Repeats the idempotent request until this node's map has the setting. */
  void tick(long nowNanos) {
    if (isDone() || nowNanos < retryAtNanos) {
      return;
    }
    if (!isConnected) {
      kernel.connectionOpened(nowNanos, connection);
      isConnected = true;
    }
    ByteBuffer frame = Command.changeMap(new MapChange.EnableCrossPartitionTransactions());
    kernel.request(nowNanos, connection, frame, 0, frame.remaining());
    retryAtNanos = nowNanos + config.timing().electionTimeoutNanos();
  }
}
