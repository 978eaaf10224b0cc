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
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.List;

/** Evaluates stale clauses of a {@link ReadSet}, as the answer to a {@link ReadStep}. */
public final class ReadPage {
  private final ReadSet set;
  private final int round;
  private final int status;

  /** The positions of its clauses in the set. */
  private final List<Integer> positions;

  private final Clauses clauses;

  /**
   * @param status see {@link ReadSet#begin}
   */
  public ReadPage(ReadSet set, int status) {
    this.set = set;
    round = set.round();
    positions = set.takeStale();
    this.status = set.hasStale() ? ReadStep.PARTIAL : status;
    boolean isWhole = positions.size() == set.clauses.count();
    clauses = isWhole ? set.clauses : parse(set.clauses.copy(positions), positions.size());
  }

  private static Clauses parse(ByteBuffer text, int count) {
    Clauses part = new Clauses(count);
    String problem = part.parse(text, 0, text.capacity(), Integer.MAX_VALUE);
    Check.that(problem == null, "a part of a read is well formed");
    return part;
  }

  /** The keys of a set, for a conflict check. */
  public static KeySet keysOf(ReadSet set) {
    if (set.span != null) {
      return new KeySet(List.of(), set.span.keys());
    }
    ByteBuffer text = set.clauses.buffer();
    return KeySet.of(ClientCommand.READ_TXN, text, 0, text.capacity());
  }

  /** The page of a set with a span, from 0 to its position. */
  public static ByteBuffer ofSpan(int status, long version, long number) {
    return ByteBuffer.allocate(ReadStep.PAGE_HEAD_BYTES + Short.BYTES + ResultCodes.NUMBER_BYTES)
        .put((byte) status)
        .putShort((short) 1)
        .putShort((short) 0)
        .put((byte) ResultCodes.NUMBER)
        .putLong(version)
        .putLong(number);
  }

  /** The clauses that the page may cover. */
  public Clauses clauses() {
    return clauses;
  }

  /** Whether a later step of the read has begun. */
  public boolean isSuperseded() {
    return set.round() != round;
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
        set.saw(positions.get(done), stored.expiresAtMillis(), stateMillis);
      }
    }
    set.putBack(positions.subList(done, positions.size()));
    if (done == set.pageClauses) {
      set.pageClauses = 2 * done;
    } else if (snapshot != null && done < positions.size()) {
      set.pageClauses = Math.max(1, done);
    }
    return encode(done, draft.results().slice(1, draft.resultsLength() - 1));
  }

  private ByteBuffer encode(int count, ByteBuffer results) {
    ByteBuffer page =
        ByteBuffer.allocate(ReadStep.PAGE_HEAD_BYTES + count * Short.BYTES + results.remaining());
    page.put((byte) (count < positions.size() ? ReadStep.PARTIAL : status)).putShort((short) count);
    positions.subList(0, count).forEach(position -> page.putShort(position.shortValue()));
    return page.put(results);
  }
}
