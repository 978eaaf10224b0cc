package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.base.Nullable;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster identity and recent boots of a data directory, which show what history it belongs to.
 * It is the last part of the superblock, once the cluster has an identity.
 *
 * @param committedVersions by partition, from group 1 on: up to this version, its entries in this
 *     log are committed. It may be empty
 */
public record DirectoryLineage(
    ClusterIdentity identity, RecentBoots boots, List<Long> committedVersions) {

  public static final DirectoryLineage NONE =
      new DirectoryLineage(ClusterIdentity.NONE, RecentBoots.NONE, List.of());

  public DirectoryLineage {
    committedVersions = List.copyOf(committedVersions);
  }

  /** Whether the directory knows its cluster's identity. If not, nothing of this is stored. */
  boolean isKnown() {
    return identity.lineage() != 0;
  }

  DirectoryLineage with(ClusterIdentity other) {
    return new DirectoryLineage(other, boots, committedVersions);
  }

  DirectoryLineage with(RecentBoots others) {
    return new DirectoryLineage(identity, others, committedVersions);
  }

  public DirectoryLineage withCommittedVersions(List<Long> others) {
    return new DirectoryLineage(identity, boots, others);
  }

  int bytes() {
    return isKnown() ? identity.bytes() + boots.bytes() + committedVersions.size() * Long.BYTES : 0;
  }

  void encode(ByteBuffer out) {
    if (isKnown()) {
      identity.encode(out);
      boots.encode(out);
      committedVersions.forEach(out::putLong);
    }
  }

  /** Reads all that remains of a buffer; null if it is malformed. */
  static @Nullable DirectoryLineage decode(ByteBuffer in) {
    try {
      ClusterIdentity identity = ClusterIdentity.decode(in);
      RecentBoots boots = RecentBoots.decode(in);
      List<Long> versions = new ArrayList<>();
      while (in.hasRemaining()) {
        versions.add(in.getLong());
      }
      return new DirectoryLineage(identity, boots, versions);
    } catch (BufferUnderflowException cut) {
      return null;
    }
  }
}
