package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** One partition's clauses of a {@link CrossPartitionRead}, and the results collected so far. */
final class ReadPart {
  final long group;

  /** Whether the last step met an intent. */
  boolean isLocked;

  /** Whether a leader may have the read set. */
  boolean isOpen;

  // The last step.
  ReadStep.Hold hold = ReadStep.Hold.NONE;
  long sentNanos;

  private final long id;
  private final ByteBuffer text;
  private final int clauses;
  private final List<ByteBuffer> results = new ArrayList<>();
  private int since;
  private int resultBytes;

  ReadPart(long group, long id, ByteBuffer text, int clauses) {
    this.group = group;
    this.id = id;
    this.text = text;
    this.clauses = clauses;
  }

  ByteBuffer frame(int code, int round) {
    return new ReadStep(code, id, round, since, results.size(), hold).frame(group, text);
  }

  /** Takes the page of a round; returns whether it has replaced earlier results. */
  boolean add(ByteBuffer page, int round) {
    boolean replaces = false;
    if (page.get(0) != ReadStep.CONTINUED) {
      replaces = !results.isEmpty();
      clear();
      since = round;
    }
    for (int at = 1; at < page.capacity(); at += results.getLast().capacity()) {
      results.add(page.slice(at, ResultCodes.bytesAt(page, at)));
    }
    resultBytes += page.capacity() - 1;
    Check.that(results.size() <= clauses, "a clause has one result", results.size());
    return replaces;
  }

  void clear() {
    results.clear();
    since = 0;
    resultBytes = 0;
  }

  boolean isComplete() {
    return !isLocked && results.size() == clauses;
  }

  ByteBuffer result(int clause) {
    return results.get(clause);
  }

  int resultBytes() {
    return resultBytes;
  }
}
