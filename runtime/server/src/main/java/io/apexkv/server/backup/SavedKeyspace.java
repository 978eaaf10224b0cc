package io.apexkv.server.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.nio.ByteBuffer;

/**
 * The metadata of a quorum keyspace in a backup; see {@code docs/reference/disk-format.md}.
 *
 * @param keys the number of its keys in the file
 */
public record SavedKeyspace(KeyspaceSettings settings, long keys, MissingWrites missing) {

  /** The encoded size, without the checksum that follows. */
  static final int BYTES = 56;

  /** Which acknowledged writes the file may lack. Their order is part of the format. */
  public enum MissingWrites {
    NOTHING,
    /** Writes that may still have been undelivered hints. */
    SLOPPY_WRITES,
    /** Any writes, because the scan ended early or the keyspace may have been dropped. */
    KEYS
  }

  /** Returns a copy with N, R and W capped at {@code copies}. R + W still exceeds N. */
  public SavedKeyspace withAtMost(int copies) {
    KeyspaceSettings lowered =
        new KeyspaceSettings(
            settings.name(),
            Math.min(settings.copies(), copies),
            Math.min(settings.read(), copies),
            Math.min(settings.write(), copies),
            settings.isSloppy(),
            settings.graceMillis());
    return new SavedKeyspace(lowered, keys, missing);
  }

  ByteBuffer encode() {
    ByteBuffer row = ByteBuffer.allocate(BYTES).put(settings.name().getBytes(US_ASCII));
    row.position(KeyspaceSettings.MAX_NAME_LENGTH).put((byte) settings.copies());
    row.put((byte) settings.read()).put((byte) settings.write());
    row.put((byte) (settings.isSloppy() ? 1 : 0)).putInt(missing.ordinal());
    return row.putLong(settings.graceMillis()).putLong(keys).flip();
  }

  /** Decodes a row; null if it is invalid. */
  static @Nullable SavedKeyspace decode(ByteBuffer row) {
    String name = US_ASCII.decode(row.slice(0, KeyspaceSettings.MAX_NAME_LENGTH)).toString();
    KeyspaceSettings settings =
        new KeyspaceSettings(
            name.replace("\0", ""),
            row.get(32),
            row.get(33),
            row.get(34),
            row.get(35) != 0,
            row.getLong(40));
    int missing = row.getInt(36);
    return settings.problem().isEmpty() && missing >= 0 && missing < MissingWrites.values().length
        ? new SavedKeyspace(settings, row.getLong(48), MissingWrites.values()[missing])
        : null;
  }
}
