package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;

/**
 * RESP2, RESP3 and the text protocol of {@code docs/reference/redis.md}. Each command tells its
 * protocol: an array or a line with CR LF is Redis', and a line with LF alone is text.
 *
 * <p>A command that needs one request, once, is sent as it comes. The request's sequence tells the
 * form of its reply, so nothing is kept or allocated for it. The kernel keeps their {@linkplain
 * ClientFrame#FLAG_IN_ORDER order}.
 *
 * <p>Every other command <em>takes its turn</em>: it stays in the input until all earlier commands
 * are answered. Later ones stay there until it has ended. So no command overtakes another.
 */
public final class RedisCodec implements Codec {

  /** SET with all of its options has no more. */
  private static final int WORDS_OF_ONE_KEY = 7;

  private static final ByteBuffer MEMBER_LINE =
      ByteBuffer.wrap(ClientFrame.memberAnnouncementLine());

  private final RedisPort port;
  private final Conversation talk;
  private final CommandFramer framer = new CommandFramer();

  /** Of the first command in the input. */
  private int commandBytes;

  /** Null unless that command is long. */
  private @Nullable LargeCommandBuffer longCommand;

  /** Null when it is known that the connection's lines of text are meant as such. */
  private @Nullable RedisPipeDetector pipe = new RedisPipeDetector();

  private boolean isText;
  private boolean hasHadCommand;
  private boolean isHttp;
  private boolean isWaiting;

  /** The connection ends, and gets no more replies. */
  private boolean isDropped;

  private @Nullable Errand errand;

  /** Why the errand has ended early. */
  private @Nullable RedisError failure;

  public RedisCodec(RedisPort port) {
    this.port = port;
    this.talk = new Conversation(port, this::drop);
  }

  /** Whether a connection that begins with this byte is one of Redis or text. */
  public static boolean beginsWith(int firstByte) {
    return (firstByte >= ' ' && firstByte <= '~') || (firstByte >= '\t' && firstByte <= '\r');
  }

  @Override
  public boolean next(Received in, RequestSink to) {
    talk.use(to);
    port.out.begin(to, talk.isResp3);
    boolean goesOn = errand == null ? takeCommand(in, to) : step(errand, in, to);
    port.out.flush();
    return goesOn;
  }

  private boolean takeCommand(Received in, RequestSink to) {
    talk.failedWatch.before();
    try {
      commandBytes = framer.length(longCommand == null ? in : longCommand);
      boolean isWhole = commandBytes != CommandFramer.INCOMPLETE;
      int newBytes = isWhole ? commandBytes : in.size();
      boolean isLong = longCommand != null || newBytes > LargeCommandBuffer.MIN_BYTES;
      boolean mayBeHeavy =
          isLong || (isWhole && (talk.multi.isOpen() || framer.words() > WORDS_OF_ONE_KEY));
      if (mayBeHeavy && !talk.place.mayTake(newBytes) && to.nap()) {
        return true;
      }
      if (isLong && longCommand == null) {
        longCommand = new LargeCommandBuffer(in, talk.account);
      }
      if (!isWhole) {
        return longCommand != null && longCommand.move(longCommand.size());
      }
      if (!hasHadCommand && longCommand == null && takeMemberAnnouncement(in, to)) {
        return true;
      }
      split(longCommand == null ? in : longCommand);
    } catch (RedisError invalid) {
      to.refuse(ErrorWord.MALFORMED, invalid.sentence());
      return false;
    }
    if (isText && pipe != null && port.words.count() > 0) {
      lookForPipe(pipe, in, to);
      return true;
    }
    talk.isPipelining =
        talk.isOwed() || (longCommand == null ? in : longCommand).size() > commandBytes;
    if (port.words.count() > 0 && !request(port.words)) {
      if (talk.isOwed()) {
        isWaiting = true;
        return true;
      }
      begin(port.words);
    }
    (longCommand == null ? in : longCommand).consume(commandBytes);
    longCommand = null;
    framer.reset();
    while (errand instanceof CommandBatch batch && isNextTakenBy(batch, in)) {
      in.consume(commandBytes);
    }
    afterCommand(in, to);
    return true;
  }

  private boolean isNextTakenBy(CommandBatch batch, Received in) {
    if (in.size() == 0 || in.byteAt(0) != '*') {
      return false;
    }
    try {
      commandBytes = framer.length(in);
      if (commandBytes == CommandFramer.INCOMPLETE || commandBytes > CommandBatch.MAX_BYTES) {
        return false;
      }
      split(in);
      return port.words.count() > 0 && batch.add(port.words);
    } catch (RedisError invalid) {
      return false; // it gets the error in its turn
    } finally {
      framer.reset();
    }
  }

  private boolean takeMemberAnnouncement(Received in, RequestSink to) {
    if (commandBytes != MEMBER_LINE.capacity()
        || !in.first(commandBytes).slice(in.offset(), commandBytes).equals(MEMBER_LINE)) {
      return false;
    }
    to.badge().becomeMember();
    port.out.ok();
    in.consume(commandBytes);
    framer.reset();
    return true;
  }

  /** Before the first line of text. Of such a pipe, only the ECHO at its end runs. */
  private void lookForPipe(RedisPipeDetector lines, Received in, RequestSink to) {
    switch (lines.detect(
        in, to, in.size() > commandBytes || RedisPipeDetector.isAmbiguous(port.words))) {
      case WAIT -> {}
      case TEXT -> pipe = null;
      case PIPE -> {
        isWaiting = talk.isOwed();
        if (isWaiting) {
          return;
        }
        port.out.error(RedisError.failed(RedisPipeDetector.ERROR_MESSAGE));
        talk.multi.discard();
        in.consume(in.size() - RedisPipeDetector.ECHO_BYTES);
        framer.reset();
      }
    }
  }

  /** Puts the first command, which is whole, into the port's words. */
  private void split(Received in) {
    ByteBuffer bytes = in.first(commandBytes);
    int offset = in.offset();
    isText = commandBytes == 1 || bytes.get(offset + commandBytes - 2) != '\r';
    if (bytes.get(offset) == '*') {
      port.words.splitArray(bytes, offset, commandBytes);
    } else {
      splitLine(bytes, offset);
    }
    hasHadCommand |= port.words.count() > 0;
  }

  private void splitLine(ByteBuffer bytes, int offset) {
    refuseIfHttp(!hasHadCommand && HttpOnPort.isRequestLine(bytes, offset, commandBytes));
    if (isText) {
      TextCommands.split(bytes, offset, commandBytes - 1, port.words);
    } else {
      port.inline.split(bytes, offset, commandBytes - 2, port.words);
    }
    refuseIfHttp(port.words.count() > 0 && HttpOnPort.isSignOfHttp(port.words));
  }

  private void refuseIfHttp(boolean isSo) {
    if (isSo) {
      isHttp = true;
      throw RedisError.failed(HttpOnPort.SENTENCE);
    }
  }

  private boolean request(RedisWords words) {
    if (talk.multi.isOpen()) {
      return false;
    }
    return isText ? requestText(words) : RedisCommands.request(words, talk);
  }

  private boolean requestText(RedisWords words) {
    try {
      RedisAuthorizer.requireText(words, talk);
    } catch (RedisError refused) {
      return false; // it gets the error in its turn
    }
    return TextCommands.request(words, talk);
  }

  private void begin(RedisWords words) {
    try {
      errand = isText ? beginText(words) : RedisCommands.begin(words, talk);
    } catch (RedisError refused) {
      if (refused.isOfRights()) {
        talk.sink().badge().auditDenial(refused.sentence());
      }
      write(refused, isText);
    }
    if (errand == null) {
      talk.releaseErrand();
    }
  }

  private @Nullable Errand beginText(RedisWords words) {
    if (talk.multi.isOpen()) {
      talk.multi.spoil();
      throw RedisError.failed("after MULTI, a line must end with CR LF");
    }
    RedisAuthorizer.requireText(words, talk);
    if (words.is(0, "AUTH")) {
      return RedisLogin.auth(words, talk, () -> port.out.textLine("OK"));
    }
    if (TextCommands.isPing(words)) {
      port.out.textLine("PONG");
      return null;
    }
    return TextCommands.isSelect(words)
        ? SelectErrand.begin(words, talk, /* isText= */ true)
        : TextCommands.keys(words, talk);
  }

  private boolean step(Errand current, Received in, RequestSink to) {
    try {
      if (failure == null && current.step()) {
        return true;
      }
    } catch (RedisError failed) {
      failure = failed;
    }
    if (talk.isOwed()) {
      isWaiting = true;
      return true;
    }
    if (failure != null) {
      write(failure, isText);
      failure = null;
    }
    errand = null;
    talk.releaseErrand();
    afterCommand(in, to);
    return true;
  }

  private void afterCommand(Received in, RequestSink to) {
    if (errand == null) {
      talk.place.leaveIfSmall();
    }
    if (errand == null && !talk.multi.isOpen()) {
      talk.failedWatch.after(in, to);
    }
  }

  @Override
  public boolean isInCommand() {
    return errand != null;
  }

  @Override
  public boolean isWaiting() {
    return isWaiting || isDropped;
  }

  @Override
  public boolean translates() {
    return true;
  }

  /** redis-py and Jedis do. */
  @Override
  public boolean readsLate() {
    return true;
  }

  @Override
  public void answer(ByteBuffer frame, int offset, int length, ByteSink to) {
    if (ClientFrame.command(frame, offset) == ClientAnswer.RECEIPT) {
      return;
    }
    ReplyForm form = talk.answered(ClientFrame.sequence(frame, offset));
    isWaiting &= talk.isOwed();
    if (isDropped || failure != null) {
      return;
    }
    AnswerReader answer = port.answer;
    answer.open(frame, offset, length);
    port.out.begin(to, talk.isResp3);
    if (errand != null) {
      tell(errand, answer);
    } else if (answer.isFailure()) {
      write(answer.pipelinedFailure(), form.isText());
    } else {
      form.write(answer, port.out);
    }
    port.out.flush();
  }

  private void tell(Errand current, AnswerReader answer) {
    try {
      current.answered(answer);
    } catch (RedisError failed) {
      failure = failed;
    }
  }

  private void write(RedisError error, boolean asText) {
    if (asText) {
      port.out.textLine(error.textLine());
    } else {
      port.out.error(error);
    }
  }

  @Override
  public void refuse(ErrorWord word, String sentence, ByteSink to) {
    if (talk.isOwed() || errand != null) {
      return; // the client would take an error for the reply to a write that may be applied
    }
    port.out.begin(to, talk.isResp3);
    if (isHttp) {
      port.out.raw(HttpOnPort.ANSWER);
    } else {
      String said = word == ErrorWord.BUSY ? "max number of clients reached" : sentence;
      write(RedisError.failed(said), isText);
    }
    port.out.flush();
  }

  private void drop(String reason) {
    closed();
    talk.sink().drop(reason);
  }

  @Override
  public void closed() {
    isDropped = true;
    errand = null;
    longCommand = null;
    talk.releaseAll();
  }
}
