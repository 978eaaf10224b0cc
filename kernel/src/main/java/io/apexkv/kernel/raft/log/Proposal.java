package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What a leader is asked to append: the kind of an entry, and its payload in up to two parts. So a
 * client's bytes go from its frame straight into the log, behind a head that the frame lacks.
 */
public final class Proposal {

  private static final ByteBuffer NO_HEAD = ByteBuffer.allocate(0);

  private int kind;
  private int flags;
  private boolean isCleanup;
  private ByteBuffer head;
  private ByteBuffer rest;
  private int offset;
  private int length;

  /** Zeros that stand within the range, behind so many of its bytes. */
  private int paddingBytes;

  private int paddingAt;

  /** A {@link EntryCodec#NOOP}, until it is set. */
  public Proposal() {
    kind = EntryCodec.NOOP;
    head = NO_HEAD;
    rest = NO_HEAD;
  }

  /** A configuration with these rows. */
  public static Proposal of(List<Row> rows) {
    ByteBuffer payload = ByteBuffer.allocate(rows.size() * Configuration.ROW_BYTES);
    Configuration.putRows(rows, payload, 0);
    return new Proposal().set(EntryCodec.CONFIGURATION, payload, 0, payload.capacity());
  }

  /** A NOOP that continues a TTL reset, if one is pending. */
  public static Proposal ttlResetStep() {
    ByteBuffer payload = ByteBuffer.allocate(Long.BYTES).putLong(0, EntryCodec.RESET_STEP);
    return new Proposal().set(EntryCodec.NOOP, payload, 0, Long.BYTES);
  }

  /** A {@link EntryCodec#JUMP}. */
  public static Proposal jump(long wallMillis, long sureVersion) {
    ByteBuffer payload = ByteBuffer.allocate(EntryCodec.JUMP_BYTES);
    payload.putLong(0, wallMillis).putLong(Long.BYTES, sureVersion);
    return new Proposal().set(EntryCodec.JUMP, payload, 0, EntryCodec.JUMP_BYTES);
  }

  /** The payload is a range, which is copied when the entry is appended. */
  public Proposal set(int newKind, ByteBuffer payload, int payloadOffset, int payloadBytes) {
    return set(newKind, NO_HEAD, payload, payloadOffset, payloadBytes);
  }

  /** The payload is a whole buffer and then a range; both are copied likewise. */
  public Proposal set(
      int newKind, ByteBuffer newHead, ByteBuffer newRest, int restOffset, int restBytes) {
    kind = newKind;
    flags = 0;
    isCleanup = false;
    head = newHead;
    rest = newRest;
    offset = restOffset;
    length = restBytes;
    return pad(restBytes, 0);
  }

  /**
   * Inserts zeros behind the first bytes of the range. They cost nothing if the entry is refused.
   */
  public Proposal pad(int behindBytes, int zeros) {
    paddingAt = behindBytes;
    paddingBytes = zeros;
    return this;
  }

  /** Gives the entry {@linkplain EntryCodec#flags flags}, until it is set again. */
  public Proposal flags(int newFlags) {
    flags = newFlags;
    return this;
  }

  /** Marks the entry as one that changes no client's key, until it is set again. */
  public void markAsCleanup() {
    isCleanup = true;
  }

  /** Whether the entry may change keys or sessions, other than by expiry or cleanup. */
  public boolean isWrite() {
    return !isCleanup && kind != EntryCodec.NOOP && kind != EntryCodec.CHECK;
  }

  public int flags() {
    return flags;
  }

  /** One of {@link EntryCodec}. */
  public int kind() {
    return kind;
  }

  /** Bytes of the payload. */
  public int payloadBytes() {
    return head.capacity() + length + paddingBytes;
  }

  /** Writes the payload. */
  void putPayload(ByteBuffer target, int at) {
    Bytes.copy(head, 0, target, at, head.capacity());
    Bytes.copy(rest, offset, target, at + head.capacity(), paddingAt);
    if (paddingAt < length + paddingBytes) {
      int padding = at + head.capacity() + paddingAt;
      Bytes.zero(target, padding, paddingBytes);
      Bytes.copy(rest, offset + paddingAt, target, padding + paddingBytes, length - paddingAt);
    }
  }
}
