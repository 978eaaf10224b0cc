package io.apexkv.client.core;

import java.time.Instant;

/**
 * What orders the writes of a key in a quorum keyspace: the higher stamp wins.
 *
 * @param time Unix milliseconds × 65,536 + a count
 * @param origin the server that took the write × 65,536 + a number of its own; unsigned
 */
public record WriteStamp(long time, int origin) implements Comparable<WriteStamp> {

  /** When the write was taken, by the clocks of the servers. They may be wrong. */
  public Instant instant() {
    return Instant.ofEpochMilli(time >>> 16);
  }

  /** The server that took the write; 0 if a read has found no write. */
  public int server() {
    return origin >>> 16;
  }

  @Override
  public int compareTo(WriteStamp other) {
    return time != other.time
        ? Long.compare(time, other.time)
        : Integer.compareUnsigned(origin, other.origin);
  }
}
