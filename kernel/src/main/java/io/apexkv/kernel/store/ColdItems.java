package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The keys of an {@link Engine} that have left memory. None of them is hidden.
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

  /** What comes next in a walk. */
  enum Next {
    ITEM,
    /** The disk has to answer first. */
    WAIT,
    END,
    /** A table is damaged. */
    FAILED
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

  /** Keys from memory and from the tables, for an entry that needs them one by one. */
  interface Walk {
    /** Pins the next one. Has the result of {@link #pin}. */
    long pinNext();

    /** Points at it, directly after that; false if there is none. */
    boolean next(ValueRef item);

    /** Lets it go. */
    void take();
  }

  /** Takes the heads of one range from the {@linkplain TierRules#isListed lists} of all tables. */
  interface ListReader {
    /**
     * Less than 0 if a head is before the range, and more if it is behind. The range may shrink.
     */
    int place(ValueRef head);

    /** Heads come in any order. Some may come twice, or be outdated. */
    void take(ValueRef head);

    /**
     * @param isWhole false if a table is damaged
     */
    void end(boolean isWhole);
  }

  /** Whether only the tables know a key, so that {@link Engine#get} needs a {@link #pin}. */
  boolean isCold(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /** Reads a key that {@link #isCold}. If it expires by {@code dueMillis}, it is absent. */
  void read(
      ByteBuffer key, int keyOffset, int keyLength, long dueMillis, Reader reader, int cookie);

  /**
   * @param isBackwards whether the range keeps its end as it shrinks, and not its beginning
   */
  void readLists(boolean isBackwards, ListReader reader);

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

  /**
   * The same for a key whose item the entry knows, so that no table is asked.
   *
   * @param item null if the key is absent
   */
  void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item);

  /** That entry needs its keys no more. */
  void unpin();

  /** No key in the tables expires earlier. */
  long firstExpiryMillis();

  /**
   * The keys that are due by a time, in the order of expiry. Each one that is taken must be gone.
   */
  Walk dueKeys(long dueMillis);

  /**
   * The {@linkplain ValueRef#isRenewable renewable} keys that expire within two times, in that
   * order; null if no table may have any.
   *
   * @param lease whose keys are wanted; {@link Items#NO_LEASE} for all
   */
  @Nullable
  Walk renewables(long lease, long fromMillis, long toMillis);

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
   * @param withValues false if all values shall be empty
   */
  void read(
      KeySpan span,
      int mostKeys,
      int mostBytes,
      long dueMillis,
      boolean withValues,
      PageReader reader);

  /** For an entry that may wait for a page. */
  LazyTicket newTicket();

  /** Whether entries have to wait for a moment, because all keys are being copied into tables. */
  boolean isFrozen();

  /** An entry can't be applied, because a page has failed. */
  void block();

  /** The rows that a sweep would give. They fill the buffer. */
  ByteBuffer rows();

  /** How many items a sweep would give: those in memory, tombstones, and the rows of the tables. */
  long savedItems();

  /** Their bytes. */
  long savedBytes();

  /** Whether a sweep has still to give rows, which come before all other items. */
  boolean owesRows();

  /** What is wrong with the tables that the loaded rows name; empty if nothing is. */
  String problem();
}
