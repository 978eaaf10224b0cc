package io.apexkv.maelstrom;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The kernel's commands as client frames ({@code docs/reference/wire-protocol.md}), without a
 * session and without flags: a node that does not lead forwards them. The sequence comes back in
 * the answer.
 */
final class Command {

  private Command() {}

  static ByteBuffer get(int sequence, String key) {
    return frame(sequence, ClientCommand.GET, string(key));
  }

  static ByteBuffer put(int sequence, String key, String value) {
    return frame(sequence, ClientCommand.PUT, string(key), string(value));
  }

  /**
   * Sets the value if the key holds what is expected.
   *
   * @param expected null if the key must be absent
   */
  static ByteBuffer compareAndSet(
      int sequence, String key, @Nullable String expected, String value) {
    byte[] present = {(byte) (expected == null ? 0 : 1)};
    byte[] wanted = expected == null ? new byte[0] : string(expected);
    return frame(sequence, ClientCommand.CAS, string(key), present, wanted, string(value));
  }

  /** A transaction without comparisons. */
  static ByteBuffer transaction(List<byte[]> clauses) {
    return frame(0, ClientCommand.TXN, clauses.toArray(byte[][]::new));
  }

  /** An operation of a {@link #transaction}. */
  static byte[] clause(ClauseKind kind, String key, String value) {
    byte[] before = string(key);
    byte[] after = string(value);
    ByteBuffer clause = ByteBuffer.allocate(before.length + 2 + Long.BYTES + after.length);
    clause.put(before).put((byte) Clauses.THEN).put((byte) kind.code()).putLong(0).put(after);
    return clause.array();
  }

  /** Takes the next result of a transaction; returns its value, or null if it has none. */
  static @Nullable String nextResult(ByteBuffer results) {
    int code = results.get();
    if (code == ResultCodes.NUMBER || code == ResultCodes.ITEM) {
      results.position(results.position() + 2 * Long.BYTES);
    }
    return code == ResultCodes.ITEM ? nextString(results) : null;
  }

  /** The string that is the payload of an answer. */
  static String payload(ByteBuffer answer) {
    return nextString(answer.duplicate().position(ClientFrame.HEADER_BYTES));
  }

  private static String nextString(ByteBuffer source) {
    byte[] bytes = new byte[source.getInt()];
    source.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static byte[] string(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array();
  }

  private static ByteBuffer frame(int sequence, int command, byte[]... parts) {
    int payload = 0;
    for (byte[] part : parts) {
      payload += part.length;
    }
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload);
    ClientFrame.header(frame, 0, command, 0, 0, payload, sequence);
    frame.position(ClientFrame.HEADER_BYTES);
    for (byte[] part : parts) {
      frame.put(part);
    }
    return frame.flip();
  }
}
