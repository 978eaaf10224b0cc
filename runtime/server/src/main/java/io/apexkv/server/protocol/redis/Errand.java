package io.apexkv.server.protocol.redis;

/**
 * A command that may need several requests, or the same one again. It begins when all earlier
 * commands of its connection are answered, and later ones wait until it has ended.
 *
 * <p>Both methods may throw a {@link RedisError}, unless a part of the reply is written. That ends
 * the errand: further answers are dropped, and the error is the reply.
 */
interface Errand {

  /**
   * Does a small piece of work, with at most one request.
   *
   * @return false if nothing is to be done now. If no answer is owed either, the errand has ended
   */
  boolean step();

  /** Takes the answer to its oldest request. */
  void answered(AnswerReader answer);
}
