package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.watch.ReadSet;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ReadStep;
import java.nio.ByteBuffer;

/** Evaluates the next clauses of a {@link ReadSet}, as the answer to a {@link ReadStep}. */
public final class ReadPage {
  public final ReadSet set;
  private final int status;
  private final Clauses clauses;

  /**
   * @param first a clause of the set
   * @param status see {@link ReadStep}
   */
  public ReadPage(ReadSet set, int first, int status) {
    this.set = set;
    this.status = status;
    Clauses all = set.clauses;
    int count = Math.min(all.count() - first, set.pageClauses);
    clauses = count == all.count() ? all : slice(all, first, count);
  }

  private static Clauses slice(Clauses all, int first, int count) {
    int start = all.keyOffset(first) - Integer.BYTES;
    int bytes = all.valueOffset(first + count - 1) + all.valueLength(first + count - 1) - start;
    Clauses part = new Clauses(count);
    String problem = part.parse(all.buffer().slice(start, bytes), 0, bytes, Integer.MAX_VALUE);
    Check.that(problem == null, "a part of a read is well formed");
    return part;
  }

  /** The keys of a set, for a conflict check. */
  public static KeySet keysOf(ReadSet set) {
    ByteBuffer text = set.clauses.buffer();
    return KeySet.of(ClientCommand.READ_TXN, text, 0, text.capacity());
  }

  /** The clauses that the page may cover. */
  public Clauses clauses() {
    return clauses;
  }

  /**
   * Returns the page, from 0 to its position. It ends before a clause that the snapshot lacks.
   *
   * @param snapshot null if the engine has all keys in memory
   */
  public ByteBuffer evaluate(
      Engine engine, @Nullable MultiGet snapshot, long stateMillis, Knobs knobs, int maxBytes) {
    Draft draft = new Draft(clauses);
    draft.beginRead(stateMillis, maxBytes);
    ValueRef item = new ValueRef();
    int done = 0;
    for (; done < clauses.count() && (snapshot == null || snapshot.has(done)); done++) {
      ValueRef stored = ReadEvaluator.find(engine, snapshot, clauses, done, item);
      if (!knobs.allows(Knob.READ_PAGE_BYTES, draft.resultsLength() - 1)
          || !draft.readAsResult(engine, done, stored)) {
        break;
      }
      if (stored != null) {
        set.saw(stored.expiresAtMillis(), stateMillis);
      }
    }
    if (snapshot != null || done == set.pageClauses) {
      set.pageClauses = Math.max(1, done == clauses.count() ? 2 * done : done);
    }
    return draft.results().put(0, (byte) status);
  }
}
