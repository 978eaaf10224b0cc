package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** A zero-copy view of a whole key range, for an engine whose keys are all in memory. */
record MemtablePage(Engine engine, KeySpan span) implements ItemPage {

  @Override
  public boolean first(ValueRef item) {
    boolean hasItem =
        span.isBackwards()
            ? engine.lastBefore(span.upper(), 0, span.upper().capacity(), item)
            : engine.firstFrom(span.lower(), 0, span.lower().capacity(), item);
    return hasItem && !span.endsBefore(item);
  }

  @Override
  public boolean step(ValueRef item) {
    return engine.step(span.isBackwards(), item) && !span.endsBefore(item);
  }

  @Override
  public ByteBuffer rest() {
    return KeySpan.OPEN;
  }
}
