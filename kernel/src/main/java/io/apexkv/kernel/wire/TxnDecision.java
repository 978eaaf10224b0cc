package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The outcome of a cross-partition transaction, with all that a later leader needs to finish it.
 *
 * @param status the branch to run, or why none runs: see {@link ResultCodes}
 * @param resultBytes at least the size of the merged results
 * @param groups the participants, ascending
 * @param owners for each operation of the branch, its participant's position in {@code groups}
 */
public record TxnDecision(
    Command command, int status, int failedClause, int resultBytes, long[] groups, byte[] owners) {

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

  public ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + Short.BYTES * groups.length + owners.length);
    out.putLong(command.session).putLong(command.number).putLong(command.lowestUnanswered);
    out.put((byte) status).put((byte) failedClause).putInt(resultBytes).put((byte) groups.length);
    for (long group : groups) {
      out.putShort((short) group);
    }
    return out.put(owners);
  }

  public static TxnDecision decode(ByteBuffer buffer, int offset, int length) {
    ByteBuffer in = buffer.slice(offset, length);
    Command command = new Command(in.getLong(), in.getLong(), in.getLong());
    int status = in.get();
    int failedClause = in.get();
    int resultBytes = in.getInt();
    long[] groups = new long[in.get()];
    for (int i = 0; i < groups.length; i++) {
      groups[i] = in.getShort();
    }
    byte[] owners = new byte[in.remaining()];
    in.get(owners);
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
    for (byte owner : owners) {
      ByteBuffer receipt = receipts[owner];
      int length = ResultCodes.bytesAt(receipt, receipt.position());
      results.put(receipt.slice(receipt.position(), length));
      receipt.position(receipt.position() + length);
    }
    return results;
  }
}
