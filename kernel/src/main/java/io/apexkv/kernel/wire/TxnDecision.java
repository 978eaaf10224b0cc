package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The outcome of a cross-partition transaction, with all that a later leader needs to finish it.
 *
 * @param status the branch to run, or why none runs: see {@link ResultCodes}
 * @param resultBytes at least the size of the merged results
 * @param failedClause the lowest byte of its number
 * @param groups the participants, ascending; a group is repeated for each of its slices
 * @param owners for each operation of the branch, its participant's position in {@code groups}
 */
public record TxnDecision(
    Command command, int status, int failedClause, int resultBytes, long[] groups, short[] owners) {

  /** A client's command. Session 0 means that it has no session. */
  public record Command(long session, long number, long lowestUnanswered) {

    public static final Command SESSIONLESS = new Command(0, 0, 0);

    public boolean hasSession() {
      return session != 0;
    }

    /** Equal for a command and its retries. */
    public long hash() {
      return Mix.mix64(session) + number;
    }
  }

  private static final int FIXED_BYTES = 3 * Long.BYTES + Integer.BYTES + 3;

  /** The number of a participant's slice within its group. */
  public static int sliceOf(long[] groups, int participant) {
    int first = participant;
    while (first > 0 && groups[first - 1] == groups[participant]) {
      first--;
    }
    return participant - first;
  }

  /** Whether it needs the encoding of level 5, in which counts and owners have two bytes. */
  public boolean isWide() {
    boolean isWide = groups.length > Clauses.MOST || owners.length > Clauses.MOST;
    for (int i = 1; i < groups.length; i++) {
      isWide |= groups[i] == groups[i - 1];
    }
    return isWide;
  }

  public int encodedBytes() {
    int ownersBytes = isWide() ? Short.BYTES * (1 + owners.length) : owners.length;
    return FIXED_BYTES + Short.BYTES * groups.length + ownersBytes;
  }

  public ByteBuffer encode() {
    boolean isWide = isWide();
    ByteBuffer out = ByteBuffer.allocate(encodedBytes());
    out.putLong(command.session).putLong(command.number).putLong(command.lowestUnanswered);
    out.put((byte) status).put((byte) failedClause).putInt(resultBytes);
    put(isWide ? out.put((byte) 0) : out, groups.length, isWide);
    for (long group : groups) {
      out.putShort((short) group);
    }
    for (short owner : owners) {
      put(out, owner, isWide);
    }
    return out;
  }

  private static void put(ByteBuffer out, int number, boolean isWide) {
    if (isWide) {
      out.put((byte) (number >> Byte.SIZE));
    }
    out.put((byte) number);
  }

  public static TxnDecision decode(ByteBuffer buffer, int offset, int length) {
    ByteBuffer in = buffer.slice(offset, length);
    Command command = new Command(in.getLong(), in.getLong(), in.getLong());
    int status = in.get();
    int failedClause = in.get();
    int resultBytes = in.getInt();
    int narrowCount = in.get();
    boolean isWide = narrowCount == 0;
    long[] groups = new long[isWide ? in.getShort() : narrowCount];
    for (int i = 0; i < groups.length; i++) {
      groups[i] = in.getShort();
    }
    short[] owners = new short[isWide ? in.remaining() / Short.BYTES : in.remaining()];
    for (int i = 0; i < owners.length; i++) {
      owners[i] = isWide ? in.getShort() : in.get();
    }
    return new TxnDecision(command, status, failedClause, resultBytes, groups, owners);
  }

  /** Interleaves the participants' RESULTS. Returns null if one of them has not run the branch. */
  public @Nullable ByteBuffer merge(ByteBuffer[] receipts) {
    if (ResultCodes.isAbort(status)) {
      return ByteBuffer.allocate(2).put((byte) status).put((byte) failedClause);
    }
    int bytes = 1;
    for (ByteBuffer receipt : receipts) {
      if (receipt.capacity() == 0 || receipt.get(0) != status) {
        return null;
      }
      bytes += receipt.position(1).remaining();
    }
    ByteBuffer results = ByteBuffer.allocate(bytes).put((byte) status);
    for (short owner : owners) {
      ByteBuffer receipt = receipts[owner];
      int length = ResultCodes.bytesAt(receipt, receipt.position());
      results.put(receipt.slice(receipt.position(), length));
      receipt.position(receipt.position() + length);
    }
    return results;
  }
}
