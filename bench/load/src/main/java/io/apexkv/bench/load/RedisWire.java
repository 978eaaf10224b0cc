package io.apexkv.bench.load;

import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.clients.Answers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;

/** RESP, Redis's protocol: answers come in the order of their requests. */
public final class RedisWire implements Wire {

  private static final byte[] SET = ascii("*3\r\n$3\r\nSET\r\n$8\r\n");
  private static final byte[] GET = ascii("*2\r\n$3\r\nGET\r\n$8\r\n");
  private static final byte[] END = ascii("\r\n");

  /** The commands after each pipeline with a SET; empty if a SET's own reply is enough. */
  private final byte[] waitCommands;

  /** Slots of SETs that Redis has executed, and the next reply to WAITAOF covers. */
  private final LongQueue unconfirmed = new LongQueue();

  private boolean needsWait;
  private boolean isWaitInFlight;

  private final byte[] filler;
  private final byte[] valueHead;

  /** Slots that wait, the oldest at {@code oldest}. */
  private final int[] waiting;

  private int oldest;
  private int count;

  public RedisWire(Load load) {
    this(load, "");
  }

  /**
   * @param waitCommands inline commands that end with a WAITAOF. A PUT is then done only when the
   *     primary and a replica have synced it
   */
  public RedisWire(Load load, String waitCommands) {
    this.waitCommands = ascii(waitCommands);
    filler = new byte[load.valueBytes() - Load.KEY_BYTES];
    valueHead = ascii("\r\n$" + load.valueBytes() + "\r\n");
    waiting = new int[load.depth()];
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public int requestBytes() {
    return SET.length + Load.KEY_BYTES + valueHead.length + Load.KEY_BYTES + filler.length + 2;
  }

  @Override
  public int answerBytes() {
    return filler.length + 64 + 512;
  }

  @Override
  public void logIn(ByteChannel channel, NodeDialer dialer) throws IOException {
    if (channel.write(ByteBuffer.wrap(dialer.redisLogin())) == 0) {
      return;
    }
    ByteBuffer answer = ByteBuffer.allocate(answerBytes());
    String line = "";
    while (!line.endsWith("\n") && channel.read(answer) > 0) {
      line = new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
    }
    if (!line.startsWith("+")) {
      throw new IOException("the server refused the login: " + line.strip());
    }
  }

  @Override
  public void put(ByteBuffer out, int slot, long key) {
    out.put(SET).putLong(key).put(valueHead).putLong(key).put(filler).put(END);
    add(slot);
    needsWait = waitCommands.length > 0;
  }

  /** At most one wait is in flight, because Redis would serve several one after the other. */
  @Override
  public void endPipeline(ByteBuffer out) {
    if (needsWait && !isWaitInFlight) {
      out.put(waitCommands);
      needsWait = false;
      isWaitInFlight = true;
    }
  }

  @Override
  public void get(ByteBuffer out, int slot, long key) {
    out.put(GET).putLong(key).put(END);
    add(slot);
  }

  private void add(int slot) {
    waiting[(oldest + count++) % waiting.length] = slot;
  }

  private int take() throws IOException {
    if (count == 0) {
      throw new IOException("the server sent an answer without a request");
    }
    int slot = waiting[oldest];
    oldest = (oldest + 1) % waiting.length;
    count--;
    return slot;
  }

  @Override
  public void read(ByteBuffer in, ByteBuffer out, Answers answers) throws IOException {
    while (true) {
      int at = in.position();
      int line = lineEnd(in, at);
      if (line < 0) {
        return;
      }
      if (waitCommands.length > 0 && in.get(at) != '$') {
        if (!readWriteReply(in, line, answers)) {
          return;
        }
        continue;
      }
      switch (in.get(at)) {
        case '+' -> answers.done(take());
        case '-' -> answers.failed(take(), text(in, at + 1, line));
        case '$' -> {
          int length = Integer.parseInt(text(in, at + 1, line));
          if (length < 0) {
            answers.failed(take(), "no value, but the key was written");
          } else if (in.limit() - line < 2 + length + 2) {
            return;
          } else {
            answers.value(take(), in, line + 2, length);
            line += length + 2;
          }
        }
        default -> throw new IOException("the server sent bytes that are not RESP");
      }
      in.position(line + 2);
    }
  }

  /** Consumes the reply to a SET, WAIT or WAITAOF; false if it is incomplete. */
  private boolean readWriteReply(ByteBuffer in, int line, Answers answers) throws IOException {
    int end = line;
    switch (in.get(in.position())) {
      case '+' -> unconfirmed.addLast(take());
      case ':' -> {} // WAIT proves no fsync
      case '*' -> {
        int local = lineEnd(in, line + 2);
        end = local < 0 ? -1 : lineEnd(in, local + 2);
        if (end < 0) {
          return false;
        }
        confirm(in.get(line + 3) != '0' && in.get(local + 3) != '0', answers);
      }
      default -> throw new IOException("Redis answered " + text(in, in.position(), line));
    }
    in.position(end + 2);
    return true;
  }

  private void confirm(boolean hasMajority, Answers answers) {
    isWaitInFlight = false;
    while (!unconfirmed.isEmpty()) {
      int slot = (int) unconfirmed.removeFirst();
      if (hasMajority) {
        answers.done(slot);
      } else {
        answers.failed(slot, "WAITAOF timed out before a majority had synced");
      }
    }
  }

  /** Where the next line ends, before its CR LF; -1 if it is not whole. */
  private static int lineEnd(ByteBuffer in, int from) {
    for (int at = from; at + 1 < in.limit(); at++) {
      if (in.get(at) == '\r' && in.get(at + 1) == '\n') {
        return at;
      }
    }
    return -1;
  }

  private static String text(ByteBuffer in, int from, int until) {
    byte[] bytes = new byte[until - from];
    in.get(from, bytes);
    return new String(bytes, StandardCharsets.US_ASCII);
  }
}
