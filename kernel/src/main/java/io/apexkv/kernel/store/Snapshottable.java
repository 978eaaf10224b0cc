package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * Saves and loads the contents of an {@link Engine}. A <em>sweep</em> is a copy-on-write iteration
 * over all items as of one moment, while writes continue.
 */
public interface Snapshottable {

  /**
   * Gives a key's item to the sweep now, if the sweep has not had it yet. So an entry that changes
   * many items can give them one by one, before it changes any.
   */
  void giveToSweep(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /**
   * Begins a sweep: from now on {@code sink} is given each item once, as it is at this moment. It
   * is given some in {@link #sweep}, and others when they are about to change, in {@link Keys#put}
   * and {@link Keys#delete}.
   *
   * <p>Only one sweep at a time.
   */
  void beginSweep(ItemSink sink);

  /**
   * Goes on with a sweep.
   *
   * @param budgetBytes of items, and of the tables that lead to them; the last item may exceed it
   * @return true if the sweep has ended: the sink was given everything
   */
  boolean sweep(int budgetBytes);

  /**
   * Gives a sweep up: its sink is given nothing more. {@link #sweep} has to be called until it ends
   * all the same, and is faster.
   */
  void endSweep();

  /** Whether a sweep has begun and {@link #sweep} has not said that it ended. */
  boolean isSweeping();

  /** From now on, gives a sink the new item of each write, and a tombstone for each deletion. */
  default void addChangeSink(ItemSink sink) {
    throw new UnsupportedOperationException("only a partition's engine captures changes");
  }

  default void removeChangeSink(ItemSink sink) {}

  /**
   * Adds an item that a sweep gave, here or on another node, with its history. Its key must be
   * absent.
   */
  void load(ByteBuffer buffer, int offset, int length);

  /**
   * Removes some keys, mostly less than a thousand; to be called until none is left. A sweep that
   * is in progress is aborted.
   *
   * @return whether the engine is empty; then it holds no memory
   */
  boolean clear();
}
