package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;

/**
 * Lets a large {@link Draft} change an item in place. A new item gets spare bytes for the clauses
 * that will extend it, so a run of APPENDs takes linear space and time.
 */
final class ItemSlots {

  /** A lease and an expiry time. */
  private static final int TRAILER_BYTES = 2 * Long.BYTES;

  /** By clause: what later clauses add to its value, before one replaces that. */
  private final int[] spareBytes;

  /** By clause: where the slot of the item that it has made ends. */
  private final int[] ends;

  /** Replicas must reserve equally, so the hash is not the engine's. */
  ItemSlots(Clauses clauses, int maxValueBytes) {
    spareBytes = new int[clauses.count()];
    ends = new int[clauses.count()];
    LongLongMap spareOfKey = new LongLongMap(0);
    for (int i = clauses.count() - 1; i >= 0; i--) {
      ClauseKind kind = clauses.kind(i);
      long key =
          Bytes.hash64(
              clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i), clauses.section(i));
      long spare = kind.writes() ? spareOfKey.remove(key) : 0;
      spareBytes[i] = (int) Math.min(spare, maxValueBytes + TRAILER_BYTES);
      if (kind.writes() && kind.keepsValue()) {
        spareOfKey.put(key, Math.max(spare, TRAILER_BYTES) + clauses.valueLength(i));
      }
    }
  }

  /** Hands a writer's slot on to a clause, unless the clause's item would end beyond it. */
  boolean reuse(int writer, int clause, int itemEnd) {
    ends[clause] = ends[writer];
    return itemEnd <= ends[clause];
  }

  /** Gives a clause a new slot; returns its end. */
  int add(int clause, int itemEnd) {
    ends[clause] = itemEnd + spareBytes[clause];
    return ends[clause];
  }
}
