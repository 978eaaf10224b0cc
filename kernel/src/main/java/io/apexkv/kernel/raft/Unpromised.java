package io.apexkv.kernel.raft;

import java.util.Arrays;

/** Bytes that will be applied without a promise of room, by group, and their sum. */
final class Unpromised {

  private long[] bytes = new long[1];

  /** Those of which there are some, or nobody knows. */
  private final GroupSet waiting = new GroupSet();

  private long sumBytes;

  /** Groups of which nobody knows how many bytes there are. */
  private int unknown;

  /** Sets the bytes of one group; {@link Long#MAX_VALUE} if nobody knows how many. */
  void set(int place, long newBytes) {
    if (place >= bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * place);
    }
    add(bytes[place], -1);
    add(newBytes, 1);
    bytes[place] = newBytes;
    if (newBytes == 0) {
      waiting.remove(place);
    } else {
      waiting.add(place);
    }
  }

  /**
   * The groups that have some. Call {@link #set} for all of them each time: a state may be loaded
   * without a visit. You may add groups that have none; {@link #set} removes them.
   */
  GroupSet waiting() {
    return waiting;
  }

  /** The bytes of all groups; {@link Long#MAX_VALUE} if those of one are not known. */
  long sumBytes() {
    return unknown > 0 ? Long.MAX_VALUE : sumBytes;
  }

  /** The bytes of the groups of which they are known. */
  long knownBytes() {
    return sumBytes;
  }

  private void add(long addedBytes, int sign) {
    if (addedBytes == Long.MAX_VALUE) {
      unknown += sign;
    } else {
      sumBytes += sign * addedBytes;
    }
  }
}
