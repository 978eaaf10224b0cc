package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** The result of {@link Engine#scan}: the first items of a key range, in scan order. */
public interface ItemPage {

  /** Points at the first item; false if there is none. */
  boolean first(ValueRef item);

  /** Moves to the next item; false if there is none. */
  boolean step(ValueRef item);

  /** The bound at which the next page starts; empty if this page ends the range. */
  ByteBuffer rest();
}
