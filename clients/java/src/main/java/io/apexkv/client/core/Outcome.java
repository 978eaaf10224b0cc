package io.apexkv.client.core;

/**
 * How a request ended. Everything but {@link Failed} and {@link Unknown} is a definite answer.
 *
 * <p>A write is FAILED only if it was never sent, or if each time it was sent the answer was an
 * error which says that the request was not applied and never will be. Without a definite answer it
 * is otherwise UNKNOWN. A read changes nothing, so it is never UNKNOWN.
 */
public sealed interface Outcome
    permits Outcome.Done,
        Outcome.Value,
        Outcome.Item,
        Outcome.NotFound,
        Outcome.CasFailed,
        TransactionResult,
        Page,
        Stamped,
        Outcome.Pong,
        Outcome.Index,
        Outcome.Measured,
        Outcome.Described,
        Outcome.Failed,
        Outcome.Unknown {

  /** A PUT, DEL or CAS was applied. */
  record Done() implements Outcome {}

  /** A GET found this value. */
  final class Value implements Outcome {
    private final byte[] bytes;

    /** Takes the bytes over. */
    public Value(byte[] bytes) {
      this.bytes = bytes;
    }

    /** The value; the caller's own. */
    public byte[] bytes() {
      return bytes;
    }
  }

  /**
   * A GET_ITEM found this.
   *
   * @param value the value; the caller's own
   * @param version the log index at which the value was set; it only grows
   * @param created the log index at which the key was created
   */
  record Item(byte[] value, long version, long created) implements Outcome {}

  /** The key of a GET is absent, or there was nothing to delete. */
  record NotFound() implements Outcome {}

  /** The key of a CAS did not hold what was expected; nothing was changed. */
  record CasFailed() implements Outcome {}

  /** A PING was answered. */
  record Pong() implements Outcome {}

  /** A READ_INDEX was answered. Only watches send it. */
  record Index(long index) implements Outcome {}

  /** A METRICS was answered. */
  record Measured(NodeMetrics metrics) implements Outcome {}

  /** A DESCRIBE was answered. */
  record Described(ClusterDescription description) implements Outcome {}

  /**
   * Certainly not applied, now and ever.
   *
   * @param message {@code WORD: sentence}; the word is an {@link io.apexkv.kernel.wire.ErrorWord}
   *     or TIMEOUT, CLOSED, or the status of a transaction that changed nothing, such as FENCED
   */
  record Failed(String message) implements Outcome {}

  /**
   * Nobody can say whether it was or will be applied.
   *
   * @param message {@code WORD: sentence}; the word is an {@link io.apexkv.kernel.wire.ErrorWord}
   *     or TIMEOUT, CLOSED, DISCONNECTED
   */
  record Unknown(String message) implements Outcome {}
}
