package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.Badge;
import io.apexkv.server.access.LoginRefusal;
import io.apexkv.server.access.Secrets;
import java.nio.charset.StandardCharsets;

/** AUTH, and HELLO with its option AUTH. */
final class LoginErrand implements Errand {

  private final Conversation talk;
  private final Runnable reply;
  private Badge.@Nullable Attempt attempt;

  /**
   * @param name the word with the user's name, or 0
   * @param reply writes that of a success
   */
  private LoginErrand(Conversation talk, RedisWords words, int name, int secret, Runnable reply) {
    this.talk = talk;
    this.reply = reply;
    attempt = talk.sink().badge().logIn(name == 0 ? "" : text(words, name), text(words, secret));
  }

  /** {@code AUTH token}, or {@code AUTH user secret}. */
  static Errand auth(RedisWords words, Conversation talk, Runnable reply) {
    if (words.count() != 2 && words.count() != 3) {
      throw RedisError.syntax();
    }
    return new LoginErrand(talk, words, words.count() - 2, words.count() - 1, reply);
  }

  /** Null if a HELLO has no login; then its reply is written. */
  static @Nullable Errand hello(RedisWords words, Conversation talk) {
    RedisHello hello = RedisHello.of(words, talk);
    if (hello.user() != 0) {
      return new LoginErrand(talk, words, hello.user(), hello.user() + 1, () -> hello.answer(talk));
    }
    if (talk.sink().badge().isStranger()) {
      throw RedisRights.needsLogin();
    }
    hello.answer(talk);
    return null;
  }

  private static String text(RedisWords words, int word) {
    byte[] bytes = words.text(word, 4 * Secrets.MOST_BYTES).getBytes(StandardCharsets.ISO_8859_1);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public boolean step() {
    if (attempt == null) {
      return false;
    }
    if (!attempt.isDone()) {
      talk.sink().nap();
      return true;
    }
    LoginRefusal refusal = attempt.finish();
    attempt = null;
    if (refusal == LoginRefusal.WRONG) {
      throw new RedisError("WRONGPASS " + refusal.sentence());
    }
    if (refusal != null) {
      throw RedisError.failed(refusal.sentence());
    }
    reply.run();
    return false;
  }

  @Override
  public void answered(AnswerReader answer) {
    throw new IllegalStateException("a login asks the kernel nothing");
  }
}
