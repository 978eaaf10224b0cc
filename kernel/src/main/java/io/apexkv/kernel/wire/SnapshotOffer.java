package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The body of SNAPSHOT: what a leader's newest snapshot of the group is stamped with, and its
 * header as it stands in the file ({@code docs/reference/disk-format.md}). The leader's commit
 * index follows, and then the snapshot's {@link Configuration}, its offset of versions, and the
 * leader's level. A node of 0.3.0 sends only as many of these three as its directory's level has.
 */
public final class SnapshotOffer {

  /** Where the header begins in the body. */
  public static final int HEADER_AT = 8;

  /** Bytes of the header. */
  public static final int HEADER_BYTES = 88;

  /** Bytes of stamp and header alone: what a client gets for a backup. */
  public static final int SNAPSHOT_BYTES = HEADER_AT + HEADER_BYTES;

  private static final int COMMIT_AT = SNAPSHOT_BYTES;

  /** Bytes without a configuration. */
  public static final int BYTES = COMMIT_AT + 8;

  private static final int INDEX_AT = HEADER_AT + 16;
  private static final int TERM_AT = HEADER_AT + 24;

  /** The third field of SAVE_SNAPSHOT: the client saves each partition on its own. */
  public static final long TAKES_TABLES = 1;

  /** It saves all partitions at one point in time. */
  public static final long POINT_IN_TIME = 3;

  private SnapshotOffer() {}

  /** Writes everything before the header. */
  public static void put(ByteBuffer buffer, int body, long sequence) {
    buffer.putLong(body, sequence);
  }

  public static void putCommit(ByteBuffer buffer, int body, long commit) {
    buffer.putLong(body + COMMIT_AT, commit);
  }

  /** Bytes of the body for a snapshot with this configuration. */
  public static int bytes(Configuration configuration, int level) {
    if (level >= ClusterLevel.TWO) {
      return BYTES + configuration.bytes() + (level == ClusterLevel.TWO ? 1 : 2) * Long.BYTES;
    }
    return BYTES + (configuration.index() == 0 ? 0 : configuration.bytes());
  }

  /** Writes everything behind the commit index. */
  public static void putEnd(
      ByteBuffer buffer, int body, Configuration configuration, int level, long versionOffset) {
    configuration.encode(buffer, body + BYTES);
    buffer.putLong(body + BYTES + configuration.bytes(), versionOffset);
    buffer.putLong(body + bytes(configuration, ClusterLevel.TWO), level);
  }

  /** The sender's level in a body of this length, which has this configuration; 0 below 2. */
  public static int level(ByteBuffer buffer, int body, int length, Configuration configuration) {
    if (length == bytes(configuration, ClusterLevel.THREE)) {
      return (int) buffer.getLong(body + length - Long.BYTES);
    }
    return length == bytes(configuration, ClusterLevel.TWO) ? ClusterLevel.TWO : 0;
  }

  /** The offset of versions in a body of this length, which has this configuration. */
  public static long versionOffset(
      ByteBuffer buffer, int body, int length, Configuration configuration) {
    return length >= bytes(configuration, ClusterLevel.TWO)
        ? buffer.getLong(body + BYTES + configuration.bytes())
        : 0;
  }

  /** The configuration in a body of this length; null if it is malformed. */
  public static @Nullable Configuration configuration(ByteBuffer buffer, int body, int length) {
    return length == BYTES
        ? Configuration.FIRST
        : Configuration.decode(buffer, body + BYTES, length - BYTES);
  }

  public static long commit(ByteBuffer buffer, int body) {
    return buffer.getLong(body + COMMIT_AT);
  }

  public static long sequence(ByteBuffer buffer, int body) {
    return buffer.getLong(body);
  }

  /** The last entry whose effect the snapshot holds. */
  public static long index(ByteBuffer buffer, int body) {
    return buffer.getLong(body + INDEX_AT);
  }

  /** The term of that entry. */
  public static long term(ByteBuffer buffer, int body) {
    return buffer.getLong(body + TERM_AT);
  }

  /** Whether the body is one that a leader of {@code term} may send. */
  public static boolean valid(ByteBuffer buffer, int body, int length, long term) {
    Configuration configuration = configuration(buffer, body, length);
    if (configuration == null) {
      return false;
    }
    long versionOffset = versionOffset(buffer, body, length, configuration);
    int level = level(buffer, body, length, configuration);
    return versionOffset >= 0
        && level <= ClusterLevel.FIVE
        && length == bytes(configuration, level)
        && configuration.index() <= index(buffer, body)
        && sequence(buffer, body) > 0
        && index(buffer, body) > 0
        && term(buffer, body) > 0
        && term(buffer, body) <= term;
  }
}
