package io.apexkv.server.node;

import io.apexkv.kernel.Inputs;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.ForwardsToDisk;
import java.util.concurrent.atomic.AtomicInteger;

/** A planted bug: a disk that allocates as many bytes on the event loop as a test asks for. */
final class AllocatingDisk extends ForwardsToDisk implements AsyncDisk {

  private final AsyncDisk disk;
  private final AtomicInteger pendingBytes;

  @SuppressWarnings("unused") // keeps the JIT compiler from removing the allocation
  private volatile Object garbage = "";

  AllocatingDisk(AsyncDisk disk, AtomicInteger pendingBytes) {
    this.disk = disk;
    this.pendingBytes = pendingBytes;
  }

  @Override
  public void begin() {
    int bytes = pendingBytes.getAndSet(0);
    if (bytes > 0) {
      garbage = new byte[bytes];
    }
    disk.begin();
  }

  @Override
  protected AsyncDisk disk() {
    return disk;
  }

  @Override
  public boolean hasCompletions() {
    return disk.hasCompletions();
  }

  @Override
  public void complete(Inputs kernel, long nowNanos) {
    disk.complete(kernel, nowNanos);
  }

  @Override
  public void close() {
    disk.close();
  }

  @Override
  public boolean mayStillWrite() {
    return disk.mayStillWrite();
  }
}
