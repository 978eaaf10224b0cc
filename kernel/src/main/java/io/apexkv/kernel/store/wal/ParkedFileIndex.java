package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.IndexRanges;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The in-memory index of one {@linkplain ParkedFiles parked log file}: the terms and offsets of its
 * entries. The file is immutable, but a log truncation can invalidate its last entries.
 */
public final class ParkedFileIndex {

  /** Is told of entries from back to front. */
  @FunctionalInterface
  public interface Terms {
    /** Entries of one term begin here. They end before those of the last call. */
    void begin(long firstIndex, long termBefore);
  }

  /**
   * An entry that Raft heeds before it is applied: a configuration or a jump.
   *
   * @param entry a copy, from offset 0
   */
  public record Notable(long index, ByteBuffer entry) {}

  private final ParkedHeader header;

  /** For each term: its first entry. */
  private final LongQueue termIndexes = new LongQueue();

  private final LongQueue terms = new LongQueue();

  /** Some entries, and where they begin in the payload; the first one is among them. */
  private final LongQueue markIndexes = new LongQueue();

  private final LongQueue markOffsets = new LongQueue();
  private final List<Notable> notables = new ArrayList<>();
  private final IndexRanges placeholders = new IndexRanges();
  private long lastIndex;
  private long logTimeMillis;

  /** Where a read has first found damage in the file; negative if none has. */
  long damagedAt = -1;

  private ParkedFileIndex(ParkedHeader header) {
    this.header = header;
    lastIndex = header.firstIndex() - 1;
  }

  /** Describes the entries at the front of a buffer; null if they contradict the header. */
  static @Nullable ParkedFileIndex of(ParkedHeader header, ByteBuffer entries) {
    ParkedFileIndex run = new ParkedFileIndex(header);
    long term = header.termBefore();
    int at = 0;
    while (header.bytes() - at >= EntryCodec.HEADER_BYTES
        && BatchFormat.entryBytes(entries, at) <= header.bytes() - at
        && EntryCodec.term(entries, at) >= term) {
      term = EntryCodec.term(entries, at);
      run.add(entries, at);
      at += EntryCodec.bytes(entries, at);
    }
    return at == header.bytes() && run.lastIndex == header.lastIndex() ? run : null;
  }

  private void add(ByteBuffer entries, int at) {
    lastIndex++;
    if (EntryCodec.kind(entries, at) == EntryCodec.PLACEHOLDER) {
      placeholders.put(lastIndex, lastIndex, 0);
    } else {
      logTimeMillis = EntryCodec.logTimeMillis(entries, at);
    }
    if (terms.isEmpty() || terms.last() != EntryCodec.term(entries, at)) {
      termIndexes.addLast(lastIndex);
      terms.addLast(EntryCodec.term(entries, at));
    }
    if (markOffsets.isEmpty() || at - markOffsets.last() >= LogIndex.MARK_SPACING_BYTES) {
      markIndexes.addLast(lastIndex);
      markOffsets.addLast(at);
    }
    int kind = EntryCodec.kind(entries, at);
    if (kind == EntryCodec.CONFIGURATION || kind == EntryCodec.JUMP) {
      ByteBuffer copy = ByteBuffer.allocate(EntryCodec.bytes(entries, at));
      Bytes.copy(entries, at, copy, 0, copy.capacity());
      notables.add(new Notable(lastIndex, copy));
    }
  }

  public ParkedHeader header() {
    return header;
  }

  boolean isDamaged() {
    return damagedAt >= 0;
  }

  public long firstIndex() {
    return header.firstIndex();
  }

  /** The last entry that counts. */
  public long lastIndex() {
    return lastIndex;
  }

  /** The log time of the file's last entry, whether that counts or not. */
  public long logTimeMillis() {
    return logTimeMillis;
  }

  /** The live configuration and jump entries, ascending. */
  public List<Notable> notables() {
    return notables;
  }

  /** Shows the entries that are live, term by term. */
  public void backwards(Terms visitor) {
    for (int run = placeOf(termIndexes, lastIndex); run >= 0; run--) {
      visitor.begin(termIndexes.get(run), run == 0 ? header.termBefore() : terms.get(run - 1));
    }
  }

  /** Whether it has an entry with this index and term. */
  boolean has(long index, long term) {
    return index >= firstIndex()
        && index <= lastIndex
        && terms.get(placeOf(termIndexes, index)) == term;
  }

  /** Entries from this index on are obsolete; the first one stays. */
  void truncate(long fromIndex) {
    lastIndex = Math.min(lastIndex, fromIndex - 1);
    notables.removeIf(notable -> notable.index() >= fromIndex);
    placeholders.remove(fromIndex, Long.MAX_VALUE);
  }

  /** The entries that were holes when they were parked. */
  IndexRanges placeholders() {
    return placeholders;
  }

  /** The last mark that is not after an entry. */
  int markOf(long index) {
    return placeOf(markIndexes, index);
  }

  long indexOf(int mark) {
    return markIndexes.get(mark);
  }

  /** Where a mark's entry begins in the payload; after the last mark, where the payload ends. */
  int offsetOf(int mark) {
    return mark < markOffsets.size() ? (int) markOffsets.get(mark) : header.bytes();
  }

  private static int placeOf(LongQueue ascending, long index) {
    int place = ascending.size() - 1;
    while (ascending.get(place) > index) {
      place--;
    }
    return place;
  }
}
