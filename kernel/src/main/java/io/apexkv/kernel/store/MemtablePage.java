package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** A zero-copy view of a whole key range, for an engine whose keys are all in memory. */
record MemtablePage(Engine engine, KeySpan span) implements ItemPage {

  @Override
  public boolean first(ValueRef item) {
    boolean hasItem =
        span.isBackwards()
            ? ResidentKeys.seekBefore(engine, span.upper(), span.upper().capacity(), item)
            : ResidentKeys.seek(engine, span.lower(), span.lower().capacity(), item);
    return hasItem && !span.endsBefore(item);
  }

  @Override
  public boolean step(ValueRef item) {
    return ResidentKeys.step(engine, span.isBackwards(), item) && !span.endsBefore(item);
  }

  @Override
  public ByteBuffer rest() {
    return KeySpan.OPEN;
  }
}
