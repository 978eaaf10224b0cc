package io.apexkv.server.protocol.redis;

/** Builds a Redis command's reply from the results of its operations. */
interface RedisReply {

  /** Writes the reply. */
  void write(AnswerReader results, RespWriter out);

  static RedisReply error(RedisError error) {
    return (results, out) -> out.error(error);
  }

  static RedisReply integer(long number) {
    return (results, out) -> out.integer(number);
  }
}
