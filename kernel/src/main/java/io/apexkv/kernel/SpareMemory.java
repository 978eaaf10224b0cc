package io.apexkv.kernel;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * A node's memory, whose idle chunks are lent out. The pools see no difference: lent chunks count
 * as available, and {@link #take} takes the oldest one back if no other is left. So the borrower
 * never causes a refusal, but it may lose a chunk in any call that takes memory.
 *
 * <p>Lent chunks have numbers, from 1, in the order in which they were lent.
 */
public final class SpareMemory implements Memory {
  private final Memory memory;

  /** By number, modulo the length. */
  private final @Nullable ByteBuffer[] lent;

  private long firstNumber = 1;
  private int lentChunks;

  /** Lends at most so many chunks of a memory at a time; at least 1. */
  public SpareMemory(Memory memory, int mostLentChunks) {
    this.memory = memory;
    lent = new @Nullable ByteBuffer[mostLentChunks];
  }

  @Override
  public int chunkBytes() {
    return memory.chunkBytes();
  }

  @Override
  public int available() {
    return memory.available() + lentChunks;
  }

  @Override
  public @Nullable ByteBuffer take() {
    ByteBuffer chunk = memory.take();
    return chunk == null && lentChunks > 0 ? takeBack() : chunk;
  }

  @Override
  public void give(ByteBuffer chunk) {
    memory.give(chunk);
  }

  @Override
  public ByteBuffer takeOverflow() {
    return memory.takeOverflow();
  }

  @Override
  public void giveOverflow(ByteBuffer chunk) {
    memory.giveOverflow(chunk);
  }

  @Override
  public ByteBuffer takeTemporary() {
    return memory.takeTemporary();
  }

  @Override
  public void giveTemporary(ByteBuffer chunk) {
    memory.giveTemporary(chunk);
  }

  @Override
  public void extend(int chunks) {
    memory.extend(chunks);
  }

  /**
   * Lends the next chunk: an idle one, or else the oldest lent one again.
   *
   * @return its number; 0 if no chunk is idle and none is lent
   */
  public long lend() {
    ByteBuffer chunk = lentChunks == lent.length ? takeBack() : take();
    if (chunk == null) {
      return 0;
    }
    long number = firstNumber + lentChunks++;
    lent[place(number)] = chunk;
    return number;
  }

  /** The lowest number that is still lent, or that will be lent next. */
  public long firstNumber() {
    return firstNumber;
  }

  /** The lent chunk with a number. */
  public ByteBuffer chunk(long number) {
    ByteBuffer chunk = lent[place(number)];
    if (chunk == null || number < firstNumber) {
      throw new InvariantViolation("chunk " + number + " is lent");
    }
    return chunk;
  }

  /** Ends all loans. */
  public void takeAllBack() {
    while (lentChunks > 0) {
      memory.give(takeBack());
    }
  }

  private ByteBuffer takeBack() {
    ByteBuffer chunk = chunk(firstNumber);
    lent[place(firstNumber++)] = null;
    lentChunks--;
    return chunk;
  }

  private int place(long number) {
    return (int) (number % lent.length);
  }
}
