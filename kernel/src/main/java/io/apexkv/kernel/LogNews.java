package io.apexkv.kernel;

import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.wal.WalListener;

/** What became of the log, told to Raft's groups and to the peers. */
final class LogNews implements WalListener {

  private final Kernel kernel;
  private final Outbox outbox;

  LogNews(Kernel kernel, Outbox outbox) {
    this.kernel = kernel;
    this.outbox = outbox;
  }

  @Override
  public void batchDurable() {
    outbox.logReached(kernel.wal().notes().logPosition());
    kernel.groups().batchDurable(kernel.nowNanos());
  }

  @Override
  public void forgotten(long group, long index, long term) {
    kernel.groups().forgetTo(group, index, term);
  }

  @Override
  public long replicatedIndex(long group) {
    return kernel.groups().replicatedIndex(kernel.nowNanos(), group);
  }
}
