package io.apexkv.kernel.service;

import io.apexkv.kernel.raft.EntryRef;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Keys that are used next: a few of them wait for memory together. */
final class Ahead {

  /** So many that their loads fit between the processor and memory. */
  static final int KEYS = 16;

  private final Engine engine;
  private final long[] hashes = new long[KEYS];
  private int count;

  Ahead(Engine engine) {
    this.engine = engine;
  }

  /** Adds a key by its hash. */
  void add(long hash) {
    if (count == KEYS) {
      touch();
    }
    hashes[count++] = hash;
  }

  /** The key of a log entry, if it has one. */
  void add(EntryRef entry) {
    ByteBuffer buffer = entry.buffer();
    if (EntryCodec.kind(buffer, entry.offset()) == EntryCodec.COMMAND) {
      int key = entry.offset() + EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS;
      add(engine.hash(buffer, key + 4, buffer.getInt(key)));
    }
  }

  /** Touches what was added since. */
  void touch() {
    engine.touch(hashes, count);
    count = 0;
  }
}
