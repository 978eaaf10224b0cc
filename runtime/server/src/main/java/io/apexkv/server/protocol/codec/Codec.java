package io.apexkv.server.protocol.codec;

import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.AuthContext;
import java.nio.ByteBuffer;

/**
 * The protocol of one client: turns the bytes of its connection into requests to the kernel, and
 * the kernel's answers into bytes. It does not know sockets, and the transport does not know
 * protocols.
 *
 * <p>The kernel's requests and answers are frames ({@link io.apexkv.kernel.wire.ClientFrame}). A
 * codec for another protocol sends them without flags. Then every node serves every key, and the
 * answers come in the order of the requests. The request's sequence is the codec's own, and its
 * answer echoes it: for example, it can tell what an OK means in this protocol. If the codec knows
 * an answer itself, it {@linkplain #isWaiting waits} for all earlier answers, and then sends it.
 *
 * <p>All calls come from the event loop's thread.
 */
public interface Codec {

  /**
   * Takes the next request from what was received, and gives it to the kernel. One call gives at
   * most one request, because the transport may have to stop after any.
   *
   * @return false if more bytes have to come, or these were refused
   */
  boolean next(Received in, RequestSink to);

  /** Whether it has taken a command that needs more calls of {@link #next}, also without bytes. */
  default boolean isInCommand() {
    return false;
  }

  /**
   * Whether {@link #next} must not be called before more answers have come. Meanwhile nothing is
   * read from the client.
   */
  default boolean isWaiting() {
    return false;
  }

  /** See {@link io.apexkv.kernel.Principal#isTranslated}. */
  default boolean translates() {
    return false;
  }

  /** Whether clients of this protocol may send a whole pipeline before they read any answer. */
  default boolean readsLate() {
    return false;
  }

  /**
   * Sends an answer of the kernel to the client.
   *
   * @param frame has the whole answer at {@code offset}, during this call only
   */
  void answer(ByteBuffer frame, int offset, int length, ByteSink to);

  /** Tells the client that more of an incomplete request has arrived, if the protocol can. */
  default void reportProgress(Received in, ByteSink to) {}

  /** Tells the client why its connection closes. */
  void refuse(ErrorWord word, String sentence, ByteSink to);

  /** The connection has ended. This is the last call. */
  default void closed() {}

  /** What has come from the client and was not taken yet: up to a whole pipeline. */
  interface Received {

    /** Bytes that wait. */
    int size();

    /** One of them, 0 to 255, without a copy; {@code index} is below {@link #size}. */
    int byteAt(int index);

    /**
     * The first bytes, in one buffer, where they begin at {@link #offset}. They stay there until
     * the next call of this method or of {@link #consume}. To ask for more than 64 KiB copies them.
     *
     * @param count at least 1; if fewer wait, those
     */
    ByteBuffer first(int count);

    /** Where in the buffer that {@link #first} last answered its bytes begin. */
    int offset();

    /** Takes the first bytes away. */
    void consume(int count);
  }

  /** Where requests go, and the answers that the codec knows itself. */
  interface RequestSink extends ByteSink {

    /** Gives the kernel a whole frame, which it copies. */
    void request(ByteBuffer frame, int offset, int length);

    /**
     * The bytes are invalid, and nobody can tell where the next request begins. After the answers
     * to all earlier requests, the connection closes with {@link Codec#refuse}.
     */
    void refuse(ErrorWord word, String sentence);

    /** Who the client is. A codec gives the kernel no request of a stranger but PING. */
    AuthContext badge();

    /** Whether a request of this connection waits for its answer. */
    boolean isOwed();

    /** The client wants to leave. The connection closes after all answers. */
    void end();

    /** Reads what the client has sent by now, also if it had to wait. Received bytes may move. */
    default void readMore() {}

    /** The same, but beyond the largest frame, as long as the node has buffers to spare. */
    default void readAhead() {}

    /** Lets about 5 ms pass before the next call of {@link Codec#next}; false if it can't. */
    default boolean nap() {
      return false;
    }

    /** The same, but false if the client will send nothing more. */
    default boolean napForBytes() {
      return false;
    }

    /** A command that concerns the whole cluster begins, though its requests do not show that. */
    default void administers(String command) {}

    /** Closes the connection at once, without a word. The reason goes to the log. */
    void drop(String reason);
  }

  /** Where bytes to the client go. */
  interface ByteSink {

    /** Queues a copy of these bytes. */
    void send(ByteBuffer bytes, int offset, int length);
  }
}
