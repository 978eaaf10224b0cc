package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/** One partition's clauses of a {@link CrossPartitionRead}, and the results collected so far. */
final class ReadPart {
  final long group;

  /** Whether the last step met an intent. */
  boolean isLocked;

  /** Whether a leader may have the read set. */
  boolean isOpen;

  // The last step.
  ReadStep.Hold hold = ReadStep.Hold.NONE;
  boolean drains;
  long sentNanos;

  private final long id;
  private final ByteBuffer text;

  /** By clause; null until a page has had it. */
  private final byte[] @Nullable [] results;

  private int collected;
  private int resultBytes;

  // The last page.
  private int since;
  private int status = ReadStep.PARTIAL;

  ReadPart(long group, long id, ByteBuffer text, int clauses) {
    this.group = group;
    this.id = id;
    this.text = text;
    results = new byte[clauses][];
  }

  ByteBuffer frame(int code, int round) {
    Check.that(
        (code != ReadStep.VALIDATE && code != ReadStep.VALIDATE_WRITES)
            || collected == results.length,
        "a read validates only when it has all results");
    return step(code, round).frame(group, text);
  }

  private ReadStep step(int code, int round) {
    return new ReadStep(code, id, round, since, hold, drains);
  }

  /** Takes the answer to a step; returns whether it has replaced earlier results. */
  boolean add(ByteBuffer page, int code, int round) {
    status = page.get(0);
    since = round;
    isOpen = status != ReadStep.UNCHANGED || !step(code, round).closes(results.length);
    int count = page.getShort(1);
    int before = collected;
    int at = ReadStep.PAGE_HEAD_BYTES + count * Short.BYTES;
    for (int i = 0; i < count; i++) {
      int clause = page.getShort(ReadStep.PAGE_HEAD_BYTES + i * Short.BYTES);
      byte[] old = results[clause];
      byte[] result = new byte[ResultCodes.bytesAt(page, at)];
      page.get(at, result);
      results[clause] = result;
      collected += old == null ? 1 : 0;
      resultBytes += result.length - (old == null ? 0 : old.length);
      at += result.length;
    }
    Check.that(status == ReadStep.PARTIAL || collected == results.length, "no page is missing");
    return collected - before < count;
  }

  void clear() {
    Arrays.fill(results, null);
    collected = 0;
    resultBytes = 0;
    since = 0;
    status = ReadStep.PARTIAL;
  }

  boolean isComplete() {
    return !isLocked && status != ReadStep.PARTIAL;
  }

  byte[] result(int clause) {
    return Objects.requireNonNull(results[clause]);
  }

  int collected() {
    return collected;
  }

  int resultBytes() {
    return resultBytes;
  }

  void audit() {
    int otherBytes = resultBytes;
    for (byte[] result : results) {
      otherBytes -= result == null ? 0 : result.length;
    }
    Check.that(otherBytes == 0, "a part's results add up", otherBytes);
  }
}
