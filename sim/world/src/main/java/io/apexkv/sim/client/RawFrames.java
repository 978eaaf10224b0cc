package io.apexkv.sim.client;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Plain commands and their answers as bytes, by the client protocol. */
public final class RawFrames {

  private static final byte[] NOTHING = {};

  private RawFrames() {}

  /**
   * A request's frame.
   *
   * @param ordered whether it has to be forwarded, and answered in its turn; else it asks for a
   *     redirect. Every second one asks for progress reports.
   */
  public static byte[] request(SimRequest request, int sequence, boolean ordered) {
    return request(request, sequence, ordered, 0);
  }

  /** The same with further flags. */
  public static byte[] request(SimRequest request, int sequence, boolean ordered, int moreFlags) {
    byte[] key = Values.key(request.key());
    boolean expects =
        request.kind() == SimRequest.Kind.CAS && request.expected() != SimRequest.ABSENT;
    byte[] expected = expects ? Values.value(request.expected()) : NOTHING;
    byte[] value = request.value() == SimRequest.ABSENT ? NOTHING : Values.value(request.value());
    int bytes =
        4
            + key.length
            + switch (request.kind()) {
              case GET, DEL -> 0;
              case PUT -> 4 + value.length;
              case CAS -> 1 + (expects ? 4 + expected.length : 0) + 4 + value.length;
            };
    int flags = (ordered ? 0 : ClientFrame.FLAG_REDIRECT) | (sequence & 1) | moreFlags;
    ByteBuffer payload = ByteBuffer.allocate(bytes);
    string(payload, key);
    if (request.kind() == SimRequest.Kind.CAS) {
      payload.put((byte) (expects ? 1 : 0));
      if (expects) {
        string(payload, expected);
      }
    }
    if (request.value() != SimRequest.ABSENT) {
      string(payload, value);
    }
    return frame(command(request), flags, sequence, payload.array());
  }

  /** The frame of any request. */
  public static byte[] frame(int command, int flags, int sequence, byte[] payload) {
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload.length);
    ClientFrame.header(frame, 0, command, flags, 0, payload.length, sequence);
    return frame.put(ClientFrame.HEADER_BYTES, payload).array();
  }

  /** A request with the flags and the sequence of another one. */
  public static byte[] inPlaceOf(ByteBuffer other, int command, byte[] payload) {
    int flags = ClientFrame.flags(other, 0);
    int sequence = ClientFrame.sequence(other, 0);
    return frame(command, flags, sequence, payload);
  }

  /** The payload of a SCAN without prefix and limit. */
  public static byte[] scan(long group, int options, byte[] from, byte[] to) {
    ByteBuffer payload =
        ByteBuffer.allocate(Long.BYTES + 1 + 4 * Integer.BYTES + from.length + to.length);
    string(payload.putLong(group).put((byte) options).putInt(0), NOTHING);
    string(payload, from);
    string(payload, to);
    return payload.array();
  }

  /** The payload of a TXN. */
  public static ByteBuffer clauses(List<Transaction.Clause> clauses) {
    int bytes = 0;
    for (Transaction.Clause clause : clauses) {
      bytes += Clauses.FIXED_BYTES + clause.key().length + clause.value().length;
    }
    ByteBuffer text = ByteBuffer.allocate(bytes);
    for (Transaction.Clause clause : clauses) {
      string(text, clause.key());
      text.put((byte) clause.section()).put((byte) clause.kind().code()).putLong(clause.number());
      string(text, clause.value());
    }
    return text.flip();
  }

  /** The string that is the payload of an answer. */
  public static byte[] string(ByteBuffer answer) {
    byte[] bytes = new byte[answer.getInt(ClientFrame.HEADER_BYTES)];
    answer.get(ClientFrame.HEADER_BYTES + 4, bytes);
    return bytes;
  }

  /** The text that is the payload of an answer. */
  public static String text(ByteBuffer answer) {
    return new String(string(answer), StandardCharsets.UTF_8);
  }

  /** The word with which the message of an error must begin. */
  public static ErrorWord errorWord(String message) {
    ErrorWord word = ErrorWord.of(message);
    if (word == null) {
      throw new Violation("client-protocol", "an error without a known word: " + message);
    }
    return word;
  }

  private static int command(SimRequest request) {
    return switch (request.kind()) {
      case GET -> ClientCommand.GET;
      case PUT -> ClientCommand.PUT;
      case DEL -> ClientCommand.DEL;
      case CAS -> ClientCommand.CAS;
    };
  }

  public static void string(ByteBuffer frame, byte[] bytes) {
    frame.putInt(bytes.length).put(bytes);
  }
}
