package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The binary protocol of {@code docs/reference/wire-protocol.md}. It is also the kernel's, so
 * requests and answers pass unchanged.
 */
final class BinaryCodec implements Codec {

  /** With which each connection begins. */
  static final int FIRST_BYTE = ClientFrame.MAGIC >>> 24;

  private final int node;

  /** Of the request that was refused, as far as its header came. */
  private int refusedSequence;

  /**
   * @param node the sender of its ERROR frames
   */
  BinaryCodec(int node) {
    this.node = node;
  }

  @Override
  public boolean next(Received in, RequestSink to) {
    int available = in.size();
    ByteBuffer head = in.first(ClientFrame.HEADER_BYTES);
    int length = ClientFrame.lengthOf(head, in.offset(), available);
    if (length == ClientFrame.WRONG_MAGIC) {
      refuseMagic(head, in.offset(), Math.min(4, available), to);
      return false;
    }
    if (length == ClientFrame.OVERSIZED) {
      refuseSize(head, in.offset(), available, to);
      return false;
    }
    if (length == ClientFrame.INCOMPLETE || length > available) {
      return false;
    }
    ByteBuffer frame = in.first(length);
    to.request(frame, in.offset(), length);
    in.consume(length);
    return true;
  }

  private static void refuseMagic(ByteBuffer head, int offset, int available, RequestSink to) {
    byte[] got = new byte[available];
    head.get(offset, got);
    to.refuse(
        ErrorWord.MALFORMED,
        "a frame begins with the magic number a9ecbd10, but got " + HexFormat.of().formatHex(got));
  }

  private void refuseSize(ByteBuffer head, int offset, int available, RequestSink to) {
    if (available >= ClientFrame.HEADER_BYTES) {
      refusedSequence = ClientFrame.sequence(head, offset);
    }
    to.refuse(
        ErrorWord.TOO_LARGE,
        "a payload is at most "
            + ClientFrame.MAX_PAYLOAD_BYTES
            + " bytes, but the header says "
            + Integer.toUnsignedString(ClientFrame.payloadBytes(head, offset)));
  }

  @Override
  public void answer(ByteBuffer frame, int offset, int length, ByteSink to) {
    to.send(frame, offset, length);
  }

  @Override
  public void reportProgress(Received in, ByteSink to) {
    ByteBuffer head = in.first(ClientFrame.HEADER_BYTES);
    if (in.size() >= ClientFrame.HEADER_BYTES
        && ClientFrame.hasFlag(head, in.offset(), ClientFrame.FLAG_PROGRESS)) {
      int sequence = ClientFrame.sequence(head, in.offset());
      ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
      ClientFrame.header(
          frame, 0, ClientAnswer.PROGRESS, ClientFrame.FLAG_FURTHER, node, 0, sequence);
      to.send(frame, 0, frame.capacity());
    }
  }

  @Override
  public void refuse(ErrorWord word, String sentence, ByteSink to) {
    String message = word + ": " + sentence;
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + 4 + message.length());
    int length = ClientFrame.text(frame, 0, ClientAnswer.ERROR, node, refusedSequence, message);
    to.send(frame, 0, length);
  }
}
