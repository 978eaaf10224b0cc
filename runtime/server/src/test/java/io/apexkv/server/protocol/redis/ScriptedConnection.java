package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.protocol.codec.Codec;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;

/** A codec between a test that is its client and the same test that is its kernel. */
public final class ScriptedConnection implements Codec.Received, Codec.RequestSink {

  final AuthState logins = new AuthState(Audit.NONE);
  private final AuthContext badge =
      new AuthContext(
          logins,
          new AuthContext.ConnectionInfo(
              RemoteCaller.at(InetAddress.getLoopbackAddress()),
              AuditEvent.EntryPoint.CLIENT,
              true,
              false,
              false));

  /** Whole frames that wait for their answers. */
  public final ArrayDeque<ByteBuffer> requests = new ArrayDeque<>();

  final Codec codec;

  /** Why the connection ends; empty if it does not. */
  public String ending = "";

  /** Whether the codec can nap, until {@link #wake}. */
  public boolean canNap;

  private boolean naps;
  private final StringBuilder replies = new StringBuilder();
  private ByteBuffer input = ByteBuffer.allocate(0);

  ScriptedConnection(RedisPort port) {
    this(new RedisCodec(port));
  }

  public ScriptedConnection(Codec codec) {
    this.codec = codec;
  }

  /** The client sends. */
  public void receive(String bytes) {
    ByteBuffer all = ByteBuffer.allocate(input.remaining() + bytes.length());
    input = all.put(input).put(bytes.getBytes(ISO_8859_1)).flip();
    deliver();
  }

  private void deliver() {
    while (ending.isEmpty()
        && !naps
        && !codec.isWaiting()
        && (size() > 0 || codec.isInCommand())
        && codec.next(this, this)) {
      // As the transport does.
    }
  }

  public void wake() {
    naps = false;
    deliver();
  }

  @Override
  public boolean nap() {
    naps = canNap;
    return naps;
  }

  /** The kernel answers the oldest request. */
  public void answer(int code, byte... payload) {
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload.length);
    int sequence = ClientFrame.sequence(requests.removeFirst(), 0);
    ClientFrame.header(frame, 0, code, 0, 1, payload.length, sequence);
    codec.answer(frame.put(ClientFrame.HEADER_BYTES, payload), 0, frame.capacity(), this);
    deliver();
  }

  /** The kernel sends the receipt of a request, counted from the oldest. */
  void receipt(int request) {
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
    int sequence = ClientFrame.sequence(List.copyOf(requests).get(request), 0);
    ClientFrame.header(frame, 0, ClientAnswer.RECEIPT, ClientFrame.FLAG_FURTHER, 1, 0, sequence);
    codec.answer(frame, 0, frame.capacity(), this);
    deliver();
  }

  public void error(String message) {
    ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + message.length());
    answer(
        ClientAnswer.ERROR,
        payload.putInt(message.length()).put(message.getBytes(ISO_8859_1)).array());
  }

  /** What was sent to the client since the last call. */
  public String replies() {
    String sent = replies.toString();
    replies.setLength(0);
    return sent;
  }

  @Override
  public int size() {
    return input.remaining();
  }

  @Override
  public int byteAt(int index) {
    return input.get(input.position() + index) & 0xFF;
  }

  @Override
  public ByteBuffer first(int count) {
    return input;
  }

  @Override
  public int offset() {
    return input.position();
  }

  @Override
  public void consume(int count) {
    input.position(input.position() + count);
  }

  @Override
  public void request(ByteBuffer frame, int offset, int length) {
    assertEquals(length, ClientFrame.lengthOf(frame, offset, length));
    requests.addLast(ByteBuffer.allocate(length).put(0, frame, offset, length));
  }

  @Override
  public void refuse(ErrorWord word, String sentence) {
    ending = sentence;
  }

  @Override
  public AuthContext badge() {
    return badge;
  }

  @Override
  public boolean isOwed() {
    return false;
  }

  @Override
  public void end() {
    ending = "QUIT";
  }

  @Override
  public void drop(String reason) {
    ending = reason;
  }

  @Override
  public void send(ByteBuffer bytes, int offset, int length) {
    for (int i = 0; i < length; i++) {
      replies.append((char) (bytes.get(offset + i) & 0xFF));
    }
  }
}
