package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.LoginFailure;
import io.apexkv.server.access.Secrets;
import java.nio.charset.StandardCharsets;

/** Runs Redis' AUTH, and HELLO with its AUTH option. */
final class RedisLogin implements Errand {

  private final Conversation conversation;
  private final Runnable reply;
  private AuthContext.@Nullable Attempt attempt;

  /**
   * @param name the argument index of the user name, or 0
   * @param reply writes the reply on success
   */
  private RedisLogin(
      Conversation conversation, RedisWords words, int name, int secret, Runnable reply) {
    this.conversation = conversation;
    this.reply = reply;
    String user = name == 0 ? "" : text(words, name);
    attempt = conversation.sink().badge().logIn(user, text(words, secret));
  }

  /** {@code AUTH token}, or {@code AUTH user secret}. */
  static Errand auth(RedisWords words, Conversation conversation, Runnable reply) {
    if (words.count() != 2 && words.count() != 3) {
      throw RedisError.syntax();
    }
    return new RedisLogin(conversation, words, words.count() - 2, words.count() - 1, reply);
  }

  /** Null if a HELLO has no login; then its reply is written. */
  static @Nullable Errand hello(RedisWords words, Conversation conversation) {
    RedisHello hello = RedisHello.of(words, conversation);
    if (hello.user() != 0) {
      return new RedisLogin(
          conversation, words, hello.user(), hello.user() + 1, () -> hello.answer(conversation));
    }
    if (conversation.sink().badge().mustAuthenticate()) {
      throw RedisAuthorizer.needsLogin(conversation.sink().badge());
    }
    hello.answer(conversation);
    return null;
  }

  private static String text(RedisWords words, int word) {
    byte[] bytes = words.text(word, 4 * Secrets.MAX_BYTES).getBytes(StandardCharsets.ISO_8859_1);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public boolean step() {
    if (attempt == null) {
      return false;
    }
    if (!attempt.isDone()) {
      conversation.sink().nap();
      return true;
    }
    LoginFailure refusal = attempt.finish();
    attempt = null;
    if (refusal == LoginFailure.WRONG) {
      throw new RedisError("WRONGPASS " + refusal.message());
    }
    if (refusal != null) {
      throw RedisError.failed(refusal.message());
    }
    reply.run();
    return false;
  }

  @Override
  public void answered(AnswerReader answer) {
    throw new IllegalStateException("a login asks the kernel nothing");
  }
}
