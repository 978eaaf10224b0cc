package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.Configuration;
import java.nio.ByteBuffer;

/**
 * What a snapshot is of, and how to know that it is whole: the first sector of its file, written
 * last.
 *
 * @param group the Raft group
 * @param index of the last entry whose effect it holds; that entry is committed
 * @param term of that entry
 * @param logTimeMillis of that entry
 * @param digest of the state; equal states have equal digests
 * @param items keys
 * @param itemBytes of all items
 * @param sessions open sessions
 * @param sessionBytes of all sessions, which come before the items
 * @param crc CRC32C of sessions and items, as they follow one another
 * @param isFetched whether this node's log may end before its index: another server made it, or the
 *     log had no room
 * @param configuration that holds at that index; {@link Configuration#FIRST} if no entry has set
 *     one
 * @param versionOffset how far the group's versions are above the indexes of their entries
 */
public record SnapshotHeader(
    long group,
    long index,
    long term,
    long logTimeMillis,
    long digest,
    long items,
    long itemBytes,
    long sessions,
    long sessionBytes,
    int crc,
    boolean isFetched,
    Configuration configuration,
    long versionOffset) {

  /**
   * Bytes of an encoded header. With the configuration behind it, it fits into one sector, which a
   * crash leaves whole or not.
   */
  public static final int BYTES = 88;

  private static final int MAGIC = 0x41505850; // "APXP"
  private static final int VERSION = 1;

  /** In a file's first sector: behind the longest configuration. */
  private static final int VERSION_OFFSET_AT = Sectors.PAYLOAD_BYTES - Long.BYTES;

  /** The index of a snapshot that a restore has written. */
  private static final long RESTORED_INDEX = 1;

  /** The digest of a state, from those of its items and its sessions. */
  public static long digest(long ofItems, long ofSessions) {
    return 31 * ofItems + ofSessions;
  }

  /** A snapshot without sessions and items, which takes the place of a state and its log. */
  public static SnapshotHeader empty(long group, long index, long term) {
    return empty(group, index, term, 0);
  }

  /** The header of a group without items, at a log time. */
  public static SnapshotHeader empty(long group, long index, long term, long logTimeMillis) {
    return new SnapshotHeader(
        group, index, term, logTimeMillis, 0, 0, 0, 0, 0, 0, true, Configuration.FIRST, 0);
  }

  /** Bytes of sessions and items together. */
  public long payloadBytes() {
    return sessionBytes + itemBytes;
  }

  SnapshotHeader withCrc(int newCrc) {
    return with(newCrc, isFetched, configuration);
  }

  /**
   * The same state in other items.
   *
   * @param digestChange the sum of their {@link Items#digest}s, less that of the present ones
   */
  public SnapshotHeader withItems(long count, long bytes, long digestChange, int newCrc) {
    return new SnapshotHeader(
        group,
        index,
        term,
        logTimeMillis,
        digest + digest(digestChange, 0),
        count,
        bytes,
        sessions,
        sessionBytes,
        newCrc,
        isFetched,
        configuration,
        versionOffset);
  }

  /** The same snapshot on a server that did not make it. */
  public SnapshotHeader fetched() {
    return with(crc, true, configuration);
  }

  /** The same with another configuration. */
  public SnapshotHeader with(Configuration other) {
    return with(crc, isFetched, other.index() == 0 ? Configuration.FIRST : other);
  }

  private SnapshotHeader with(int newCrc, boolean newIsFetched, Configuration other) {
    return new SnapshotHeader(
        group,
        index,
        term,
        logTimeMillis,
        digest,
        items,
        itemBytes,
        sessions,
        sessionBytes,
        newCrc,
        newIsFetched,
        other,
        versionOffset);
  }

  /** The same with another offset of versions. */
  public SnapshotHeader withVersionOffset(long offset) {
    return at(index, offset);
  }

  /** The version of its last entry. No key has a higher one. */
  public long version() {
    return index + versionOffset;
  }

  /** The same as clients and backups see it: they know only versions, so its index is one. */
  public SnapshotHeader forBackup() {
    return at(version(), 0);
  }

  /** The same as the beginning of a new cluster's log, whose first leader lets versions jump. */
  public SnapshotHeader restored() {
    return at(RESTORED_INDEX, Math.max(1, version())).with(crc, true, Configuration.FIRST);
  }

  /** Whether it is the result of {@link #restored}. */
  public boolean isRestored() {
    return index == RESTORED_INDEX && versionOffset > 0;
  }

  private SnapshotHeader at(long newIndex, long offset) {
    return new SnapshotHeader(
        group,
        newIndex,
        term,
        logTimeMillis,
        digest,
        items,
        itemBytes,
        sessions,
        sessionBytes,
        crc,
        isFetched,
        configuration,
        offset);
  }

  /** Writes the {@link #BYTES} of the header. */
  public void encode(ByteBuffer buffer, int offset) {
    buffer.putInt(offset, MAGIC).putShort(offset + 4, (short) VERSION);
    buffer.putShort(offset + 6, (short) (isFetched ? 1 : 0));
    buffer.putLong(offset + 8, group).putLong(offset + 16, index).putLong(offset + 24, term);
    buffer.putLong(offset + 32, logTimeMillis).putLong(offset + 40, digest);
    buffer.putLong(offset + 48, items).putLong(offset + 56, itemBytes);
    buffer.putLong(offset + 64, sessions).putLong(offset + 72, sessionBytes);
    buffer.putInt(offset + 80, crc).putInt(offset + 84, 0);
  }

  /** Writes the payload of a file's first sector: header, configuration and offset of versions. */
  public void encodeSector(ByteBuffer buffer, int offset) {
    encode(buffer, offset);
    configuration.encode(buffer, offset + BYTES);
    buffer.putLong(offset + VERSION_OFFSET_AT, versionOffset);
  }

  /** Reads the payload of a file's first sector; null if it is none that this program knows. */
  public static @Nullable SnapshotHeader decodeSector(ByteBuffer buffer, int offset) {
    SnapshotHeader header = decode(buffer, offset);
    Configuration configuration =
        Configuration.decode(buffer, offset + BYTES, Sectors.PAYLOAD_BYTES - BYTES);
    long versionOffset = buffer.getLong(offset + VERSION_OFFSET_AT);
    return header == null || configuration == null || versionOffset < 0
        ? null
        : header.with(configuration).withVersionOffset(versionOffset);
  }

  /**
   * Reads a header without its configuration; null if the bytes are none that this program knows.
   */
  public static @Nullable SnapshotHeader decode(ByteBuffer buffer, int offset) {
    if (buffer.getInt(offset) != MAGIC || buffer.getShort(offset + 4) != VERSION) {
      return null;
    }
    return new SnapshotHeader(
        buffer.getLong(offset + 8),
        buffer.getLong(offset + 16),
        buffer.getLong(offset + 24),
        buffer.getLong(offset + 32),
        buffer.getLong(offset + 40),
        buffer.getLong(offset + 48),
        buffer.getLong(offset + 56),
        buffer.getLong(offset + 64),
        buffer.getLong(offset + 72),
        buffer.getInt(offset + 80),
        buffer.getShort(offset + 6) == 1,
        Configuration.FIRST,
        0);
  }
}
