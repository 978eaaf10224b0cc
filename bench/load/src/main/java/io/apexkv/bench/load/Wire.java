package io.apexkv.bench.load;

import io.apexkv.admin.NodeDialer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import javax.net.ssl.SSLParameters;

/**
 * A protocol on one connection. A <i>slot</i>, 0 to depth - 1, stands for an open request. The wire
 * finds out to which slot an answer belongs.
 */
public interface Wire {

  /** Who is told what came. */
  interface Answers {

    /** A PUT was done. */
    void done(int slot);

    /** A GET found a value; the bytes are only good during this call. */
    void value(int slot, ByteBuffer buffer, int offset, int length);

    /** A GET found nothing. */
    default void absent(int slot) {
      failed(slot, "NOT_FOUND, but the key was written");
    }

    /** A request was not done. */
    void failed(int slot, String why);
  }

  /** Bytes that a request takes at most, and some for what the protocol says by itself. */
  int requestBytes();

  /** Bytes that an answer takes at most. */
  int answerBytes();

  /**
   * Says what a protocol says before the first request.
   *
   * @param channel connected, and blocking
   * @throws IOException with what went wrong, as a sentence
   */
  default void open(ByteChannel channel) throws IOException {}

  /** Changes what a handshake of TLS offers. */
  default void offer(SSLParameters tls) {}

  /** Sends the dialer's login, if it has one. It comes before {@link #open}. */
  default void logIn(ByteChannel channel, NodeDialer dialer) throws IOException {}

  /** Whether the protocol allows one more request now. */
  default boolean mayAsk() {
    return true;
  }

  /** Appends a PUT of the key and of a value that begins with it. */
  void put(ByteBuffer out, int slot, long key);

  /** Appends a linearizable GET. */
  void get(ByteBuffer out, int slot, long key);

  /** Appends what must follow a pipeline of requests. Called before each send. */
  default void endPipeline(ByteBuffer out) {}

  /**
   * Takes all whole answers from {@code in}, from its position on, and leaves the rest.
   *
   * @param out where to append what the protocol wants said in return
   * @throws IOException if nothing more can be understood
   */
  void read(ByteBuffer in, ByteBuffer out, Answers answers) throws IOException;
}
