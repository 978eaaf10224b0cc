package io.apexkv.server.node;

import io.apexkv.server.disk.AsyncDisk;
import java.util.concurrent.atomic.AtomicInteger;

/** A planted bug: a disk that allocates as many bytes on the event loop as a test asks for. */
final class AllocatingDisk extends ForwardingDisk {

  private final AtomicInteger pendingBytes;

  @SuppressWarnings("unused") // keeps the JIT compiler from removing the allocation
  private volatile Object garbage = "";

  AllocatingDisk(AsyncDisk disk, AtomicInteger pendingBytes) {
    super(disk);
    this.pendingBytes = pendingBytes;
  }

  @Override
  public void begin() {
    int bytes = pendingBytes.getAndSet(0);
    if (bytes > 0) {
      garbage = new byte[bytes];
    }
    super.begin();
  }
}
