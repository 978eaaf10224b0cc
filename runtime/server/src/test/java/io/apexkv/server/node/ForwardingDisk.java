package io.apexkv.server.node;

import io.apexkv.kernel.Inputs;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.ForwardsToDisk;

/** Forwards all of {@link AsyncDisk} to one disk. A subclass overrides what it changes. */
abstract class ForwardingDisk extends ForwardsToDisk implements AsyncDisk {

  private final AsyncDisk disk;

  ForwardingDisk(AsyncDisk disk) {
    this.disk = disk;
  }

  @Override
  protected AsyncDisk disk() {
    return disk;
  }

  @Override
  public void begin() {
    disk.begin();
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
