package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/** Evaluates read-only transactions, which take no log entry. */
public final class ReadEvaluator {
  private final Clauses clauses;
  private final Draft draft;
  private final ValueRef item = new ValueRef();

  /** The clauses may be parsed again between evaluations. */
  public ReadEvaluator(Clauses clauses) {
    this.clauses = clauses;
    draft = new Draft(clauses);
  }

  /**
   * Returns the payload of RESULTS, from 0 to its position; null if it exceeds {@code maxBytes}.
   *
   * @param snapshot the items; null if the engine has all keys in memory
   * @param stateMillis the state's log time, which decides whether a key has expired
   * @param dateOffsetMillis the log time of a date, minus that date
   */
  public @Nullable ByteBuffer evaluate(
      Engine engine,
      @Nullable MultiGet snapshot,
      long stateMillis,
      long dateOffsetMillis,
      int maxBytes) {
    draft.setDateOffset(dateOffsetMillis);
    draft.beginRead(stateMillis, maxBytes);
    boolean holds = true;
    for (int i = 0; i < clauses.count(); i++) {
      int section = clauses.section(i);
      if (section == Clauses.IF) {
        holds = holds && draft.read(engine, i, find(engine, snapshot, i));
      } else if (holds == (section == Clauses.THEN)
          && !draft.read(engine, i, find(engine, snapshot, i))) {
        return null;
      }
    }
    return draft.results().put(0, (byte) (holds ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN));
  }

  private @Nullable ValueRef find(Engine engine, @Nullable MultiGet snapshot, int clause) {
    return find(engine, snapshot, clauses, clause, item);
  }

  static @Nullable ValueRef find(
      Engine engine, @Nullable MultiGet snapshot, Clauses clauses, int clause, ValueRef item) {
    if (snapshot != null) {
      return snapshot.get(clause, item) ? item : null;
    }
    ByteBuffer keys = clauses.buffer();
    int key = clauses.keyOffset(clause);
    int length = clauses.keyLength(clause);
    return engine.get(engine.hash(keys, key, length), keys, key, length, item) ? item : null;
  }
}
