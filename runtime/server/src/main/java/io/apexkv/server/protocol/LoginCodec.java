package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.LoginFailure;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Adds authentication to the binary protocol's codec. It handles AUTH itself, so that no secret
 * reaches the kernel or its recording, and it rejects clients that lack a required login.
 */
final class LoginCodec implements Codec {

  private static final int COMMAND_AT = 4;
  private static final ByteBuffer MEMBER_LOGIN = ByteBuffer.wrap(ClientFrame.memberAnnouncement());

  private final BinaryCodec inner;
  private final int node;

  /** The pending login of the AUTH frame at the head of the input. */
  private AuthContext.@Nullable Attempt attempt;

  /**
   * @param node the sender of its answers
   */
  LoginCodec(int node) {
    inner = new BinaryCodec(node);
    this.node = node;
  }

  @Override
  public boolean next(Received in, RequestSink to) {
    int command = in.size() > COMMAND_AT ? in.byteAt(COMMAND_AT) : ClientCommand.PING;
    if (command == ClientCommand.AUTH) {
      return logIn(in, to);
    }
    if (command == ClientCommand.PING && isMemberLogin(in)) {
      in.consume(MEMBER_LOGIN.capacity());
      to.badge().becomeMember();
      return true;
    }
    if (command != ClientCommand.PING && to.badge().mustAuthenticate()) {
      to.badge().auditDenial(AuthContext.NEEDS_LOGIN);
      to.refuse(ErrorWord.REFUSED, to.badge().loginRequest());
      return false;
    }
    return inner.next(in, to);
  }

  private static boolean isMemberLogin(Received in) {
    int length = MEMBER_LOGIN.capacity();
    return in.size() >= length && in.first(length).slice(in.offset(), length).equals(MEMBER_LOGIN);
  }

  private boolean logIn(Received in, RequestSink to) {
    int length = ClientFrame.lengthOf(in.first(ClientFrame.HEADER_BYTES), in.offset(), in.size());
    if (length < ClientFrame.HEADER_BYTES || length > in.size()) {
      return inner.next(in, to); // it waits for the rest, or refuses the bytes
    }
    if (to.isOwed()) {
      return to.nap();
    }
    ByteBuffer frame = in.first(length).slice(in.offset(), length);
    if (attempt == null) {
      String name = string(frame.position(ClientFrame.HEADER_BYTES));
      String secret = string(frame);
      if (name == null || secret == null || frame.hasRemaining()) {
        to.refuse(ErrorWord.MALFORMED, "AUTH has a name, which may be empty, and a secret");
        return false;
      }
      attempt = to.badge().logIn(name, secret);
    }
    if (!attempt.isDone()) {
      return to.nap();
    }
    LoginFailure refusal = attempt.finish();
    attempt = null;
    if (refusal != null) { // pipelined requests must not run as another user
      to.refuse(refusal.isTemporary() ? ErrorWord.BUSY : ErrorWord.REFUSED, refusal.message());
      return false;
    }
    int sequence = ClientFrame.sequence(frame, 0);
    in.consume(length);
    if (sequence != 0) {
      ByteBuffer ok = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
      ClientFrame.header(ok, 0, ClientAnswer.OK, 0, node, 0, sequence);
      to.send(ok, 0, ok.capacity());
    }
    return true;
  }

  /** Reads a length-prefixed string; null if the frame is too short. */
  private static @Nullable String string(ByteBuffer frame) {
    int length = frame.remaining() < Integer.BYTES ? -1 : frame.getInt();
    if (length < 0 || length > frame.remaining()) {
      return null;
    }
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public void answer(ByteBuffer frame, int offset, int length, ByteSink to) {
    inner.answer(frame, offset, length, to);
  }

  @Override
  public void reportProgress(Received in, ByteSink to) {
    inner.reportProgress(in, to);
  }

  @Override
  public void refuse(ErrorWord word, String sentence, ByteSink to) {
    inner.refuse(word, sentence, to);
  }
}
