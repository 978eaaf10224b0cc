package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The block cache: index, filter and data blocks of any size, in a ring of chunks. Tables are
 * immutable, so it needs no invalidation.
 *
 * <p>When the ring is full, the oldest chunk is reused. Its blocks survive if they were referenced
 * since the last round (the CLOCK algorithm). Indexes and filters survive several rounds, so they
 * outlive cold data. Hits in the newest chunk do not count, because every prefetched block gets
 * one.
 *
 * <pre>
 *   sequence of the table u64 · offset u32 · bytes u32 · rounds left u8 · the block
 * </pre>
 */
final class BlockCache {
  /** The address of a cache miss. */
  static final long NONE = -1;

  private static final int OFFSET = 8;
  private static final int LENGTH = 12;
  private static final int ROUNDS_LEFT = 16;
  private static final int HEADER_BYTES = 17;

  /** Under uniform reads of a large tree, an index block gets about one hit per round. */
  private static final byte INDEX_ROUNDS = 4;

  private static final class Chunk {
    final int number;
    final ByteBuffer buffer;
    int usedBytes;

    Chunk(int number, ByteBuffer buffer) {
      this.number = number;
      this.buffer = buffer;
    }
  }

  private final Supplier<@Nullable ByteBuffer> allocator;

  /** The oldest first. */
  private final ArrayDeque<Chunk> ring = new ArrayDeque<>();

  /** By number; null if a chunk was released. */
  private final List<@Nullable Chunk> chunks = new ArrayList<>();

  /** By {@link #cacheKey}: the number of the chunk, and where the block's header begins there. */
  private final LongLongMap addresses = new LongLongMap(NONE);

  private long hits;

  /**
   * @param allocator gives another chunk, or null. It never refuses the first one
   */
  BlockCache(Supplier<@Nullable ByteBuffer> allocator) {
    this.allocator = allocator;
  }

  /** Two blocks may collide. Then they displace each other. */
  static long cacheKey(long sequence, int offset) {
    return sequence + offset;
  }

  /** The address of a block, or {@link #NONE}. It is valid until the cache changes. */
  long find(long sequence, int offset) {
    long address = peek(sequence, offset);
    if (address == NONE) {
      return NONE;
    }
    if (ring.size() == 1 || address >>> Integer.SIZE != ring.getLast().number) {
      buffer(address).put((int) address + ROUNDS_LEFT, (byte) 1);
    }
    hits++;
    return address;
  }

  /** Like {@link #find}, but it counts no hit. */
  long peek(long sequence, int offset) {
    long address = addresses.get(cacheKey(sequence, offset));
    return address != NONE && buffer(address).getLong((int) address) == sequence ? address : NONE;
  }

  /** Gives high priority to an index or filter block that was just found. */
  void prioritize(long address) {
    buffer(address).put((int) address + ROUNDS_LEFT, INDEX_ROUNDS);
  }

  ByteBuffer buffer(long address) {
    return Objects.requireNonNull(chunks.get((int) (address >>> Integer.SIZE))).buffer;
  }

  static int offset(long address) {
    return (int) address + HEADER_BYTES;
  }

  void add(long sequence, int offset, ByteBuffer source, int at, int bytes) {
    Chunk chunk = ring.peekLast();
    while (chunk == null || chunk.usedBytes + HEADER_BYTES + bytes > chunk.buffer.capacity()) {
      chunk = nextChunk();
      ring.addLast(chunk);
    }
    int header = chunk.usedBytes;
    chunk.buffer.putLong(header, sequence).putInt(header + OFFSET, offset);
    chunk.buffer.putInt(header + LENGTH, bytes).put(header + ROUNDS_LEFT, (byte) 0);
    Bytes.copy(source, at, chunk.buffer, header + HEADER_BYTES, bytes);
    chunk.usedBytes += HEADER_BYTES + bytes;
    addresses.put(cacheKey(sequence, offset), address(chunk, header));
  }

  private Chunk nextChunk() {
    ByteBuffer buffer = allocator.get();
    if (buffer == null) {
      return evict(ring.removeFirst(), /* keepsReferenced= */ true);
    }
    if (chunks.size() == ring.size()) {
      chunks.add(null);
    }
    Chunk chunk = new Chunk(chunks.indexOf(null), buffer);
    chunks.set(chunk.number, chunk);
    return chunk;
  }

  /** Evicts the blocks of a chunk, and moves the survivors to its front. */
  private Chunk evict(Chunk chunk, boolean keepsReferenced) {
    ByteBuffer buffer = chunk.buffer;
    int end = chunk.usedBytes;
    chunk.usedBytes = 0;
    for (int header = 0; header < end; ) {
      long cacheKey = cacheKey(buffer.getLong(header), buffer.getInt(header + OFFSET));
      int bytes = HEADER_BYTES + buffer.getInt(header + LENGTH);
      boolean isKnown = addresses.get(cacheKey) == address(chunk, header);
      int roundsLeft = buffer.get(header + ROUNDS_LEFT);
      if (isKnown && keepsReferenced && roundsLeft > 0) {
        buffer.put(header + ROUNDS_LEFT, (byte) (roundsLeft - 1));
        Bytes.copy(buffer, header, buffer, chunk.usedBytes, header == chunk.usedBytes ? 0 : bytes);
        addresses.put(cacheKey, address(chunk, chunk.usedBytes));
        chunk.usedBytes += bytes;
      } else if (isKnown) {
        addresses.remove(cacheKey);
      }
      header += bytes;
    }
    return chunk;
  }

  private static long address(Chunk chunk, int header) {
    return (long) chunk.number << Integer.SIZE | header;
  }

  /** Releases the oldest chunk. */
  ByteBuffer shrink() {
    Chunk chunk = evict(ring.removeFirst(), /* keepsReferenced= */ false);
    chunks.set(chunk.number, null);
    return chunk.buffer;
  }

  int chunks() {
    return ring.size();
  }

  long hits() {
    return hits;
  }

  /** Checks that each address leads to the header of its block. */
  void audit() {
    Check.that(
        ring.size() == chunks.size() - Collections.frequency(chunks, null),
        "each chunk of the cache is in its ring");
    int found = 0;
    for (Chunk chunk : ring) {
      ByteBuffer buffer = chunk.buffer;
      for (int at = 0; at < chunk.usedBytes; at += HEADER_BYTES + buffer.getInt(at + LENGTH)) {
        long key = cacheKey(buffer.getLong(at), buffer.getInt(at + OFFSET));
        found += addresses.get(key) == address(chunk, at) ? 1 : 0;
      }
    }
    Check.that(found == addresses.size(), "each address leads to its block", found);
  }
}
