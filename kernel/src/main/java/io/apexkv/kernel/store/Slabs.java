package io.apexkv.kernel.store;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The memory of all engines of a node: slots of some fixed sizes, cut from <i>slabs</i> (Bonwick,
 * <i>The Slab Allocator</i>, USENIX Summer 1994), and table pages of one block each.
 *
 * <p>A slab is a block of {@link Blocks} divided into slots of one size class. Its free slots are
 * linked through themselves; a slab whose slots are all free goes back to the blocks at once, for
 * any class to use. When neither a slot nor a block for another slab is free, a larger class helps
 * out. One allocator serves all groups of a node, so a group with few keys doesn't hold a slab for
 * each size.
 *
 * <p><b>Promises.</b> A leader may take a value into its log only if all replicas will find room
 * for it. {@link #promise} says so from what is in use, from what was promised and is not stored
 * yet, and from a reserve for all that nobody here can know. Kept are the numbers of promised
 * slots, by class; from them and the free slots follows a demand of blocks. For pages see {@link
 * #promisedPages}.
 *
 * <p>A promise holds nothing back from others: committed entries are stored in the order of their
 * logs, whoever admitted them. {@link #hasRoom} says whether the next one can be.
 */
public final class Slabs {

  /** Offset in a slab's list of free slots: there are no more. */
  private static final int NO_SLOT = -1;

  private static final int NO_CLASS = -1;

  private long reservedBytes;
  private final Memory memory;
  private int mostChunks;
  private int lentChunks;
  private MemoryRelief relief = MemoryRelief.NONE;
  private final Blocks blocks;
  private final SizeClasses classes;
  private final int chunkBytes;

  /** By class: the first of a doubly linked list of slabs with a free slot, or 0. */
  private final int[] partialHead;

  private final long[] freeSlots;
  private final long[] promisedSlots;

  /** By class: slabs that the promises need beyond the free slots. */
  private final long[] neededSlabs;

  /** By order: the sum of neededSlabs. */
  private final long[] demand;

  private long promisedPuts;
  private long crowdedPages;

  /** What will be stored although nobody here promised it. */
  private long expectedBytes;

  /** The part of {@link #expectedBytes} that is known. */
  private long comingBytes;

  /** By block number: the first block of the slab that the block is in. */
  private int[] slabOf = new int[0];

  // By the number of a slab's first block:
  private int[] sizeClassOf = new int[0];
  private int[] usedSlots = new int[0];
  private int[] freeSlot = new int[0];

  /** Offset of the first slot that was never used; the slots behind it weren't either. */
  private int[] freshSlot = new int[0];

  private int[] nextPartial = new int[0];
  private int[] previousPartial = new int[0];

  /** An allocator that may use all that {@code memory} has now, and promises all of it. */
  public Slabs(Memory memory) {
    this(memory, memory.available(), 0);
  }

  /**
   * An allocator with a share of some memory.
   *
   * @param mostChunks its share; chunks are taken when they are needed
   * @param reservedBytes what {@link #promise} leaves free: for what other leaders promise at the
   *     same time, and since replicas don't lay equal contents out alike
   */
  public Slabs(Memory memory, int mostChunks, long reservedBytes) {
    this.reservedBytes = reservedBytes;
    this.memory = memory;
    this.mostChunks = mostChunks;
    blocks = new Blocks(memory, mostChunks);
    chunkBytes = memory.chunkBytes();
    classes = new SizeClasses(chunkBytes, blocks.topOrder());
    partialHead = new int[classes.count()];
    freeSlots = new long[classes.count()];
    promisedSlots = new long[classes.count()];
    neededSlabs = new long[classes.count()];
    demand = new long[blocks.topOrder() + 1];
  }

  /** Raises its share, and what {@link #promise} leaves free. */
  public void growTo(int mostChunks, long reservedBytes) {
    this.mostChunks = mostChunks;
    blocks.growTo(mostChunks - lentChunks);
    reserve(reservedBytes);
  }

  /** Gives away a chunk of its share that it has not taken, until {@link #takeBack}; or null. */
  public @Nullable ByteBuffer lendChunk() {
    ByteBuffer chunk = blocks.untakenChunks() > 0 ? memory.take() : null;
    lentChunks += chunk == null ? 0 : 1;
    blocks.growTo(mostChunks - lentChunks);
    return chunk;
  }

  public void takeBack(ByteBuffer chunk) {
    memory.give(chunk);
    blocks.growTo(mostChunks - --lentChunks);
  }

  /** Who frees memory that is lacking. */
  public MemoryRelief relief() {
    return relief;
  }

  public void getReliefFrom(MemoryRelief newRelief) {
    relief = newRelief;
  }

  /** Sets what {@link #promise} leaves free, in bytes. */
  public void reserve(long bytes) {
    reservedBytes = bytes;
  }

  /** The longest thing that can be stored, in bytes: it has to fit in one chunk. */
  public int largestBytes() {
    return chunkBytes;
  }

  /** All that may be used, in bytes. */
  public long mostBytes() {
    return (long) (blocks.heldChunks() + blocks.untakenChunks()) * chunkBytes;
  }

  /** What {@link #promise} leaves free, in bytes. */
  public long reservedBytes() {
    return reservedBytes;
  }

  /** Chunks held at present; one of them may be empty, in reserve. */
  public int heldChunks() {
    return blocks.heldChunks();
  }

  /** The buffer that an address points into; the offset is {@link Records#offset}. */
  public ByteBuffer buffer(long address) {
    return blocks.chunk(address);
  }

  /** Whether two sizes share a class, so that one can replace the other in its slot. */
  static boolean sameSlot(int bytes, int otherBytes) {
    return SizeClasses.classOf(bytes) == SizeClasses.classOf(otherBytes);
  }

  /**
   * Tells what will be stored without a promise, until it is told anew.
   *
   * @param bytes of log entries; {@link Long#MAX_VALUE} if nobody knows how many
   */
  public void expect(long bytes) {
    expect(bytes, 0);
  }

  /** The same, with the bytes that are sure to come even if nobody knows how many will. */
  public void expect(long bytes, long leastBytes) {
    // A slot is a little longer than its item, and a slab has something left over.
    expectedBytes = bytes == Long.MAX_VALUE ? bytes : bytes + bytes / 4;
    comingBytes = bytes == Long.MAX_VALUE ? leastBytes : expectedBytes;
  }

  /**
   * Promises room for one put of {@code bytes}: a slot, and a page if its table needs one.
   *
   * <p>The reserve may consist of free slots of this very size: who else takes one of those while
   * it is not known here frees blocks of the reserve instead. So what a deletion frees can be
   * promised again, also if no block becomes free.
   */
  public boolean promise(int bytes) {
    return promise(bytes, reservedBytes);
  }

  /**
   * The same for what clients need before they can delete anything: it may use half of the reserve.
   */
  boolean promiseFromReserve(int bytes) {
    return promise(bytes, reservedBytes / 2);
  }

  /** The same for an item that replaces one of its size: it may use most of the reserve. */
  public boolean promiseForUpkeep(int bytes) {
    return promise(bytes, reservedBytes / 4);
  }

  private boolean promise(int bytes, long leftBytes) {
    int sizeClass = SizeClasses.classOf(bytes);
    promisedPuts++;
    changePromised(sizeClass, 1);
    long freeBytes = freeBlockBytes();
    if (freeBytes >= 0) {
      long spareSlots = Math.max(0, freeSlots[sizeClass] - promisedSlots[sizeClass]);
      freeBytes += spareSlots * classes.slotBytes(sizeClass);
      if (freeBytes - leftBytes >= expectedBytes && blocks.hold(demand, promisedPages())) {
        return true;
      }
    }
    withdraw(bytes);
    return false;
  }

  /** Bytes of the blocks that all promises leave; negative if there are too few for them. */
  private long freeBlockBytes() {
    return (blocks.leftAfter(demand) - promisedPages()) * Blocks.BLOCK_BYTES;
  }

  /**
   * Whether half of the reserve is used up, so that nobody should promise anything in this memory:
   * whoever does has not heard of all that is stored here.
   */
  public boolean isShort() {
    return missingBytes() > 0;
  }

  /** What would have to be freed to end that. */
  public long missingBytes() {
    return reservedBytes / 2 - freeBlockBytes() + comingBytes;
  }

  /** What {@link #promise} leaves free for entries that nobody here has promised. */
  public long expectedBytes() {
    return expectedBytes;
  }

  /** Bytes of free blocks that are not promised, less the reserve; negative if that is in use. */
  public long bytesAboveReserve() {
    return freeBlockBytes() - reservedBytes;
  }

  /** Withdraws one promise of the same size. */
  public void withdraw(int bytes) {
    int sizeClass = SizeClasses.classOf(bytes);
    Check.that(promisedSlots[sizeClass] > 0, "only what was promised is withdrawn", bytes);
    promisedPuts--;
    changePromised(sizeClass, -1);
  }

  /** Whether one put of {@code bytes} finds its slot, and a page for its table, now. */
  boolean hasRoom(int bytes) {
    return classWithRoom(bytes, 1) != NO_CLASS;
  }

  /**
   * The class from which a slot for {@code bytes} can be taken now, so that some pages are left:
   * its own, or else a larger one. What is free may be slots of other sizes, or small blocks far
   * from each other, and a committed entry must not wait for a fitting one.
   */
  private int classWithRoom(int bytes, int pages) {
    for (int sizeClass = SizeClasses.classOf(bytes); sizeClass < classes.count(); sizeClass++) {
      int order = classes.slabOrder(sizeClass);
      if (freeSlots[sizeClass] > 0
          ? blocks.hold(0, pages)
          : blocks.hold(order, 1) && blocks.hold(0, pages + (1 << order))) {
        return sizeClass;
      }
    }
    return NO_CLASS;
  }

  /**
   * Allocates a slot of at least {@code bytes}, or answers {@link Blocks#NONE}. A page is left as
   * long as {@link #hasRoom} said so.
   */
  long allocate(int bytes) {
    int sizeClass = SizeClasses.classOf(bytes);
    if (freeSlots[sizeClass] == 0 && needsReserve(sizeClass)) {
      sizeClass = classWithSpareSlot(sizeClass);
    }
    if (freeSlots[sizeClass] == 0) {
      sizeClass = classWithRoom(bytes, hasRoom(bytes) ? 1 : 0);
      if (sizeClass == NO_CLASS || (freeSlots[sizeClass] == 0 && !addSlab(sizeClass))) {
        return Blocks.NONE;
      }
    }
    return takeSlot(partialHead[sizeClass], sizeClass);
  }

  /**
   * Allocates a slot for something whose size was not known when it was promised. If its own size
   * would need a slab out of the reserve, it takes the larger slot that it was promised.
   *
   * @return the slot's address, or {@link Records#NONE}
   */
  public long take(int bytes, int promisedBytes) {
    int sizeClass = SizeClasses.classOf(bytes);
    boolean costsReserve =
        freeSlots[sizeClass] <= promisedSlots[sizeClass] && needsReserve(sizeClass);
    long address = costsReserve && promisedBytes > bytes ? allocate(promisedBytes) : Blocks.NONE;
    return address == Blocks.NONE ? allocate(bytes) : address;
  }

  /** Whether so many pages can be allocated now. */
  boolean hasPages(int pages) {
    return blocks.hold(0, pages);
  }

  /** Whether a new slab would take a part of the reserve. */
  private boolean needsReserve(int sizeClass) {
    long slabBytes = (long) Blocks.BLOCK_BYTES << classes.slabOrder(sizeClass);
    return freeBlockBytes() - slabBytes < reservedBytes;
  }

  /**
   * A class with a slot that nobody was promised, at most twice as long; else the class itself.
   * After a restart the entries of groups meet in another order. A class may then need one slot
   * more for a moment, and a whole slab for that could use up the reserve for good.
   */
  private int classWithSpareSlot(int sizeClass) {
    int mostBytes = Math.min(2 * classes.slotBytes(sizeClass), chunkBytes);
    for (int larger = sizeClass + 1; larger <= SizeClasses.classOf(mostBytes); larger++) {
      if (freeSlots[larger] > promisedSlots[larger]) {
        return larger;
      }
    }
    return sizeClass;
  }

  /** Gives a slot back. */
  public void free(long address) {
    int slab = slabOf[blocks.blockNumber(address)];
    int sizeClass = sizeClassOf[slab];
    Check.that(usedSlots[slab] > 0, "a freed slot was in use", slab);
    blocks.chunk(address).putInt(Blocks.offset(address), freeSlot[slab]);
    freeSlot[slab] = Blocks.offset(address);
    usedSlots[slab]--;
    freeSlots[sizeClass]++;
    if (usedSlots[slab] == classes.slabSlots(sizeClass) - 1) {
      linkPartial(slab, sizeClass);
    }
    if (usedSlots[slab] == 0) {
      removeSlab(slab, sizeClass);
    }
    recountNeeded(sizeClass);
  }

  /** Whether a page may be allocated that could be done without: the reserve is not for those. */
  boolean hasPageToSpare() {
    return freeBlockBytes() > reservedBytes;
  }

  /** Allocates a page of {@link Blocks#BLOCK_BYTES}, or answers {@link Blocks#NONE}. */
  long allocatePage() {
    return blocks.allocate(0);
  }

  /** Whether a page for ordered keys may be allocated that no committed entry needs yet. */
  boolean hasKeyPageToSpare() {
    boolean isPromised = promise(MemoryPools.KEY_PAGE_BYTES);
    if (isPromised) {
      withdraw(MemoryPools.KEY_PAGE_BYTES);
    }
    return isPromised;
  }

  /**
   * Allocates a slot of {@link MemoryPools#KEY_PAGE_BYTES}, or answers {@link Blocks#NONE}. It
   * takes a larger slot only if it finds no other, because it may keep that for as long as its
   * group lives.
   */
  long allocateKeyPage() {
    int sizeClass = SizeClasses.classOf(MemoryPools.KEY_PAGE_BYTES);
    return freeSlots[sizeClass] > 0 || addSlab(sizeClass)
        ? takeSlot(partialHead[sizeClass], sizeClass)
        : allocate(MemoryPools.KEY_PAGE_BYTES);
  }

  /** Gives a page back. */
  void freePage(long address) {
    blocks.free(address, 0);
  }

  /**
   * Tells that {@code change} more pages are crowded: they should have been split, but for memory.
   */
  void crowdedPages(int change) {
    crowdedPages += change;
  }

  /**
   * Pages that the promised puts may need. A page is split at a number of entries well below what
   * it can hold, and the split is left out if there is no page to spare. So a page that isn't
   * crowded takes {@link TablePage#SPARE} more puts before a split is needed; a crowded one may
   * need it at once, and then has half its entries.
   */
  private long promisedPages() {
    return Math.min(promisedPuts, crowdedPages + promisedPuts / TablePage.SPARE + 1);
  }

  private void changePromised(int sizeClass, int change) {
    promisedSlots[sizeClass] += change;
    recountNeeded(sizeClass);
  }

  private void recountNeeded(int sizeClass) {
    long missing = promisedSlots[sizeClass] - freeSlots[sizeClass];
    if (missing <= 0 && neededSlabs[sizeClass] == 0) {
      return;
    }
    long needed = missing <= 0 ? 0 : Math.ceilDiv(missing, (long) classes.slabSlots(sizeClass));
    demand[classes.slabOrder(sizeClass)] += needed - neededSlabs[sizeClass];
    neededSlabs[sizeClass] = needed;
  }

  private boolean addSlab(int sizeClass) {
    long address = blocks.allocate(classes.slabOrder(sizeClass));
    if (address == Blocks.NONE) {
      return false;
    }
    int slab = blocks.blockNumber(address);
    int end = slab + (1 << classes.slabOrder(sizeClass));
    if (end > usedSlots.length) {
      grow(end);
    }
    Arrays.fill(slabOf, slab, end, slab);
    sizeClassOf[slab] = sizeClass;
    usedSlots[slab] = 0;
    freeSlot[slab] = NO_SLOT;
    freshSlot[slab] = Blocks.offset(address);
    freeSlots[sizeClass] += classes.slabSlots(sizeClass);
    linkPartial(slab, sizeClass);
    return true;
  }

  private void removeSlab(int slab, int sizeClass) {
    unlinkPartial(slab, sizeClass);
    freeSlots[sizeClass] -= classes.slabSlots(sizeClass);
    recountNeeded(sizeClass);
    blocks.free(blocks.address(slab), classes.slabOrder(sizeClass));
  }

  private long takeSlot(int slab, int sizeClass) {
    long slabAddress = blocks.address(slab);
    int offset = freeSlot[slab];
    if (offset != NO_SLOT) {
      freeSlot[slab] = blocks.chunk(slabAddress).getInt(offset);
    } else {
      offset = freshSlot[slab];
      freshSlot[slab] = offset + classes.slotBytes(sizeClass);
    }
    usedSlots[slab]++;
    freeSlots[sizeClass]--;
    if (usedSlots[slab] == classes.slabSlots(sizeClass)) {
      unlinkPartial(slab, sizeClass);
    }
    recountNeeded(sizeClass);
    return (slabAddress & 0xFFFF_FFFF_0000_0000L) | offset;
  }

  private void linkPartial(int slab, int sizeClass) {
    int second = partialHead[sizeClass];
    nextPartial[slab] = second;
    previousPartial[slab] = 0;
    if (second != 0) {
      previousPartial[second] = slab;
    }
    partialHead[sizeClass] = slab;
  }

  private void unlinkPartial(int slab, int sizeClass) {
    if (previousPartial[slab] == 0) {
      partialHead[sizeClass] = nextPartial[slab];
    } else {
      nextPartial[previousPartial[slab]] = nextPartial[slab];
    }
    if (nextPartial[slab] != 0) {
      previousPartial[nextPartial[slab]] = previousPartial[slab];
    }
  }

  private void grow(int blockNumbers) {
    int capacity = Math.max(64, Math.max(blockNumbers, 2 * usedSlots.length));
    slabOf = Arrays.copyOf(slabOf, capacity);
    sizeClassOf = Arrays.copyOf(sizeClassOf, capacity);
    usedSlots = Arrays.copyOf(usedSlots, capacity);
    freeSlot = Arrays.copyOf(freeSlot, capacity);
    freshSlot = Arrays.copyOf(freshSlot, capacity);
    nextPartial = Arrays.copyOf(nextPartial, capacity);
    previousPartial = Arrays.copyOf(previousPartial, capacity);
  }
}
