package io.apexkv.sim.world;

/** The stamp of a write in a quorum keyspace, by {@code docs/reference/wire-protocol.md} alone. */
public record WriteStamp(long time, int origin) implements Comparable<WriteStamp> {
  /** What a read gets if it finds nothing. The time tells up to where tombstones are forgotten. */
  public static WriteStamp absent(long forgotten) {
    return new WriteStamp(forgotten, 1);
  }

  /** Whether no write has it: see {@link #absent}. */
  public boolean isAbsent() {
    return origin == 1;
  }

  /** Whether the key has no value: it is deleted, or absent. */
  public boolean isEmpty() {
    return (origin & 1) != 0;
  }

  /** The server that gave it. */
  public int server() {
    return origin >>> 16;
  }

  public boolean isOlderThan(WriteStamp other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(WriteStamp other) {
    return time != other.time
        ? Long.compare(time, other.time)
        : Integer.compareUnsigned(origin, other.origin);
  }

  @Override
  public String toString() {
    String when = (time >>> 16) + "+" + (time & 0xFFFF);
    return isAbsent()
        ? "nothing, with all forgotten up to " + when
        : (isEmpty() ? "tombstone " : "value ") + when + " of server " + server();
  }
}
