package io.apexkv.server.protocol.redis;

/**
 * A parsed Redis {@code HELLO [2 | 3 [AUTH user secret] [SETNAME name]]}.
 *
 * @param user the argument index of the user name; 0 if there is none
 */
record RedisHello(boolean isResp3, String name, int user) {

  /**
   * Reads the command, and changes nothing.
   *
   * @throws RedisError if it is invalid
   */
  static RedisHello of(RedisWords words, Conversation conversation) {
    boolean isResp3 = words.count() == 1 ? conversation.isResp3 : wantsResp3(words);
    String name = conversation.name;
    int user = 0;
    for (int i = 2; i < words.count(); i += 2) {
      if (words.is(i, "AUTH") && i + 2 < words.count()) {
        user = ++i;
      } else if (words.is(i, "SETNAME") && i + 1 < words.count()) {
        name = LocalCommands.name(words, i + 1);
      } else {
        throw RedisError.failed(
            "Syntax error in HELLO option '" + words.text(i, RedisCommand.QUOTED_BYTES) + "'");
      }
    }
    return new RedisHello(isResp3, name, user);
  }

  private static boolean wantsResp3(RedisWords words) {
    long version;
    try {
      version = words.number(1);
    } catch (RedisError noNumber) {
      throw RedisError.failed("Protocol version is not an integer or out of range");
    }
    if (version != 2 && version != 3) {
      throw new RedisError("NOPROTO unsupported protocol version");
    }
    return version == 3;
  }

  /** Changes the connection, and writes the reply. */
  void answer(Conversation conversation) {
    conversation.name = name;
    conversation.isResp3 = isResp3;
    conversation.port.out.useResp3(isResp3);
    ServerFacts.hello(isResp3 ? 3 : 2, conversation.id, conversation.port.out);
  }
}
