package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;

/**
 * What a client asked and what it was told. At the end of a run, the history of all clients must be
 * linearizable. Each key is a register with compare-and-swap.
 *
 * <p>Begin an operation before you send its first request, and end it at most once. An operation
 * that never ends counts as unknown. Two values are equal if their {@code toString} is; arrays and
 * buffers count by their contents, and sets and maps in any order. Two records of one class must
 * also be {@code equals}, or have equal components. {@code null} means that a key has no value, as
 * at first.
 */
public interface ClientHistory {

  /** Begins a read. */
  Read read(String key);

  /** Begins a write. */
  Write write(String key, Object value);

  /** Begins a compare-and-swap. With {@code null} as its new value it deletes. */
  Swap swap(String key, @Nullable Object expected, @Nullable Object value);

  /** An operation that has begun. */
  interface Begun {

    /** It certainly had no effect, and never will have one. */
    void failed();

    /** The client gives up. The operation may take effect at any time, or never. */
    void unknown();
  }

  /** A read that has begun. */
  interface Read extends Begun {

    /** It found this value. */
    void ok(@Nullable Object value);
  }

  /** A write that has begun. */
  interface Write extends Begun {

    /** It took effect. */
    void ok();
  }

  /** A compare-and-swap that has begun. */
  interface Swap extends Begun {

    /** It found the expected value and swapped it, or found another one and changed nothing. */
    void ok(boolean swapped);
  }
}
