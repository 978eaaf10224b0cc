package io.apexkv.server.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.nio.ByteBuffer;

/**
 * A quorum keyspace in a backup; see {@code docs/reference/disk-format.md}.
 *
 * @param keys that the file has of it
 */
public record SavedKeyspace(KeyspaceSettings settings, long keys, Lack lack) {

  /** Without the checksum that follows. */
  static final int BYTES = 56;

  /** Which acknowledged writes the file may lack. Their order is part of the format. */
  public enum Lack {
    NOTHING,
    /** Those that may still have been hints. */
    SLOPPY_WRITES,
    /** Any, because the scan has ended early. */
    KEYS
  }

  /** The same with N, R and W lowered to at most a number. Then R + W is still above N. */
  public SavedKeyspace withAtMost(int copies) {
    KeyspaceSettings lowered =
        new KeyspaceSettings(
            settings.name(),
            Math.min(settings.copies(), copies),
            Math.min(settings.read(), copies),
            Math.min(settings.write(), copies),
            settings.isSloppy(),
            settings.graceMillis());
    return new SavedKeyspace(lowered, keys, lack);
  }

  ByteBuffer encode() {
    ByteBuffer row = ByteBuffer.allocate(BYTES).put(settings.name().getBytes(US_ASCII));
    row.position(KeyspaceSettings.MAX_NAME_LENGTH).put((byte) settings.copies());
    row.put((byte) settings.read()).put((byte) settings.write());
    row.put((byte) (settings.isSloppy() ? 1 : 0)).putInt(lack.ordinal());
    return row.putLong(settings.graceMillis()).putLong(keys).flip();
  }

  /** Null if no cluster can have it. */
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
    int lack = row.getInt(36);
    return settings.problem().isEmpty() && lack >= 0 && lack < Lack.values().length
        ? new SavedKeyspace(settings, row.getLong(48), Lack.values()[lack])
        : null;
  }
}
