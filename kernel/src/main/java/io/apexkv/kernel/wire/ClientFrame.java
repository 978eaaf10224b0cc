package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The header of a client frame, of either direction: see {@code docs/reference/wire-protocol.md}.
 *
 * <pre>
 *   magic u32 · command u8 · flags u8 · sender u16 · length u32 (payload) · sequence u32
 * </pre>
 *
 * All methods take the offset of the header in a big-endian buffer.
 */
public final class ClientFrame {

  /** First four bytes of every frame; the first one tells a client from a peer on the same port. */
  public static final int MAGIC = 0xA9ECBD10;

  /** Bytes of a header. */
  public static final int HEADER_BYTES = 16;

  /** Longest payload, in bytes. */
  public static final int MAX_PAYLOAD_BYTES = 2 << 20;

  /** Flag: while the request arrives slowly, the client wants {@link ClientAnswer#PROGRESS}. */
  public static final int FLAG_PROGRESS = 1;

  /**
   * Flag: the client wants a REDIRECT from a node that does not lead, and takes answers in any
   * order. A request without it is forwarded, and answered in its turn.
   */
  public static final int FLAG_REDIRECT = 2;

  /**
   * Flag of GET, GET_ITEM and MVCC reads: a follower may serve it from its own replica,
   * linearizably.
   */
  public static final int FLAG_REPLICA = 4;

  /**
   * Flag of GET, GET_ITEM and MVCC reads: a voter may serve it at once from its replica, however
   * old.
   */
  public static final int FLAG_STALE = 8;

  /**
   * Flag that only a node sets, before it forwards a transaction: see {@link
   * EntryCodec#NAMES_LEASES}.
   */
  public static final int FLAG_NAMES_LEASES = 16;

  /**
   * The node may omit the value. It answers a GET with the length in an INDEX, a GET_ITEM with
   * version and length in RESULTS, and a GET in IN_KEYSPACE with only the stamp.
   */
  public static final int FLAG_LENGTH = 32;

  /**
   * Flag of GET, PUT, DEL and TXN: later requests do not wait for its answer, so nobody could send
   * it again in its turn. With several partitions, it may get a {@link ClientAnswer#RECEIPT}.
   */
  public static final int FLAG_PIPELINED = 64;

  /**
   * Flag of {@linkplain ClientCommand#mayBeDirected some commands}: the request is for the server
   * in its sender field.
   */
  public static final int FLAG_DIRECTED = 128;

  /**
   * Flag beside {@link #FLAG_PIPELINED}: the request takes effect after all earlier ones of its
   * connection. The node keeps that order, and sends the client no receipt.
   */
  public static final int FLAG_IN_ORDER = 128;

  /** The flags that only reads of a key may have, and only one of them. */
  public static final int READ_FLAGS = FLAG_REPLICA | FLAG_STALE;

  /** The flags that a request may have. */
  public static final int KNOWN_FLAGS = READ_FLAGS | FLAG_REDIRECT | FLAG_PROGRESS;

  /**
   * Flag of answers: the request has had its answer, and this is a further one. It can come at any
   * time. Only WATCH has further answers. RECEIPT and PROGRESS have this flag too, but precede
   * their answer.
   */
  public static final int FLAG_FURTHER = 1;

  /** Answer of {@link #lengthOf}: fewer bytes than the length field ends at have come. */
  public static final int INCOMPLETE = 0;

  /** Answer of {@link #lengthOf}: the first bytes are not {@link #MAGIC}; framing is lost. */
  public static final int WRONG_MAGIC = -1;

  /** Answer of {@link #lengthOf}: a payload over {@link #MAX_PAYLOAD_BYTES}; framing is lost. */
  public static final int OVERSIZED = -2;

  private static final int MEMBER_SENDER = 0xFFFF;

  private static final int COMMAND = 4;
  private static final int FLAGS = 5;
  private static final int SENDER = 6;
  private static final int LENGTH = 8;
  private static final int SEQUENCE = 12;

  private ClientFrame() {}

  /**
   * Bytes of the whole frame that begins at {@code offset}, as soon as {@code available} bytes tell
   * it; else one of {@link #INCOMPLETE}, {@link #WRONG_MAGIC}, {@link #OVERSIZED}.
   */
  public static int lengthOf(ByteBuffer buffer, int offset, int available) {
    for (int i = 0; i < Math.min(4, available); i++) {
      if (buffer.get(offset + i) != (byte) (MAGIC >>> (24 - 8 * i))) {
        return WRONG_MAGIC;
      }
    }
    if (available < SEQUENCE) {
      return INCOMPLETE;
    }
    int payloadBytes = buffer.getInt(offset + LENGTH);
    return payloadBytes < 0 || payloadBytes > MAX_PAYLOAD_BYTES
        ? OVERSIZED
        : HEADER_BYTES + payloadBytes;
  }

  /** The command or answer, 0 to 255. */
  public static int command(ByteBuffer buffer, int offset) {
    return buffer.get(offset + COMMAND) & 0xFF;
  }

  /** The flags, 0 to 255. */
  public static int flags(ByteBuffer buffer, int offset) {
    return buffer.get(offset + FLAGS) & 0xFF;
  }

  public static boolean hasFlag(ByteBuffer buffer, int offset, int flag) {
    return (flags(buffer, offset) & flag) != 0;
  }

  /** Adds a flag. */
  public static void addFlag(ByteBuffer buffer, int offset, int flag) {
    buffer.put(offset + FLAGS, (byte) (flags(buffer, offset) | flag));
  }

  /** The error for a request whose flags are unknown or do not fit its command; else null. */
  public static @Nullable String flagsProblem(ByteBuffer buffer, int offset) {
    int flags = flags(buffer, offset);
    int command = command(buffer, offset);
    boolean mayOmitValue =
        command == ClientCommand.GET
            || command == ClientCommand.GET_ITEM
            || command == ClientCommand.IN_KEYSPACE;
    boolean mayBePipelined =
        (flags & (READ_FLAGS | FLAG_REDIRECT)) == 0
            && (command == ClientCommand.GET
                || command == ClientCommand.PUT
                || command == ClientCommand.DEL
                || command == ClientCommand.TXN);
    int ownFlags = (mayOmitValue ? FLAG_LENGTH : 0) | (mayBePipelined ? FLAG_PIPELINED : 0);
    ownFlags |=
        ClientCommand.mayBeDirected(command) && sender(buffer, offset) != 0 ? FLAG_DIRECTED : 0;
    ownFlags |= mayBePipelined && (flags & FLAG_PIPELINED) != 0 ? FLAG_IN_ORDER : 0;
    if ((flags & ~KNOWN_FLAGS & ~ownFlags) != 0) {
      return "UNSUPPORTED: a flag is unknown, or not for this command";
    }
    boolean isRead = command == ClientCommand.GET || command == ClientCommand.GET_ITEM;
    int readFlags = flags & READ_FLAGS;
    boolean isMvcc =
        command == ClientCommand.HISTORY_READ || command == ClientCommand.HISTORY_WRITE;
    return readFlags == READ_FLAGS || (readFlags != 0 && !isRead && !isMvcc)
        ? "UNSUPPORTED: flag 4 (replica) or 8 (stale) is for reads of keys, and only one of them"
        : null;
  }

  /** The sender's node id; in a request 0, or the server of {@link #FLAG_DIRECTED}. */
  public static int sender(ByteBuffer buffer, int offset) {
    return buffer.getShort(offset + SENDER) & 0xFFFF;
  }

  /** Bytes of the payload. */
  public static int payloadBytes(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset + LENGTH);
  }

  /** The number that correlates an answer with its request. */
  public static int sequence(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset + SEQUENCE);
  }

  /** Writes a header; the payload follows it at {@code offset + HEADER_BYTES}. */
  public static void header(
      ByteBuffer buffer,
      int offset,
      int command,
      int flags,
      int sender,
      int payloadBytes,
      int sequence) {
    Check.that(
        payloadBytes >= 0 && payloadBytes <= MAX_PAYLOAD_BYTES,
        "a payload is within its bound",
        payloadBytes);
    buffer.putInt(offset, MAGIC);
    buffer.put(offset + COMMAND, (byte) command);
    buffer.put(offset + FLAGS, (byte) flags);
    buffer.putShort(offset + SENDER, (short) sender);
    buffer.putInt(offset + LENGTH, payloadBytes);
    buffer.putInt(offset + SEQUENCE, sequence);
  }

  /** The frame with which a server's own clients begin: a marked PING. */
  public static byte[] memberAnnouncement() {
    ByteBuffer ping = ByteBuffer.allocate(HEADER_BYTES);
    header(ping, 0, ClientCommand.PING, FLAG_REDIRECT, MEMBER_SENDER, 0, 0);
    return ping.array();
  }

  /**
   * The {@link #memberAnnouncement} before Redis commands, between a space and CR LF. The space
   * selects that protocol.
   */
  public static byte[] memberAnnouncementLine() {
    return ByteBuffer.allocate(HEADER_BYTES + 3)
        .put((byte) ' ')
        .put(memberAnnouncement())
        .put((byte) '\r')
        .put((byte) '\n')
        .array();
  }

  /**
   * An AUTH with sequence 0, which gets no answer if it succeeds.
   *
   * @param user may be empty if the secret is a token
   */
  public static byte[] login(String user, String secret) {
    byte[] name = user.getBytes(StandardCharsets.UTF_8);
    byte[] proof = secret.getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame =
        ByteBuffer.allocate(HEADER_BYTES + 2 * Integer.BYTES + name.length + proof.length);
    header(frame, 0, ClientCommand.AUTH, FLAG_REDIRECT, 0, frame.capacity() - HEADER_BYTES, 0);
    frame.position(HEADER_BYTES);
    return frame.putInt(name.length).put(name).putInt(proof.length).put(proof).array();
  }

  /**
   * Writes an answer whose payload is one string of ASCII characters.
   *
   * @return bytes of the whole frame
   */
  public static int text(
      ByteBuffer buffer, int offset, int answer, int sender, int sequence, String text) {
    int length = text.length();
    header(buffer, offset, answer, 0, sender, 4 + length, sequence);
    buffer.putInt(offset + HEADER_BYTES, length);
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      buffer.put(offset + HEADER_BYTES + 4 + i, (byte) (c < 0x80 ? c : '?'));
    }
    return HEADER_BYTES + 4 + length;
  }

  /** The text of an ERROR frame of this length. */
  public static String textOf(ByteBuffer frame, int offset, int length) {
    byte[] text = new byte[Math.max(0, length - HEADER_BYTES - Integer.BYTES)];
    frame.get(offset + length - text.length, text);
    return new String(text, StandardCharsets.US_ASCII);
  }
}
