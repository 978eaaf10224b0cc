package io.apexkv.kernel.store;

import io.apexkv.kernel.Memory;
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
 * any class to use. One allocator serves all groups of a node, so a group with few keys doesn't
 * hold a slab for each size.
 *
 * <p><b>No allocation fails.</b> What does not fit into the share goes into {@linkplain
 * Memory#takeOverflow overflow}. Two things keep that rare. Leaders accept only what {@link
 * #hasRoomFor}, and leave a <i>reserve</i> for what other leaders accept meanwhile. And an entry
 * waits while a spill is about to free memory: {@link #awaitsRelief}.
 */
public final class Slabs {
  private static final int CACHE_LINE_BYTES = 64;

  /** Offset in a slab's list of free slots: there are no more. */
  private static final int NO_SLOT = -1;

  /**
   * About what an entry takes besides its bytes: a header, and places in the table and the tree.
   */
  private static final int ENTRY_BYTES = 96;

  private long reservedBytes;
  private final Memory memory;
  private int mostChunks;
  private int lentChunks;
  private MemoryReclaimer relief = MemoryReclaimer.NONE;
  private final Blocks blocks;
  private final SizeClasses classes;
  private final int chunkBytes;

  /** By class: the first of a doubly linked list of slabs with a free slot, or 0. */
  private final int[] partialHead;

  private final long[] freeSlots;

  /** Of the entries that leaders here have accepted and not applied. */
  private long acceptedBytes;

  /** Of the snapshots that are still to be loaded. */
  private long unloadedBytes;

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

  /** An allocator that may use all that {@code memory} has now, and has no reserve. */
  public Slabs(Memory memory) {
    this(memory, memory.available(), 0);
  }

  /**
   * An allocator with a share of some memory.
   *
   * @param mostChunks its share; chunks are taken when they are needed
   * @param reservedBytes what leaders leave free: for what other leaders accept at the same time,
   *     and since replicas don't lay equal contents out alike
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
  }

  /** Raises its share, and its reserve. */
  public void growTo(int mostChunks, long reservedBytes) {
    this.mostChunks = mostChunks;
    blocks.growTo(mostChunks - lentChunks);
    this.reservedBytes = reservedBytes;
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

  public int lentChunks() {
    return lentChunks;
  }

  /** Who frees memory that is lacking. */
  public MemoryReclaimer relief() {
    return relief;
  }

  public void getReliefFrom(MemoryReclaimer newRelief) {
    relief = newRelief;
  }

  /** The longest thing that can be stored, in bytes: it has to fit in one chunk. */
  public int largestBytes() {
    return chunkBytes;
  }

  /** Its share, less what is lent, in bytes. */
  public long mostBytes() {
    return (long) (mostChunks - lentChunks) * chunkBytes;
  }

  /** What leaders leave free, in bytes. */
  public long reservedBytes() {
    return reservedBytes;
  }

  /** Chunks held at present; one of them may be empty, in reserve. */
  public int heldChunks() {
    return blocks.heldChunks();
  }

  /** The memory that it holds beyond the node's budget. */
  public long overflowBytes() {
    return (long) blocks.overflowChunks() * chunkBytes;
  }

  /** The buffer that an address points into; the offset is {@link Records#offset}. */
  public ByteBuffer buffer(long address) {
    return blocks.chunk(address);
  }

  /** Reads a byte of each cache line from an address on; returns their sum, which means nothing. */
  long touch(long address, int bytes) {
    ByteBuffer buffer = buffer(address);
    int last = Math.min(Blocks.offset(address) + bytes, buffer.capacity() - 1);
    long sum = buffer.get(last);
    for (int at = Blocks.offset(address); at < last; at += CACHE_LINE_BYTES) {
      sum += buffer.get(at);
    }
    return sum;
  }

  /** Whether two sizes share a class, so that one can replace the other in its slot. */
  static boolean sameSlot(int bytes, int otherBytes) {
    return SizeClasses.classOf(bytes) == SizeClasses.classOf(otherBytes);
  }

  // How full it is.

  /** A leader here has accepted an entry with a growth of so many bytes. */
  public void accept(int bytes) {
    acceptedBytes += withOverhead(bytes);
  }

  /** That entry is applied, or never will be by this leader. */
  public void settle(int bytes) {
    acceptedBytes -= withOverhead(bytes);
    Check.that(acceptedBytes >= 0, "an accepted entry is settled once", acceptedBytes);
  }

  /** The memory set aside for accepted entries. */
  public long acceptedBytes() {
    return acceptedBytes;
  }

  private static long withOverhead(int bytes) {
    return bytes == 0 ? 0 : bytes + bytes / 16L + ENTRY_BYTES;
  }

  /** Snapshots of so many bytes are still to be loaded. */
  public void setUnloadedBytes(long bytes) {
    unloadedBytes = bytes;
  }

  public long unloadedBytes() {
    return unloadedBytes;
  }

  /**
   * Whether a leader may accept an entry. Free slots of its own size count, so what a deletion
   * frees is of use even if no block becomes free.
   */
  public boolean hasRoomFor(MemoryDemand growth) {
    return hasRoomFor(growth, 0);
  }

  /** The same if so many bytes of entries are applied before it. */
  public boolean hasRoomFor(MemoryDemand growth, long earlierBytes) {
    if (growth.kind() == MemoryDemand.Kind.UPKEEP) {
      return true;
    }
    int sizeClass = SizeClasses.classOf(growth.slotBytes());
    long spareBytes = freeSlots[sizeClass] * classes.slotBytes(sizeClass);
    int leastBytes =
        spareBytes > 0
            ? classes.slotBytes(sizeClass)
            : Blocks.BLOCK_BYTES << classes.slabOrder(sizeClass);
    long neededBytes = unloadedBytes + Math.max(growth.bytes(), leastBytes);
    long usableBytes = growth.kind() == MemoryDemand.Kind.HELP ? reservedBytes / 2 : 0;
    return !isOverdrawn()
        && bytesAboveReserve() + usableBytes + spareBytes - neededBytes >= earlierBytes;
  }

  /** Bytes of free blocks, less accepted entries and the reserve; negative if that is in use. */
  public long bytesAboveReserve() {
    return blocks.freeBytes() - acceptedBytes - reservedBytes;
  }

  /** Whether half of the reserve is used up, so that other leaders should accept no more. */
  public boolean isShort() {
    return missingBytes() > 0;
  }

  /** What would have to be freed to end that. */
  public long missingBytes() {
    return reservedBytes / 2 - blocks.freeBytes() + unloadedBytes;
  }

  /** Whether more is stored than the share has. */
  public boolean isOverdrawn() {
    return blocks.freeBytes() < 0;
  }

  /** Whether the next entry should wait, because memory is nearly used up and some is coming. */
  public boolean awaitsRelief() {
    return blocks.freeBytes() < reservedBytes / 4 && relief.requestMemory();
  }

  // Slots and pages.

  /** Allocates a slot of at least {@code bytes}. */
  public long allocate(int bytes) {
    int sizeClass = SizeClasses.classOf(bytes);
    if (freeSlots[sizeClass] == 0) {
      addSlab(sizeClass);
    }
    return takeSlot(partialHead[sizeClass], sizeClass);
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
  }

  /** Allocates a page of {@link Blocks#BLOCK_BYTES}. */
  long allocatePage() {
    return blocks.allocate(0);
  }

  /** Gives a page back. */
  void freePage(long address) {
    blocks.free(address, 0);
  }

  private void addSlab(int sizeClass) {
    long address = blocks.allocate(classes.slabOrder(sizeClass));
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
  }

  private void removeSlab(int slab, int sizeClass) {
    unlinkPartial(slab, sizeClass);
    freeSlots[sizeClass] -= classes.slabSlots(sizeClass);
    blocks.free(blocks.address(slab), classes.slabOrder(sizeClass));
  }

  private long takeSlot(int slab, int sizeClass) {
    long slabAddress = blocks.address(slab);
    int offset = freeSlot[slab];
    if (offset != NO_SLOT) {
      int place = offset - Blocks.offset(slabAddress);
      Check.that(
          place >= 0 && place < Blocks.BLOCK_BYTES << classes.slabOrder(sizeClass),
          "nobody writes to a free slot");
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

  /** Checks the counts of free slots and blocks against their lists. */
  public void audit() {
    for (int sizeClass = 0; sizeClass < partialHead.length; sizeClass++) {
      long free = 0;
      for (int slab = partialHead[sizeClass]; slab != 0; slab = nextPartial[slab]) {
        Check.that(
            sizeClassOf[slab] == sizeClass && usedSlots[slab] > 0, "a listed slab is in use");
        free += classes.slabSlots(sizeClass) - usedSlots[slab];
      }
      Check.that(free == freeSlots[sizeClass], "free slots add up", sizeClass);
    }
    blocks.audit();
  }
}
