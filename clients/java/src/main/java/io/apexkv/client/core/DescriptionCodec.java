package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the payload of DESCRIPTION: see {@code docs/reference/wire-protocol.md}. It consists of
 * rows, each behind its length, and what a later server adds at the end of a row or of the payload
 * is skipped. Its new states and roles are read as OTHER.
 */
public final class DescriptionCodec {

  private static final int VERSION = 2;
  private static final int LONGEST_TEXT_BYTES = 1024;

  private static final ClusterDescription.State[] STATES = ClusterDescription.State.values();
  private static final ClusterDescription.Role[] ROLES = ClusterDescription.Role.values();
  private static final ClusterDescription.Durability[] DURABILITIES =
      ClusterDescription.Durability.values();

  private final ByteBuffer buffer;
  private int position;

  /** The end of the row that is read, or of the payload. */
  private int end;

  /** Once false, what is read is of no use; checked once, at the end. */
  private boolean sound = true;

  private DescriptionCodec(ByteBuffer buffer, int offset, int length) {
    this.buffer = buffer;
    this.position = offset;
    this.end = offset + length;
  }

  /**
   * Decodes a payload.
   *
   * @return null if it is not a description of version 2
   */
  public static @Nullable ClusterDescription decode(ByteBuffer buffer, int offset, int length) {
    return new DescriptionCodec(buffer, offset, length).decode();
  }

  private @Nullable ClusterDescription decode() {
    sound &= u32() >>> 16 == VERSION;
    int behind = beginRow();
    long clusterHigh = u64();
    long clusterLow = u64();
    int node = u32();
    int stateAndDurability = u32();
    ClusterDescription.State state = STATES[Math.min(stateAndDurability >>> 24, STATES.length - 1)];
    ClusterDescription.Durability durability =
        DURABILITIES[Math.min(stateAndDurability >>> 16 & 0xFF, DURABILITIES.length - 1)];
    long bootCounter = u64();
    long upNanos = u64();
    long logBytes = u64();
    long logBudgetBytes = u64();
    NodeMetrics metrics = new NodeMetrics(u64(), u64(), u64(), u64());
    String diskMode = text();
    long snapshotBytes = u64();
    long incarnation = u64();

    endRow(behind);
    long[] partitions = partitions();
    List<ClusterDescription.Member> members = members();
    List<ClusterDescription.GroupStatus> groups = groups();
    if (!sound || partitions.length == 0 || members.isEmpty()) {
      return null;
    }
    return new ClusterDescription(
        state,
        durability,
        node,
        clusterHigh,
        clusterLow,
        bootCounter,
        upNanos,
        logBytes,
        logBudgetBytes,
        snapshotBytes,
        metrics,
        diskMode,
        new Placement(partitions, incarnation),
        members,
        groups);
  }

  private long[] partitions() {
    long[] partitions = new long[rows()];
    for (int i = 0; i < partitions.length && sound; i++) {
      int behind = beginRow();
      partitions[i] = u64();
      sound &= partitions[i] > 0;
      endRow(behind);
    }
    return partitions;
  }

  private List<ClusterDescription.Member> members() {
    int rows = rows();
    List<ClusterDescription.Member> members = new ArrayList<>(rows);
    for (int i = 0; i < rows && sound; i++) {
      int behind = beginRow();
      int node = u32();
      String address = text();
      sound &= Address.problem(address) == null;
      members.add(new ClusterDescription.Member(node, address));
      endRow(behind);
    }
    return members;
  }

  private List<ClusterDescription.GroupStatus> groups() {
    int rows = rows();
    List<ClusterDescription.GroupStatus> groups = new ArrayList<>(rows);
    for (int i = 0; i < rows && sound; i++) {
      int behind = beginRow();
      long group = u64();
      int leader = u32();
      int roleAndFlags = u32();
      ClusterDescription.Role role = ROLES[Math.min(roleAndFlags >>> 24, ROLES.length - 1)];
      boolean stalled = (roleAndFlags & 1 << 16) != 0;
      boolean refusing = (roleAndFlags & 1 << 17) != 0;
      boolean inDoubt = (roleAndFlags & 1 << 8) != 0;
      groups.add(
          new ClusterDescription.GroupStatus(
              group, role, leader, u64(), u64(), u64(), u64(), stalled, refusing, inDoubt));
      endRow(behind);
    }
    return groups;
  }

  /** A count of rows, checked against the bytes that are left before memory is set aside. */
  private int rows() {
    int count = u32();
    sound &= count >= 0 && count <= (end - position) / 4;
    return sound ? count : 0;
  }

  /** Begins a row, beyond which nothing is read; returns what {@link #endRow} needs. */
  private int beginRow() {
    int behind = end;
    int length = u32();
    sound &= length >= 0 && length <= end - position;
    if (sound) {
      end = position + length;
    }
    return behind;
  }

  /** Skips what this version does not know of a row. */
  private void endRow(int behind) {
    position = end;
    end = behind;
  }

  private boolean take(int bytes) {
    sound &= bytes <= end - position;
    if (sound) {
      position += bytes;
    }
    return sound;
  }

  private int u32() {
    return take(4) ? buffer.getInt(position - 4) : 0;
  }

  private long u64() {
    return take(8) ? buffer.getLong(position - 8) : 0;
  }

  private String text() {
    int length = u32();
    sound &= length >= 0 && length <= LONGEST_TEXT_BYTES;
    return take(length) ? Text.ascii(buffer, position - length, length) : "";
  }
}
