package io.apexkv.kernel.service;

import io.apexkv.kernel.raft.EntryRef;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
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

  /** The keys of a log entry. */
  void add(EntryRef entry) {
    ByteBuffer buffer = entry.buffer();
    if (EntryCodec.kind(buffer, entry.offset()) != EntryCodec.COMMAND) {
      return;
    }
    int payload = entry.offset() + EntryCodec.HEADER_BYTES;
    int first = payload + LogEntry.OPERATION_PARTS;
    if (LogEntry.operation(buffer, payload) != ClientCommand.TXN) {
      addKey(buffer, first);
      return;
    }
    int entryEnd = payload + EntryCodec.payloadBytes(buffer, entry.offset());
    int end = first + TransactionEntry.clausesBytes(buffer, entryEnd);
    for (int clause = first; clause < end; clause = Clauses.end(buffer, clause)) {
      addKey(buffer, clause);
    }
  }

  private void addKey(ByteBuffer buffer, int key) {
    add(engine.hash(buffer, key + Integer.BYTES, buffer.getInt(key)));
  }

  /** Touches what was added since. */
  void touch() {
    engine.touch(hashes, count);
    count = 0;
  }
}
