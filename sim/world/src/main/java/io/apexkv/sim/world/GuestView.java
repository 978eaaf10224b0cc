package io.apexkv.sim.world;

import io.apexkv.kernel.wire.Configuration;

/**
 * What faults and pages see of a guest: whether it leads. It shows them no log.
 *
 * @param term counts the leaders of the run, so that a fault finds the newest one
 */
public record GuestView(long replica, boolean leads, long term) implements ReplicaView {

  /** The only group of a guest. */
  public static final int GROUP = 1;

  @Override
  public int group() {
    return GROUP;
  }

  @Override
  public Configuration configuration() {
    return Configuration.FIRST;
  }

  @Override
  public long votedFor() {
    return 0;
  }

  @Override
  public long commitIndex() {
    return 0;
  }

  @Override
  public long appliedIndex() {
    return 0;
  }

  @Override
  public long lastIndex() {
    return 0;
  }

  @Override
  public long termAt(long index) {
    return -1;
  }

  @Override
  public long entryChecksum(long index) {
    return -1;
  }

  @Override
  public boolean isInDoubt() {
    return false;
  }

  @Override
  public int sessions() {
    return 0;
  }

  @Override
  public long stateDigest() {
    return 0;
  }
}
