package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A parsed transaction: its comparisons, then-operations and else-operations, in this order. One
 * instance is used again and again; it is valid as long as its buffer's content is. Each clause is
 *
 * <pre>
 *   key · section u8 · kind u8 · number i64 · value
 * </pre>
 *
 * <p>So a transaction begins with a key, like every other {@link Operation}.
 */
public final class Clauses {

  /** Most clauses of a transaction within one partition. */
  public static final int MOST = 64;

  /** Most clauses of a transaction across partitions. */
  public static final int MAX_SLICED = 1 << 14;

  /** The error for a TXN that has more than it may. */
  public static final String TOO_MANY =
      "TOO_LARGE: a transaction has at most 64 comparisons and operations, or 16384 if it spans"
          + " partitions and has no LEASE; split it";

  /** The section of the comparisons. */
  public static final int IF = 0;

  /** The section of the operations that run if all comparisons hold. */
  public static final int THEN = 1;

  /** The section of those that run otherwise. */
  public static final int ELSE = 2;

  /** Bytes of a clause besides those of its key and its value. */
  public static final int FIXED_BYTES = 18;

  private static final int KIND = 1;
  private static final int NUMBER = 2;
  private static final int VALUE_LENGTH = 10;
  private static final int VALUE = 14;

  private final int maxCount;
  private final boolean allowsDates;
  private int[] starts;
  private ClauseKind[] kinds;

  /** Only for a {@link LongTxn}: by a key's hash, 1 + the last clause that had it. */
  private final int[] lastOfKey;

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int count;
  private int leaseGuard;
  private boolean allowsLinks;
  private boolean hasDates;

  /** Room for {@link #MOST} clauses, which grows to {@link #MAX_SLICED}. It allows dates. */
  public Clauses() {
    this(MOST, MAX_SLICED, /* allowsDates= */ true);
  }

  /** Room for the clauses of a {@link LongTxn}. Such an instance is used only once. */
  public Clauses(int most) {
    this(most, most, /* allowsDates= */ false);
  }

  private Clauses(int most, int maxCount, boolean allowsDates) {
    this.allowsDates = allowsDates;
    this.maxCount = maxCount;
    starts = new int[most];
    kinds = new ClauseKind[most];
    lastOfKey = new int[most > MOST ? Integer.highestOneBit(2 * most - 1) * 2 : 0];
  }

  /** An instance with capacity for any clauses of this size, up to {@link LongTxn#MAX_CLAUSES}. */
  public static Clauses forBytes(int bytes) {
    return new Clauses(Math.min(bytes / FIXED_BYTES + 1, LongTxn.MAX_CLAUSES));
  }

  /**
   * Lets this instance parse a part of a cross-partition transaction. There, a PUT_LEASED has the
   * lease that it joins as its number, because the guard may be in another partition.
   */
  public Clauses allowLinks() {
    allowsLinks = true;
    return this;
  }

  /** Where a clause's number is in the buffer. */
  public int numberOffset(int clause) {
    return afterKey(clause) + NUMBER;
  }

  /** The first clause of a kind; -1 if there is none. */
  public int indexOf(ClauseKind kind) {
    for (int i = 0; i < count; i++) {
      if (kinds[i] == kind) {
        return i;
      }
    }
    return -1;
  }

  /** How many clauses it has room for. */
  public int capacity() {
    return starts.length;
  }

  /**
   * Parses clauses, which must fill the range exactly.
   *
   * @return null if they are well formed, else the whole message of an error for the client
   */
  public @Nullable String parse(ByteBuffer source, int offset, int length, int maxValueBytes) {
    buffer = source;
    count = 0;
    leaseGuard = -1;
    hasDates = false;
    int end = offset + length;
    for (int at = offset; at < end; at = valueOffset(count) + valueLength(count++)) {
      if (count == maxCount) {
        return maxCount == MAX_SLICED
            ? TOO_MANY
            : "TOO_LARGE: a transaction has at most "
                + maxCount
                + " comparisons and operations; split it";
      }
      if (count == capacity()) {
        starts = Arrays.copyOf(starts, 2 * count);
        kinds = Arrays.copyOf(kinds, 2 * count);
      }
      starts[count] = at;
      String refusal = fits(end - at) ? sizeProblem(maxValueBytes) : malformed("is cut short");
      refusal = refusal == null ? meaningProblem() : refusal;
      if (refusal != null) {
        return refusal;
      }
    }
    return count > 0 ? null : "MALFORMED: a transaction has at least one comparison or operation";
  }

  /** Where the next clause begins, behind one that is well formed. */
  public static int after(ByteBuffer source, int clause) {
    int afterKey = clause + Integer.BYTES + source.getInt(clause);
    return afterKey + VALUE + source.getInt(afterKey + VALUE_LENGTH);
  }

  /** The kind of the well-formed clause that begins at an offset. */
  public static ClauseKind kindAt(ByteBuffer source, int clause) {
    return Objects.requireNonNull(
        ClauseKind.of(source.get(clause + Integer.BYTES + source.getInt(clause) + KIND)));
  }

  /** The number of the well-formed clause that begins at an offset. */
  public static long numberAt(ByteBuffer source, int clause) {
    return source.getLong(clause + Integer.BYTES + source.getInt(clause) + NUMBER);
  }

  private boolean fits(int leftBytes) {
    int most = leftBytes - FIXED_BYTES;
    return most >= 0
        && keyLength(count) >= 0
        && keyLength(count) <= most
        && valueLength(count) >= 0
        && valueLength(count) <= most - keyLength(count);
  }

  private @Nullable String sizeProblem(int maxValueBytes) {
    if (keyLength(count) == 0) {
      return malformed("has an empty key; a key has 1 to 4096 bytes");
    }
    if (keyLength(count) > Operation.MAX_KEY_BYTES) {
      return "TOO_LARGE: a key has 1 to 4096 bytes, this one has " + keyLength(count);
    }
    if (RevisionKeys.isReserved(buffer, keyOffset(count), keyLength(count))) {
      return RevisionKeys.REFUSAL;
    }
    if (HiddenKeys.isReserved(buffer, keyOffset(count), keyLength(count))) {
      return HiddenKeys.TXN_RECORD_REFUSAL;
    }
    return valueLength(count) <= maxValueBytes
        ? null
        : "TOO_LARGE: a value has at most "
            + maxValueBytes
            + " bytes, this one has "
            + valueLength(count);
  }

  private @Nullable String meaningProblem() {
    int code = buffer.get(afterKey(count) + KIND) & 0xFF;
    ClauseKind kind = ClauseKind.of(code);
    if (kind == null) {
      return "UNSUPPORTED: no clause has kind 0x" + Integer.toHexString(code);
    }
    kinds[count] = kind;
    int section = section(count);
    if (section > ELSE || kind.compares() != (section == IF)) {
      return malformed("has section " + section + "; comparisons have 0, operations 1 or 2");
    }
    if (count > 0 && section < section(count - 1)) {
      return malformed("is out of order; the sections come as 0 (if), 1 (then), 2 (else)");
    }
    if (!kind.hasValue() && valueLength(count) > 0) {
      return malformed("has a value, but that of " + kind.name() + " is empty");
    }
    if (allowsLinks && kind == ClauseKind.PUT_LEASED && number(count) != 0) {
      return null;
    }
    boolean isDate = allowsDates && ExpiryDate.isIn(kind, number(count));
    hasDates |= isDate;
    String problem =
        kind.numberProblem(isDate ? ExpiryDate.relative(kind, number(count), 0) : number(count));
    return problem == null ? leaseProblem(kind) : malformed("is invalid; " + problem);
  }

  private @Nullable String leaseProblem(ClauseKind kind) {
    if (kind == ClauseKind.LEASE && leaseGuard >= 0) {
      return malformed("names a second lease; a transaction has one LEASE at most");
    }
    leaseGuard = kind == ClauseKind.LEASE ? count : leaseGuard;
    if (kind == ClauseKind.PUT_LEASED && leaseGuard < 0) {
      return malformed("is PUT_LEASED, but no LEASE before it names the lease");
    }
    boolean followsOperation = count > 0 && !kinds[count - 1].compares();
    return followsOperation && (kind.standsAlone() || kinds[count - 1].standsAlone())
        ? malformed("is one too many; GRANT, RENEW and REVOKE allow no other operation")
        : null;
  }

  private String malformed(String problem) {
    return "MALFORMED: clause " + count + " of the transaction " + problem;
  }

  /** Whether each clause {@linkplain ClauseKind#isRead is a read}. */
  public boolean isReadOnly() {
    for (int i = 0; i < count; i++) {
      if (!kinds[i].isRead()) {
        return false;
      }
    }
    return true;
  }

  /** Whether any clause {@linkplain ClauseKind#usesLeaseOrLock uses a lease or changes a lock}. */
  public boolean usesLeaseOrLock() {
    for (int i = 0; i < count; i++) {
      if (kinds[i].usesLeaseOrLock()) {
        return true;
      }
    }
    return false;
  }

  /** Whether any clause has an {@link ExpiryDate}. */
  public boolean hasDates() {
    return hasDates;
  }

  /** The error for a date that is more than 100 years away; null if there is none. */
  public @Nullable String dateProblem(long nowMillis) {
    for (int i = 0; i < count; i++) {
      if (ExpiryDate.isIn(kinds[i], number(i))
          && number(i) % ExpiryDate.FLAG - nowMillis > ClauseKind.MOST_TIME_TO_LIVE_MILLIS) {
        return "MALFORMED: clause " + i + " of the transaction has a date over 100 years away";
      }
    }
    return null;
  }

  /** Whether it has a LEASE, on which its PUT_LEASEDs depend. */
  public boolean hasLeaseGuard() {
    return leaseGuard >= 0;
  }

  /** Whether its operation {@linkplain ClauseKind#standsAlone is on a whole lease}. */
  public boolean standsAlone() {
    return kinds[count - 1].standsAlone();
  }

  /** Whether any clause asks for a {@link ClauseKind#LENGTH}. */
  public boolean readsLength() {
    for (int i = 0; i < count; i++) {
      if (kinds[i] == ClauseKind.TTL && number(i) == ClauseKind.LENGTH) {
        return true;
      }
    }
    return false;
  }

  /** The error for the client if the keys are in several groups; else null. */
  public @Nullable String groupsProblem(Placement placement) {
    long second = secondGroup(placement);
    return second == 0
        ? null
        : ErrorCause.SEVERAL_PARTITIONS.message(groupOf(0, placement) + " and " + second);
  }

  /** The group of a clause's key. */
  public long groupOf(int clause, Placement placement) {
    return placement.groupOf(buffer, keyOffset(clause), keyLength(clause));
  }

  /** The first group of a key that is not the first key's; 0 if there is none. */
  public long secondGroup(Placement placement) {
    if (placement.partitions() == 1) {
      return 0;
    }
    long first = groupOf(0, placement);
    for (int i = 1; i < count; i++) {
      long group = groupOf(i, placement);
      if (group != first) {
        return group;
      }
    }
    return 0;
  }

  /** Where the keys and values are. */
  public ByteBuffer buffer() {
    return buffer;
  }

  /** 1 to its {@link #capacity}. */
  public int count() {
    return count;
  }

  /** {@link #IF}, {@link #THEN} or {@link #ELSE}. */
  public int section(int clause) {
    return buffer.get(afterKey(clause)) & 0xFF;
  }

  public ClauseKind kind(int clause) {
    return kinds[clause];
  }

  public int keyOffset(int clause) {
    return starts[clause] + Integer.BYTES;
  }

  public int keyLength(int clause) {
    return buffer.getInt(starts[clause]);
  }

  public long number(int clause) {
    return buffer.getLong(afterKey(clause) + NUMBER);
  }

  public int valueOffset(int clause) {
    return afterKey(clause) + VALUE;
  }

  public int valueLength(int clause) {
    return buffer.getInt(afterKey(clause) + VALUE_LENGTH);
  }

  /**
   * The last clause before this one that has the same key and section; -1 if there is none. In a
   * {@link LongTxn}, ask once for each clause of a section, in their order.
   *
   * @param hashes of the keys, by clause, at least up to this one
   */
  public int previous(int clause, long[] hashes) {
    if (lastOfKey.length > 0) {
      return replaceLast(clause, hashes);
    }
    for (int other = clause - 1; other >= 0 && section(other) == section(clause); other--) {
      if (haveOneKey(other, clause, hashes)) {
        return other;
      }
    }
    return -1;
  }

  private int replaceLast(int clause, long[] hashes) {
    int mask = lastOfKey.length - 1;
    int place = (int) (hashes[clause] >>> 16) & mask;
    while (lastOfKey[place] > 0 && !haveOneKey(lastOfKey[place] - 1, clause, hashes)) {
      place = (place + 1) & mask;
    }
    int other = lastOfKey[place] - 1;
    lastOfKey[place] = clause + 1;
    return other >= 0 && section(other) == section(clause) ? other : -1;
  }

  private boolean haveOneKey(int one, int other, long[] hashes) {
    return hashes[one] == hashes[other]
        && keyLength(one) == keyLength(other)
        && Bytes.equal(buffer, keyOffset(one), buffer, keyOffset(other), keyLength(one));
  }

  private int afterKey(int clause) {
    return keyOffset(clause) + keyLength(clause);
  }

  /** Copies all clauses into a buffer that they fill. */
  public ByteBuffer copy() {
    int bytes = after(buffer, starts[count - 1]) - starts[0];
    return ByteBuffer.allocate(bytes).put(0, buffer, starts[0], bytes);
  }

  /** Copies some clauses into a buffer that they fill. */
  public ByteBuffer copy(List<Integer> chosen) {
    int bytes = 0;
    for (int clause : chosen) {
      bytes += bytesOf(clause);
    }
    ByteBuffer part = ByteBuffer.allocate(bytes);
    for (int clause : chosen) {
      part.put(buffer().slice(keyOffset(clause) - Integer.BYTES, bytesOf(clause)));
    }
    return part;
  }

  public int bytesOf(int clause) {
    return FIXED_BYTES + keyLength(clause) + valueLength(clause);
  }
}
