package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * A table from 64-bit hashes to addresses that grows and shrinks a page at a time: extendible
 * hashing (Fagin, Nievergelt, Pippenger, Strong, <i>Extendible Hashing</i>, ACM TODS 4(3), 1979)
 * with {@link TablePage}s for buckets. Several entries may have one hash.
 *
 * <p>The first {@code depth} bits of a hash index the directory, which names a page; the page's
 * slots are probed by the last bits. A page has a depth of its own, at most the directory's: all
 * hashes in it agree in so many first bits, and all directory entries with those bits name it. A
 * page with too many entries is split by one more bit; two siblings with few are merged. So no
 * operation ever touches more than a page or two. Only the directory itself doubles and halves as a
 * whole: four bytes for each 500 to 900 entries of the table.
 *
 * <p><b>Any hashes are stored.</b> Splitting a page does not help if its hashes hardly differ. When
 * such a page is full it becomes an <i>overflow page</i>, and an empty one takes its place.
 * Overflow pages are in a list of their own, which is searched for whatever is not in its own page.
 * So an insertion needs one page at most, whatever the hashes are. With hashes that nobody can
 * choose ({@link SipHash}) there is never an overflow page.
 *
 * <p>An address may be any number but 0. {@link Sweep} keeps a mark in its last bit.
 *
 * <p>An entry's <i>location</i> is its page's number and its slot; it is valid until the next
 * change.
 */
final class HashTable {

  /** Pages that share so many first bits are not split; no real contents come near it. */
  static final int MAX_DEPTH = 24;

  /** Siblings with no more entries than this together become one page. */
  static final int MERGE_AT = TablePage.SLOTS / 2;

  private static final long NOT_FOUND = -1;
  private static final int NO_PAGE = -1;

  /** In the place of an overflow page's depth. */
  private static final byte OVERFLOW = -1;

  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(TablePage.SLOTS);

  private final Slabs slabs;

  /** Page numbers, of which 2 to the power of {@code depth} are in use. */
  private int[] directory = new int[1];

  private int depth;

  // By page number:
  private long[] pageAddress = new long[1];
  private int[] pageCount = new int[1];
  private byte[] pageDepth = new byte[1];

  /** Of an overflow page: the next one, or none. */
  private int[] nextOverflow = new int[1];

  /** The first overflow page, or none. All others are full. */
  private int firstOverflow = NO_PAGE;

  /** Free page numbers below {@code pageNumbers}, used last in first out. */
  private int[] freeNumbers = new int[1];

  private int freeNumberCount;
  private int pageNumbers;

  /** By depth: how many pages have it; the directory is as deep as the deepest page. */
  private final int[] pagesOfDepth = new int[MAX_DEPTH + 1];

  /** An empty table without any page; the first insertion or {@link #prepare} makes one. */
  HashTable(Slabs slabs) {
    this.slabs = slabs;
  }

  /** Reads the memory that a search for this hash needs; the result means nothing. */
  long touch(long hash) {
    if (pageNumbers == 0) {
      return 0;
    }
    long page = pageAddress[pageOf(hash)];
    return TablePage.touch(slabs.buffer(page), Blocks.offset(page), hash);
  }

  /** The location of the first entry with a hash, or -1. */
  long find(long hash) {
    return pageNumbers == 0 ? NOT_FOUND : findFrom(pageOf(hash), hash);
  }

  /** The location of the next entry with the same hash, or -1. */
  long findNext(long hash, long location) {
    int page = pageAt(location);
    long address = pageAddress[page];
    int slot =
        TablePage.findNext(slabs.buffer(address), Blocks.offset(address), hash, slotOf(location));
    return slot >= 0 ? location(page, slot) : findFrom(pageAfter(page), hash);
  }

  /** Searches a page, and then those that are searched after it. */
  private long findFrom(int firstPage, long hash) {
    for (int page = firstPage; page != NO_PAGE; page = pageAfter(page)) {
      long address = pageAddress[page];
      int slot = TablePage.find(slabs.buffer(address), Blocks.offset(address), hash);
      if (slot >= 0) {
        return location(page, slot);
      }
    }
    return NOT_FOUND;
  }

  private int pageAfter(int page) {
    if (firstOverflow == NO_PAGE) {
      return NO_PAGE;
    }
    return pageDepth[page] == OVERFLOW ? nextOverflow[page] : firstOverflow;
  }

  /** The address that stands at a location. */
  long addressAt(long location) {
    long page = pageAddress[pageAt(location)];
    return TablePage.address(slabs.buffer(page), Blocks.offset(page), slotOf(location));
  }

  /** Replaces the address at a location. */
  void setAddressAt(long location, long address) {
    long page = pageAddress[pageAt(location)];
    TablePage.setAddress(slabs.buffer(page), Blocks.offset(page), slotOf(location), address);
  }

  /** Makes the first page, which then stays until {@link #freeLastPage}. */
  void prepare() {
    if (pageNumbers == 0) {
      directory[0] = addPage(slabs.allocatePage(), 0);
      pagesOfDepth[0] = 1;
    }
  }

  void insert(long hash, long address) {
    prepare();
    if (pageCount[pageOf(hash)] >= TablePage.SPLIT_AT) {
      relieve(pageOf(hash), hash);
    }
    insertInto(pageOf(hash), hash, address);
  }

  /** A page that has entries, or -1 if none has. */
  int anyPage() {
    if (firstOverflow != NO_PAGE || pageNumbers == 0) {
      return firstOverflow;
    }
    int index = 0;
    int page = directory[index];
    // Of two siblings one has entries, or else they would have been merged.
    while (pageCount[page] == 0 && pageDepth[page] > 0) {
      index ^= 1 << (depth - pageDepth[page]);
      page = directory[index];
    }
    return pageCount[page] == 0 ? NO_PAGE : page;
  }

  /** Removes the entry at a location. */
  void remove(long location) {
    int page = pageAt(location);
    long address = pageAddress[page];
    ByteBuffer buffer = slabs.buffer(address);
    long hash = TablePage.hash(buffer, Blocks.offset(address), slotOf(location));
    TablePage.remove(buffer, Blocks.offset(address), slotOf(location));
    pageCount[page]--;
    if (pageDepth[page] == OVERFLOW) {
      refill(page);
    } else {
      mergeSiblings(page, hash);
    }
  }

  /** Gives back the page of a table without entries. */
  void freeLastPage() {
    if (pageNumbers > 0) {
      removePage(directory[0]);
      pagesOfDepth[0] = 0;
      freeNumberCount = 0;
      pageNumbers = 0;
    }
  }

  /** Where the pages are. */
  Slabs slabs() {
    return slabs;
  }

  /** How many first bits of a hash index the directory. */
  int depth() {
    return depth;
  }

  /** The page that a directory entry names. */
  int directoryEntry(int index) {
    return directory[index];
  }

  long pageAddress(int page) {
    return pageAddress[page];
  }

  int pageCount(int page) {
    return pageCount[page];
  }

  int pageDepth(int page) {
    return pageDepth[page];
  }

  /** How many pages there are, overflow pages among them. */
  int pages() {
    return pageNumbers - freeNumberCount;
  }

  /** The first overflow page, or -1. */
  int firstOverflow() {
    return firstOverflow;
  }

  /** The overflow page after another one, or -1. */
  int nextOverflow(int page) {
    return nextOverflow[page];
  }

  /** Checks each page's count, and visits its addresses. Returns their number. */
  long audit(LongConsumer addresses) {
    long entries = 0;
    for (int page = 0; page < pageNumbers; page++) {
      int count = 0;
      for (int slot = 0; pageCount[page] > 0 && slot < TablePage.SLOTS; slot++) {
        long address = addressAt(location(page, slot));
        if (address != Blocks.NONE) {
          addresses.accept(address);
          count++;
        }
      }
      Check.that(count == pageCount[page], "a page's entries add up", page);
      entries += count;
    }
    return entries;
  }

  static long location(int page, int slot) {
    return (long) page << SLOT_BITS | slot;
  }

  private static int pageAt(long location) {
    return (int) (location >>> SLOT_BITS);
  }

  private static int slotOf(long location) {
    return (int) location & (TablePage.SLOTS - 1);
  }

  /** The page for a hash; there must be a page. */
  int pageOf(long hash) {
    return directory[firstBits(hash, depth)];
  }

  private static int firstBits(long hash, int bits) {
    // A shift by 64 would be one by 0, hence two shifts.
    return (int) (hash >>> 1 >>> (63 - bits));
  }

  private void insertInto(int page, long hash, long address) {
    long pageAt = pageAddress[page];
    TablePage.insert(slabs.buffer(pageAt), Blocks.offset(pageAt), hash, address);
    pageCount[page]++;
  }

  /** Makes a crowded page less so with the help of a new one, if a split helps or it is full. */
  private void relieve(int page, long hash) {
    if (isDivisible(page)) {
      split(page, hash, slabs.allocatePage());
    } else if (pageCount[page] == TablePage.FULL) {
      overflow(page, hash, slabs.allocatePage());
    }
  }

  /**
   * Whether a split would leave a quarter of the entries on either side, or more: then both halves
   * take at least {@link TablePage#SPARE} others before they are crowded.
   */
  private boolean isDivisible(int page) {
    int bits = pageDepth[page] + 1;
    if (bits > MAX_DEPTH) {
      return false;
    }
    ByteBuffer buffer = slabs.buffer(pageAddress[page]);
    int offset = Blocks.offset(pageAddress[page]);
    int moving = 0;
    for (int slot = 0; slot < TablePage.SLOTS; slot++) {
      if (TablePage.address(buffer, offset, slot) != Blocks.NONE) {
        moving += firstBits(TablePage.hash(buffer, offset, slot), bits) & 1;
      }
    }
    return Math.min(moving, pageCount[page] - moving) >= pageCount[page] / 4;
  }

  /** Moves the entries whose next bit is set to a new page. */
  private void split(int page, long hash, long newAddress) {
    int oldDepth = pageDepth[page];
    if (oldDepth == depth) {
      doubleDirectory();
    }
    setDepth(page, oldDepth + 1);
    int sibling = addPage(newAddress, oldDepth + 1);
    pagesOfDepth[oldDepth + 1]++;
    nameInDirectory(firstBits(hash, oldDepth) << 1 | 1, oldDepth + 1, sibling);

    long pageAt = pageAddress[page];
    ByteBuffer buffer = slabs.buffer(pageAt);
    int offset = Blocks.offset(pageAt);
    int moved = 0;
    for (int slot = 0; slot < TablePage.SLOTS; slot++) {
      // Removal may shift another entry into the slot. Those that it shifts around the end were
      // looked at already and stay.
      while (TablePage.address(buffer, offset, slot) != Blocks.NONE
          && (firstBits(TablePage.hash(buffer, offset, slot), oldDepth + 1) & 1) == 1) {
        insertInto(
            sibling, TablePage.hash(buffer, offset, slot), TablePage.address(buffer, offset, slot));
        TablePage.remove(buffer, offset, slot);
        moved++;
      }
    }
    pageCount[page] -= moved;
  }

  /** Lets a full page become an overflow page and an empty one take its place. */
  private void overflow(int page, long hash, long newAddress) {
    int full = addPage(newAddress, OVERFLOW);
    pageAddress[full] = pageAddress[page];
    pageAddress[page] = newAddress;
    pageCount[page] = 0;
    pageCount[full] = TablePage.FULL;
    if (firstOverflow == NO_PAGE) {
      nextOverflow[full] = NO_PAGE;
      firstOverflow = full;
    } else {
      nextOverflow[full] = nextOverflow[firstOverflow];
      nextOverflow[firstOverflow] = full;
    }
    mergeSiblings(page, hash);
  }

  /** Fills the gap that a removal left in an overflow page from the first one. */
  private void refill(int page) {
    int first = firstOverflow;
    if (page != first) {
      ByteBuffer buffer = slabs.buffer(pageAddress[first]);
      int offset = Blocks.offset(pageAddress[first]);
      int slot = 0;
      while (TablePage.address(buffer, offset, slot) == Blocks.NONE) {
        slot++;
      }
      insertInto(
          page, TablePage.hash(buffer, offset, slot), TablePage.address(buffer, offset, slot));
      TablePage.remove(buffer, offset, slot);
      pageCount[first]--;
    }
    if (pageCount[first] == 0) {
      firstOverflow = nextOverflow[first];
      removePage(first);
    }
  }

  /** Merges a page with its sibling while both together have few entries, then with the next. */
  private void mergeSiblings(int page, long hash) {
    while (pageDepth[page] > 0) {
      int oldDepth = pageDepth[page];
      int siblingBits = firstBits(hash, oldDepth) ^ 1;
      int sibling = directory[siblingBits << (depth - oldDepth)];
      if (pageDepth[sibling] != oldDepth || pageCount[page] + pageCount[sibling] > MERGE_AT) {
        return;
      }
      moveAll(sibling, page);
      pagesOfDepth[oldDepth]--;
      removePage(sibling);
      setDepth(page, oldDepth - 1);
      nameInDirectory(siblingBits >>> 1, oldDepth - 1, page);
      while (pagesOfDepth[depth] == 0) {
        halveDirectory();
      }
    }
  }

  private void moveAll(int from, int to) {
    long fromAt = pageAddress[from];
    ByteBuffer buffer = slabs.buffer(fromAt);
    int offset = Blocks.offset(fromAt);
    for (int slot = 0; slot < TablePage.SLOTS; slot++) {
      long address = TablePage.address(buffer, offset, slot);
      if (address != Blocks.NONE) {
        insertInto(to, TablePage.hash(buffer, offset, slot), address);
      }
    }
  }

  /** Lets all directory entries that begin with these bits name a page. */
  private void nameInDirectory(int bits, int bitCount, int page) {
    int from = bits << (depth - bitCount);
    Arrays.fill(directory, from, from + (1 << (depth - bitCount)), page);
  }

  private void doubleDirectory() {
    int entries = 1 << depth;
    if (directory.length < 2 * entries) {
      directory = Arrays.copyOf(directory, 2 * entries);
    }
    for (int index = entries - 1; index >= 0; index--) {
      directory[2 * index + 1] = directory[index];
      directory[2 * index] = directory[index];
    }
    depth++;
  }

  private void halveDirectory() {
    depth--;
    for (int index = 0; index < 1 << depth; index++) {
      directory[index] = directory[2 * index];
    }
  }

  private int addPage(long address, int pageDepthBits) {
    int page = freeNumberCount > 0 ? freeNumbers[--freeNumberCount] : pageNumbers++;
    if (page == pageAddress.length) {
      int capacity = 2 * page;
      pageAddress = Arrays.copyOf(pageAddress, capacity);
      pageCount = Arrays.copyOf(pageCount, capacity);
      pageDepth = Arrays.copyOf(pageDepth, capacity);
      nextOverflow = Arrays.copyOf(nextOverflow, capacity);
      freeNumbers = Arrays.copyOf(freeNumbers, capacity);
    }
    TablePage.clear(slabs.buffer(address), Blocks.offset(address));
    pageAddress[page] = address;
    pageCount[page] = 0;
    pageDepth[page] = (byte) pageDepthBits;
    return page;
  }

  private void removePage(int page) {
    pageCount[page] = 0;
    freeNumbers[freeNumberCount++] = page;
    slabs.freePage(pageAddress[page]);
  }

  private void setDepth(int page, int newDepth) {
    pagesOfDepth[pageDepth[page]]--;
    pageDepth[page] = (byte) newDepth;
    pagesOfDepth[newDepth]++;
  }
}
