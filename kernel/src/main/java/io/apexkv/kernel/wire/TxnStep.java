package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * Encodes the steps of two-phase commit. A step is a request between servers and, without its
 * group, the payload of a log entry. Its head has the layout of a command without a session.
 *
 * <pre>
 *   group u64 · zero u64 · id u64 · slice u16 · coordinator u16 · step u8 · waits u8 · proposal bytes u16 · TXN_STEP u8 · body
 * </pre>
 *
 * <p>A partition's <i>slices</i> are separate participants, numbered from 0. A step for a slice has
 * the attempt's id plus that number. Only a PREPARE also has the number itself.
 */
public final class TxnStep {

  /** To a participant: lock the keys of the body's clauses, and vote. */
  public static final int PREPARE = 1;

  /** To the coordinator: store the body, a {@link TxnDecision}. This is the commit point. */
  public static final int DECIDE = 2;

  /** To a participant: run the branch of the body's status u8, unlock, and keep a receipt. */
  public static final int COMMIT = 3;

  /** To the coordinator: remove the decision, and cache the body's results in the session. */
  public static final int COMPLETE = 4;

  /** To a participant: remove the intent or the receipt. */
  public static final int RELEASE = 5;

  /** To the coordinator: OK if the attempt is running or decided, else NOT_FOUND. */
  public static final int RESOLVE = 6;

  /**
   * To the coordinator, instead of its PREPARE, after all other participants have voted. The
   * clauses are followed by a proposal: the bound of their results u32 · {@link TxnDecision}. If
   * the clauses agree with it, this entry is also DECIDE and the coordinator's COMMIT, and returns
   * the receipt. Otherwise it is only a PREPARE.
   */
  public static final int FUSED = 7;

  /**
   * To a participant whose vote {@link #dependsOnLease}, once all keys are locked: OK if the leases
   * of its keys still live, else NOT_FOUND.
   */
  public static final int CONFIRM = 11;

  /** Where the entry's payload begins in a frame. */
  public static final int ENTRY = ClientFrame.HEADER_BYTES + Long.BYTES;

  /** Where the body begins in the entry's payload. */
  public static final int BODY = 25;

  /**
   * A vote has one row for each section: status u8 · failed clause u8 · result bytes u32. From
   * level 5 on, an abort has the failed clause's whole number in place of the bytes.
   */
  public static final int VOTE_ROW_BYTES = 6;

  private static final int ID = 8;
  private static final int SLICE = 16;
  private static final int COORDINATOR = 18;
  private static final int STEP = 20;
  private static final int WAITS = 21;
  private static final int PROPOSAL_BYTES = 22;

  /** A flag of the frame's header. */
  private static final int FLAG_HAS_LOCKS = 1;

  /** In an intent, a third value of the field {@link #WAITS}. */
  private static final int NAMES_LEASES = 2;

  private TxnStep() {}

  /** A request frame. The body and the result fill their buffers. */
  public static ByteBuffer frame(int step, long group, long coordinator, long id, ByteBuffer body) {
    ByteBuffer frame = ByteBuffer.allocate(ENTRY + BODY + body.capacity());
    int payloadBytes = frame.capacity() - ClientFrame.HEADER_BYTES;
    ClientFrame.header(frame, 0, ClientCommand.TXN_STEP, 0, 0, payloadBytes, 0);
    frame.putLong(ClientFrame.HEADER_BYTES, group).putLong(ENTRY + ID, id);
    frame.putShort(ENTRY + COORDINATOR, (short) coordinator).put(ENTRY + STEP, (byte) step);
    frame.put(ENTRY + BODY - 1, (byte) ClientCommand.TXN_STEP);
    return frame.put(ENTRY + BODY, body, 0, body.capacity());
  }

  /** The frame of a {@link #PREPARE}. */
  public static ByteBuffer prepare(
      long group, int slice, long coordinator, long attempt, ByteBuffer clauses) {
    return frame(PREPARE, group, coordinator, attempt + slice, clauses)
        .putShort(ENTRY + SLICE, (short) slice);
  }

  /** The frame of a {@link #FUSED} step, whose clauses may return so many bytes. */
  public static ByteBuffer fused(
      long group, long id, ByteBuffer clauses, int resultsBound, TxnDecision decision) {
    ByteBuffer encoded = decision.encode();
    int proposalBytes = Integer.BYTES + encoded.capacity();
    ByteBuffer body = ByteBuffer.allocate(clauses.capacity() + proposalBytes);
    body.put(clauses.slice(0, clauses.capacity())).putInt(resultsBound).put(encoded.flip());
    return frame(FUSED, group, group, id, body)
        .putShort(ENTRY + PROPOSAL_BYTES, (short) proposalBytes);
  }

  /** The bytes that follow the clauses of a {@link #FUSED} step; 0 for other steps. */
  public static int proposalBytes(ByteBuffer buffer, int entry) {
    return step(buffer, entry) == FUSED ? buffer.getChar(entry + PROPOSAL_BYTES) : 0;
  }

  /** Whether a step's body begins with clauses, whose keys it may lock. */
  public static boolean hasClauses(ByteBuffer buffer, int entry) {
    return step(buffer, entry) == PREPARE || step(buffer, entry) == FUSED;
  }

  /** Lets a PREPARE wait for locked keys, instead of failing. */
  public static ByteBuffer waiting(ByteBuffer frame) {
    return frame.put(ENTRY + WAITS, (byte) 1);
  }

  /** Whether a valid request frame is a step after PREPARE, which works toward unlocking keys. */
  public static boolean unlocks(ByteBuffer frame, int offset) {
    return ClientFrame.command(frame, offset) == ClientCommand.TXN_STEP
        && step(frame, offset + ENTRY) != PREPARE;
  }

  /** Marks a PREPARE whose attempt has other intents. */
  public static void markHasLocks(ByteBuffer frame) {
    ClientFrame.addFlag(frame, 0, FLAG_HAS_LOCKS);
  }

  public static boolean hasLocks(ByteBuffer frame, int offset) {
    return ClientFrame.command(frame, offset) == ClientCommand.TXN_STEP
        && (ClientFrame.flags(frame, offset) & FLAG_HAS_LOCKS) != 0;
  }

  /** Whether a vote has seen a key whose lease may expire, which one more byte says. */
  public static boolean dependsOnLease(ByteBuffer vote) {
    return vote.capacity() > 3 * VOTE_ROW_BYTES;
  }

  /** Notes in an intent that its PREPARE had {@link EntryCodec#NAMES_LEASES}. */
  public static void markNamesLeases(ByteBuffer intent, int entry) {
    intent.put(entry + WAITS, (byte) NAMES_LEASES);
  }

  public static boolean namesLeases(ByteBuffer intent, int entry) {
    return intent.get(entry + WAITS) == NAMES_LEASES;
  }

  public static boolean waits(ByteBuffer buffer, int entry) {
    return buffer.get(entry + WAITS) != 0;
  }

  /** The slice of a valid request frame; 0 unless it is a PREPARE. */
  public static int sliceOf(ByteBuffer frame, int offset) {
    boolean isStep = ClientFrame.command(frame, offset) == ClientCommand.TXN_STEP;
    return isStep ? slice(frame, offset + ENTRY) : 0;
  }

  public static int slice(ByteBuffer buffer, int entry) {
    return buffer.getChar(entry + SLICE);
  }

  /** The random id of the attempt, plus the number of the slice. */
  public static long id(ByteBuffer buffer, int entry) {
    return buffer.getLong(entry + ID);
  }

  public static long coordinator(ByteBuffer buffer, int entry) {
    return buffer.getChar(entry + COORDINATOR);
  }

  public static int step(ByteBuffer buffer, int entry) {
    return buffer.get(entry + STEP);
  }
}
