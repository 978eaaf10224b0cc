package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;

/**
 * Turns the kernel's DESCRIPTION into one of version 1: see "Old clients" in {@code
 * docs/reference/wire-protocol.md}.
 *
 * <p>It names one partition. So the client takes every key for one of group 1, and its way to hash
 * keys does not matter.
 */
final class V1Description {

  private static final int VERSION = 1;
  private static final int CLUSTER_BYTES = 16;

  /** From bootCounter to p99PutMicros. */
  private static final int COUNTERS_BYTES = 64;

  /** From term to lastIndex. */
  private static final int INDEXES_BYTES = 32;

  /** Version 1 has no later role. A learner or a node without a replica counts as a follower. */
  private static final int LEADER = 3;

  private V1Description() {}

  /** Converts the kernel's frame. The result spans from 0 to its limit. */
  static ByteBuffer of(ByteBuffer frame, int offset, int length) {
    ByteBuffer from = frame.slice(offset, length);
    ByteBuffer to = ByteBuffer.allocate(length); // version 1 is shorter
    copy(from, to, ClientFrame.HEADER_BYTES);
    from.getInt(); // its version
    node(row(from), to);
    for (int partitions = from.getInt(); partitions > 0; partitions--) {
      row(from);
    }
    to.putInt(1);
    for (int members = count(from, to); members > 0; members--) {
      ByteBuffer member = row(from);
      to.putInt(member.getInt());
      copy(member, to, count(member, to));
    }
    for (int groups = count(from, to); groups > 0; groups--) {
      group(row(from), to);
    }
    ClientFrame.header(
        to,
        0,
        ClientFrame.command(frame, offset),
        0,
        ClientFrame.sender(frame, offset),
        to.position() - ClientFrame.HEADER_BYTES,
        ClientFrame.sequence(frame, offset));
    return to.flip();
  }

  private static void node(ByteBuffer row, ByteBuffer to) {
    ByteBuffer cluster = take(row, CLUSTER_BYTES);
    int node = row.getInt();
    int state = row.getInt() >>> 24;
    to.putInt(VERSION << 16 | state << 8).putInt(node).put(cluster);
    copy(row, to, COUNTERS_BYTES);
    copy(row, to, count(row, to)); // diskMode
  }

  private static void group(ByteBuffer row, ByteBuffer to) {
    to.putLong(row.getLong());
    int leader = row.getInt();
    int role = row.getInt() >>> 24;
    to.putInt(role > LEADER ? 0 : role << 24).putInt(leader);
    copy(row, to, INDEXES_BYTES);
  }

  /** Copies a u32, and returns it. */
  private static int count(ByteBuffer from, ByteBuffer to) {
    int count = from.getInt();
    to.putInt(count);
    return count;
  }

  private static ByteBuffer row(ByteBuffer from) {
    return take(from, from.getInt());
  }

  private static void copy(ByteBuffer from, ByteBuffer to, int bytes) {
    to.put(take(from, bytes));
  }

  private static ByteBuffer take(ByteBuffer from, int bytes) {
    ByteBuffer taken = from.slice(from.position(), bytes);
    from.position(from.position() + bytes);
    return taken;
  }
}
