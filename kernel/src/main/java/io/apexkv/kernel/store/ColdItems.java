package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The keys of an {@link Engine} that have left memory. None of them has an expiry time, and none is
 * hidden.
 *
 * <p>A read is answered as of the moment at which it is asked, however long the disk takes: tables
 * never change. So nothing has to wait behind it.
 */
public interface ColdItems {
  /** To find a key there takes about as long as to apply an entry of this size. */
  int WORK_BYTES = 2048;

  /** What is known of a key without the disk. */
  enum Presence {
    PRESENT,
    ABSENT,
    UNKNOWN
  }

  /** Hears the end of a read, during the call that asks for it or in a later flush. */
  interface Reader {
    /**
     * @param item null if the key is absent; valid during the call
     */
    void found(int cookie, @Nullable ValueRef item);

    /** A table is damaged. */
    void failed(int cookie);
  }

  /** The same for a page. */
  interface PageReader {
    /**
     * @param page null if a table is damaged
     */
    void read(@Nullable ColdPage page);
  }

  /** Whether only the tables know a key, so that {@link Engine#get} needs a {@link #pin}. */
  boolean isCold(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /** Reads a key that {@link #isCold}. */
  void read(ByteBuffer key, int keyOffset, int keyLength, Reader reader, int cookie);

  /** Looks for any key without waiting. If that is not enough, it fetches the key for later. */
  Presence peek(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value);

  /** A length that the value of a key that {@link #isCold} does not exceed. */
  int mostValueBytes(ByteBuffer key, int keyOffset, int keyLength);

  /**
   * Brings a key within reach of the entry that is applied next, until {@link #unpin}. A key that
   * is in memory now may leave it before the next flush, so ask again for all keys after a wait.
   *
   * @return as {@link Engine#prefetch}
   */
  long pin(ByteBuffer key, int keyOffset, int keyLength);

  /** That entry needs its keys no more. */
  void unpin();

  /** Gives the next deletion a slot for its tombstone, so that it can't fail. */
  void lendSlot(long slot);

  /** Whether a page may be read now. Pages take much heap, so a node reads only a few at once. */
  boolean takesPage();

  /** {@link Engine#READY} if it {@link #takesPage}; else a ticket. */
  long prefetchPage();

  /**
   * Reads the first keys of a span, from memory and from the tables.
   *
   * @param mostKeys and {@code mostBytes} say how much is wanted; the page ends with the key that
   *     reaches either
   * @param dueMillis keys that expire by then are left out
   */
  void read(KeySpan span, int mostKeys, int mostBytes, long dueMillis, PageReader reader);

  /** An entry can't be applied, because a page has failed. */
  void block();

  /** How many items a sweep would give: those in memory, tombstones, and the rows of the tables. */
  long savedItems();

  /** Their bytes. */
  long savedBytes();

  /** Whether a sweep has still to give rows, which come before all other items. */
  boolean owesRows();

  /** What is wrong with the tables that the loaded rows name; empty if nothing is. */
  String problem();
}
