package io.apexkv.kernel.store;

/** Frees memory of {@link Slabs} for those who lack it, by writing keys to the disk. */
public interface MemoryRelief {
  /** Nothing ever leaves memory. */
  MemoryRelief NONE = new MemoryRelief() {};

  /** A committed entry or a snapshot lacks memory. Whether waiting brings a good part. */
  default boolean comes() {
    return false;
  }

  /** Whether a client's write of so many bytes should wait for memory that is being freed. */
  default boolean holdsWrite(int bytes) {
    return false;
  }

  /** About the memory that would be freed for clients, if they needed it. */
  default long freeableBytes() {
    return 0;
  }

  /** Whether any keys have left memory, on this node and so probably on others. */
  default boolean isInUse() {
    return false;
  }

  /** Whether the data has reached the size of the memory, and the operator wants no more. */
  default boolean refusesValues() {
    return false;
  }
}
