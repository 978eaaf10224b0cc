package io.apexkv.kernel.service;

/**
 * Who waits for an answer: what must be kept of a request until it can be answered. Mutable and
 * reused, so that the request path allocates nothing.
 */
final class Request {

  /** The {@link #keyHash} of a read that may see any key of its group. */
  static final long ALL_KEYS = Long.MIN_VALUE;

  /** The connection's id (above 0), or minus the node id of the peer that forwarded it. */
  long origin;

  /**
   * The number of its answer. To a peer: what the answer echoes. On a client's connection: its
   * place among the answers that come in order, or 0 if it may come at any time.
   */
  long answerNumber;

  /** Of a forwarded request: the term in which this node led when it was sent; else 0. */
  long term;

  /** The client's number, which the answer echoes to the client. */
  int sequence;

  /** The code of its command, which tells what the answer to a read has. */
  int command;

  /** Bytes that the request counts for in the bounds of what is pending. */
  int bytes;

  /** When it came, for latencies. */
  long startedNanos;

  /** Its place among all requests that this node has taken in. */
  long arrival;

  /** A hash of its key, 0 if it has none. */
  long keyHash;

  boolean forwarded() {
    return origin < 0;
  }

  /** Whether it came from a client to which answers are sent in the order of its requests. */
  boolean ordered() {
    return origin > 0 && answerNumber != 0;
  }

  int peer() {
    return (int) -origin;
  }

  void copyTo(Request target) {
    target.origin = origin;
    target.answerNumber = answerNumber;
    target.term = term;
    target.sequence = sequence;
    target.command = command;
    target.bytes = bytes;
    target.startedNanos = startedNanos;
    target.arrival = arrival;
    target.keyHash = keyHash;
  }
}
