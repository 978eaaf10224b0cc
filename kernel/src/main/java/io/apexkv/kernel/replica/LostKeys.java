package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccRanges;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * The errors for keys without a reachable intact copy. Each method returns null if there is no
 * error. A leader refuses writes to such keys, because their log entries would block the group.
 */
public final class LostKeys {
  private LostKeys() {}

  /** The error for a request that needs one key. */
  public static @Nullable String errorOf(Engine engine, ByteBuffer key, int offset, int length) {
    if (!engine.isDamaged(key, offset, length)) {
      return null;
    }
    ByteBuffer next = ByteBuffer.allocate(length + 1).put(0, key, offset, length);
    return errorOf(engine, new KeySpan(KeySpan.copyOf(key, offset, length), next, false));
  }

  /** The error for a transaction. */
  public static @Nullable String errorOf(Engine engine, Clauses clauses) {
    String error = null;
    for (int i = 0; error == null && i < clauses.count(); i++) {
      error = errorOf(engine, clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
    }
    return error;
  }

  /** The error for an MVCC transaction. */
  public static @Nullable String errorOf(Engine engine, RevisionRequest request) {
    if (request.clause().kind() != RevisionClause.TRANSACT || errorOfAny(engine) == null) {
      return null;
    }
    String error = null;
    RevisionClause step = new RevisionClause();
    for (int at = 0; error == null && step.setIn(request.clause().body(), at); at += step.bytes()) {
      KeySpan heads = MvccRanges.heads(request.keyspace(), step);
      if (!step.isOneKey()) {
        error = errorOf(engine, heads);
      } else if (step.key().length() > 0) {
        error = errorOf(engine, heads.lower(), 0, heads.lower().capacity());
      }
    }
    return error;
  }

  private static @Nullable String errorOf(Engine engine, KeySpan keys) {
    for (DamagedRange range : engine.damagedRanges()) {
      KeySpan span = range.span();
      if (range.isStuck()
          && span.continuesAfter(keys.lower())
          && keys.continuesAfter(span.lower())) {
        return range.isLost()
            ? ErrorCause.DATA_LOST.message(Long.toString(range.group()))
            : "BUSY: data is corrupt in partition "
                + range.group()
                + ", and its repair waits for another replica; see 'apex status'";
      }
    }
    return null;
  }

  /** The error for a request that may need any key. */
  public static @Nullable String errorOfAny(Engine engine) {
    return engine.damagedRanges().isEmpty()
        ? null
        : errorOf(engine, new KeySpan(KeySpan.OPEN, KeySpan.OPEN, false));
  }

  /** The error for all requests while a committed entry waits for a lost key. */
  public static @Nullable String errorIfBlocked(Engine engine) {
    return engine.isBlocked() && !engine.isRepairing() ? errorOfAny(engine) : null;
  }
}
