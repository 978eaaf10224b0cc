package io.apexkv.admin;

import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.mvcc.MvccRanges;
import io.apexkv.kernel.quorum.LeafRepair;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;

/** Formats a {@link CorruptRange} for operators. Keys are quoted, and harmless on a terminal. */
public final class RangeText {
  private RangeText() {}

  /** For example {@code the keys from 'a' to before 'c' of partition 1}. */
  public static String of(CorruptRange range) {
    if (range.group() == Config.LOCAL_GROUP) {
      return LeafRepair.describe(range);
    }
    int keyspace = MvccRanges.keyspace(range.from());
    boolean isInKeyspace = keyspace != 0 && keyspace == MvccRanges.keyspace(range.to());
    return "the keys from %s to %s of %s"
        .formatted(
            range.from().hasRemaining() ? bound(range.from(), isInKeyspace) : "the start",
            range.to().hasRemaining() ? "before " + bound(range.to(), isInKeyspace) : "the end",
            isInKeyspace ? "history keyspace " + keyspace : "partition " + range.group());
  }

  /** The fields for JSON output, with the exact bounds. */
  public static Facts facts(CorruptRange range) {
    return new Facts()
        .add("group", range.group())
        .add("from", bytes(range.from()))
        .add("to", bytes(range.to()))
        .add("description", of(range))
        .add("lost", range.isLost())
        .add("blocked", range.isBlocked());
  }

  private static String bound(ByteBuffer key, boolean isInKeyspace) {
    return RevisionKeys.isReserved(key, 0, key.capacity())
        ? MvccRanges.describe(key, RangeText::quoted) + (isInKeyspace ? "" : " (history)")
        : quoted(key);
  }

  private static String quoted(ByteBuffer key) {
    return ValueText.excerpt(bytes(key));
  }

  private static byte[] bytes(ByteBuffer key) {
    byte[] bytes = new byte[key.capacity()];
    key.get(0, bytes);
    return bytes;
  }
}
