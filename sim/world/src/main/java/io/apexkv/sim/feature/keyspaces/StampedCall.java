package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.world.WriteStamp;

/**
 * A request to a quorum keyspace, and what its client was told. Moments are those of its {@link
 * StampedHistory}: no two are the same.
 */
final class StampedCall {
  /** What is asked. */
  enum Verb {
    GET,
    PUT,
    DEL
  }

  /**
   * A request.
   *
   * @param value of a PUT, which no other has; else empty
   */
  record Wish(Verb verb, String key, String value) {}

  final Wish wish;
  final int node;
  final long connection;
  final long sentAt;

  /** When it got its stamp; never if it has none. */
  long answeredAt = Long.MAX_VALUE;

  boolean isFailed;
  boolean isSloppy;
  WriteStamp stamp = WriteStamp.absent(0);

  /** What a GET has found. */
  String found = "";

  StampedCall(Wish wish, int node, long connection, long sentAt) {
    this.wish = wish;
    this.node = node;
    this.connection = connection;
    this.sentAt = sentAt;
  }

  boolean isRead() {
    return wish.verb == Verb.GET;
  }

  boolean isAnswered() {
    return answeredAt != Long.MAX_VALUE;
  }

  /** Whether a quorum of copies has answered it. */
  boolean isStrict() {
    return isAnswered() && !isSloppy;
  }

  boolean endedBefore(StampedCall later) {
    return answeredAt < later.sentAt;
  }

  @Override
  public String toString() {
    String answer = (isSloppy ? "sloppy, " : "") + stamp;
    return (wish.verb + " " + wish.key + " at node " + node)
        + (" (step " + sentAt + ": ")
        + (isAnswered() ? answer : isFailed ? "failed" : "unknown")
        + ")";
  }
}
