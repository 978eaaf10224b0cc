package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Computes the XOR parity blocks that follow a snapshot's payload. A snapshot's keys are in hash
 * order, so a corrupt block has no key range that a peer could supply.
 *
 * <p>With n parity blocks, payload block i belongs to stripe i mod n. Stripes are interleaved, so
 * that n adjacent corrupt blocks can all be reconstructed.
 */
final class SnapshotParity {

  /** A power of two, like every stripe count, so that these stripes can be folded into fewer. */
  private static final int MAX_STRIPES = 64;

  private static final int MIN_BLOCKS_PER_STRIPE = 16;
  private static final int BLOCK_WORDS = Sectors.BLOCK_BYTES / Long.BYTES;

  /** The parity of up to {@link #MAX_STRIPES} stripes; the payload's length is not known yet. */
  private long[] words = new long[0];

  private long payloadBytes;
  private long emittedBytes;
  private long fileBytes;

  /**
   * Starts a new snapshot. Parity uses only the spare end of a file of this size, which may be
   * short on a full disk.
   */
  void reset(long newFileBytes) {
    fileBytes = newFileBytes;
    payloadBytes = 0;
    emittedBytes = 0;
    Arrays.fill(words, 0);
  }

  /** Bytes of parity behind a payload that ends at this file offset. */
  static int bytes(long payloadEnd) {
    long blocks = (payloadEnd - SnapshotWriter.PAYLOAD_AT) / Sectors.BLOCK_BYTES;
    int stripes = Math.clamp(Long.highestOneBit(blocks / MIN_BLOCKS_PER_STRIPE), 1, MAX_STRIPES);
    return blocks == 0 ? 0 : stripes * Sectors.BLOCK_BYTES;
  }

  /** Adds the next whole blocks of the payload. */
  void add(ByteBuffer buffer, int offset, int length) {
    int needed = (int) Math.min((payloadBytes + length) / Long.BYTES, MAX_STRIPES * BLOCK_WORDS);
    if (words.length < needed) {
      words = Arrays.copyOf(words, needed);
    }
    for (int block = offset; block < offset + length; block += Sectors.BLOCK_BYTES) {
      addBlock(buffer, block);
    }
  }

  /** A separate method, because {@link #add} is called too rarely for the JIT to optimize it. */
  private void addBlock(ByteBuffer buffer, int block) {
    int first = (int) (payloadBytes / Long.BYTES % words.length);
    for (int i = 0; i < BLOCK_WORDS; i++) {
      words[first + i] ^= buffer.getLong(block + i * Long.BYTES);
    }
    payloadBytes += Sectors.BLOCK_BYTES;
  }

  /** Whether {@link #emit} has more blocks. */
  boolean hasNext() {
    return leftBytes() > 0;
  }

  /** The file offset of the next parity block. */
  long nextOffset() {
    return SnapshotWriter.PAYLOAD_AT + payloadBytes + emittedBytes;
  }

  /** Fills the buffer's front with the next parity blocks, unstamped. Returns their bytes. */
  int emit(ByteBuffer buffer, int maxBytes) {
    int length = (int) Math.min(maxBytes, leftBytes());
    int stride = totalBytes() / Long.BYTES;
    for (int at = 0; at < length; at += Long.BYTES) {
      long word = 0;
      for (int i = (int) (emittedBytes + at) / Long.BYTES; i < words.length; i += stride) {
        word ^= words[i];
      }
      buffer.putLong(at, word);
    }
    emittedBytes += length;
    return length;
  }

  private long leftBytes() {
    return Math.min(totalBytes() - emittedBytes, (fileBytes & -Sectors.BLOCK_BYTES) - nextOffset());
  }

  private int totalBytes() {
    return bytes(SnapshotWriter.PAYLOAD_AT + payloadBytes);
  }
}
