package io.apexkv.server.backup;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.replica.RestoredPolicy;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The beginning of a backup file; see {@code docs/reference/disk-format.md}.
 *
 * @param cluster the cluster that was saved
 * @param began the backup has every write that was acknowledged before this moment
 * @param groups the snapshots of groups 1 to this number follow
 * @param keyspaces so many quorum keyspaces follow the groups
 * @param usersBytes of the table of users that ends the file; 0 if there is none
 * @param policy see {@link RestoredPolicy#savedOf}; null if it is unknown, as before version 4
 */
public record BackupHeader(
    ClusterId cluster,
    Instant began,
    int groups,
    int keyspaces,
    int usersBytes,
    @Nullable Policy policy) {

  /** The version of the format of a file without quorum keyspaces. */
  static final int VERSION = 1;

  /** That of a file with some. */
  static final int VERSION_WITH_KEYSPACES = 2;

  /** The format version that adds users. */
  static final int VERSION_WITH_USERS = 3;

  /** The format version that adds the cluster's policy. All earlier versions still open. */
  static final int VERSION_WITH_POLICY = 4;

  private static final int POLICY_AT = 44;
  private static final int POLICY_BYTES = 16;

  static final int MAGIC = 0x4150584B; // "APXK"

  /** Of a backup without quorum keyspaces. */
  public BackupHeader(ClusterId cluster, Instant began, int groups) {
    this(cluster, began, groups, 0);
  }

  /** Of a backup without users and policy. */
  public BackupHeader(ClusterId cluster, Instant began, int groups, int keyspaces) {
    this(cluster, began, groups, keyspaces, 0, null);
  }

  /** The lowest version of the format that has all of this content. */
  public int version() {
    if (policy != null) {
      return VERSION_WITH_POLICY;
    }
    return usersBytes > 0 ? VERSION_WITH_USERS : keyspaces > 0 ? VERSION_WITH_KEYSPACES : VERSION;
  }

  /**
   * The policy of a cluster that is restored with so many groups. One partition allows every
   * transaction, whatever its policy says, so its successors do too.
   */
  public @Nullable Policy policyFor(int newGroups) {
    return policy != null && groups == 1 && newGroups > 1
        ? policy.withCrossPartitionTransactions()
        : policy;
  }

  /** Without the checksum that follows. */
  static int bytes(int version) {
    return version == VERSION_WITH_POLICY ? POLICY_AT + POLICY_BYTES : 32 + version * Integer.BYTES;
  }

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(bytes(version())).putInt(MAGIC).putInt(version());
    bytes.putLong(cluster.high()).putLong(cluster.low());
    bytes.putLong(began.toEpochMilli()).putInt(groups);
    if (bytes.hasRemaining()) {
      bytes.putInt(keyspaces);
    }
    if (bytes.hasRemaining()) {
      bytes.putInt(usersBytes);
    }
    if (policy != null) {
      bytes.putInt(policy.copies()).putInt(policy.flags()).putLong(policy.deadAfterMillis());
    }
    return bytes.flip();
  }

  /** Reads a header of these versions; null if no cluster can have it. */
  static @Nullable BackupHeader decode(ByteBuffer bytes) {
    long high = bytes.getLong(8);
    long low = bytes.getLong(16);
    int groups = bytes.getInt(32);
    int keyspaces = bytes.getInt(4) == VERSION ? 0 : bytes.getInt(36);
    int usersBytes = bytes.getInt(4) >= VERSION_WITH_USERS ? bytes.getInt(40) : 0;
    Policy policy =
        bytes.getInt(4) == VERSION_WITH_POLICY
            ? new Policy(
                bytes.getInt(POLICY_AT),
                bytes.getLong(POLICY_AT + 8),
                0,
                bytes.getInt(POLICY_AT + 4))
            : null;
    if (keyspaces < 0
        || keyspaces > KeyspaceTable.MAX_ROWS
        || usersBytes < 0
        || usersBytes > ClientFrame.MAX_PAYLOAD_BYTES
        || (policy != null && !isValid(policy))) {
      return null;
    }
    return (high | low) == 0 || groups < 1 || groups > Config.MAX_GROUPS
        ? null
        : new BackupHeader(
            new ClusterId(high, low),
            Instant.ofEpochMilli(bytes.getLong(24)),
            groups,
            keyspaces,
            usersBytes,
            policy);
  }

  private static boolean isValid(Policy policy) {
    return policy.copies() >= 0
        && policy.copies() <= Config.MAX_SERVERS
        && policy.deadAfterMillis() >= Policy.MIN_DEAD_AFTER_MILLIS
        && policy.deadAfterMillis() <= Policy.MAX_DEAD_AFTER_MILLIS
        && policy.flags() == (policy.crossPartitionTransactions() ? 1 : 0); // no unknown flag
  }

  /** The checksum behind each header of a file. It includes the one before, or 0. */
  static int checksum(int previous, ByteBuffer header) {
    ByteBuffer before = ByteBuffer.allocate(Integer.BYTES).putInt(previous);
    return new Crc().begin().add(before, 0, Integer.BYTES).add(header, 0, header.limit()).value();
  }
}
