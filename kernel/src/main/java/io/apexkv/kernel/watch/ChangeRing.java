package io.apexkv.kernel.watch;

import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.base.Check;
import java.nio.ByteBuffer;

/**
 * The changes of all groups of a node, in lent memory. The oldest chunk is forgotten when a new one
 * is needed, or when its owner needs it.
 *
 * <p>A <i>position</i> is a chunk's number and an offset in it. Positions only grow. A <i>link</i>
 * is 16 bytes: the position of the next link of its chain, and that of a change. So a chain only
 * leads forward, and if the ring holds a link and its change, it holds the rest of the chain.
 */
public final class ChangeRing {
  /** No position; the ring never holds it. */
  static final long NONE = 0;

  private static final int LINK_BYTES = 16;

  private final SpareMemory memory;
  private final int chunkBytes;
  private final int shift;

  /** The number of the chunk that is being filled, and how much of it is used. */
  private long lastNumber;

  private int usedBytes;

  /** An empty ring. */
  public ChangeRing(SpareMemory memory) {
    this.memory = memory;
    chunkBytes = memory.chunkBytes();
    shift = Integer.numberOfTrailingZeros(chunkBytes);
  }

  /** Forgets everything, and gives its memory back. */
  public void clear() {
    memory.takeAllBack();
  }

  /**
   * Makes room for a change, and links it behind another link.
   *
   * @return its link; {@link #NONE} if there is no memory, and then the ring is empty
   */
  long addChange(long lastLink, int changeBytes) {
    long link = allocate(LINK_BYTES + changeBytes);
    return join(lastLink, link, link + LINK_BYTES);
  }

  /** Adds a change that exists to another chain; returns like {@link #addChange}. */
  long addLink(long lastLink, long change) {
    return join(lastLink, allocate(LINK_BYTES), change);
  }

  private long join(long lastLink, long link, long change) {
    if (link != NONE) {
      buffer(link).putLong(offset(link), NONE).putLong(offset(link) + 8, change);
      if (holds(lastLink)) {
        Check.that(next(lastLink) == NONE && link > lastLink, "a chain grows forward at its end");
        buffer(lastLink).putLong(offset(lastLink), link);
      }
    }
    return link;
  }

  private long allocate(int bytes) {
    Check.that(bytes <= chunkBytes, "a chunk holds a change with two values", bytes);
    if (lastNumber < memory.firstNumber() || usedBytes + bytes > chunkBytes) {
      lastNumber = memory.lend();
      usedBytes = 0;
      if (lastNumber == 0) {
        return NONE;
      }
    }
    usedBytes += bytes;
    return (lastNumber << shift) + usedBytes - bytes;
  }

  boolean holds(long position) {
    return position >>> shift >= memory.firstNumber();
  }

  boolean areInOneChunk(long position, long other) {
    return position >>> shift == other >>> shift;
  }

  /** The link behind one that the ring holds; {@link #NONE} at the end of the chain. */
  long next(long link) {
    return buffer(link).getLong(offset(link));
  }

  /** The position of the change of a link that the ring holds. */
  long change(long link) {
    return buffer(link).getLong(offset(link) + 8);
  }

  ByteBuffer buffer(long position) {
    return memory.chunk(position >>> shift);
  }

  int offset(long position) {
    return (int) position & (chunkBytes - 1);
  }
}
