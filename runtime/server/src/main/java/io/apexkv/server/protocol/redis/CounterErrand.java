package io.apexkv.server.protocol.redis;

import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Runs a script that increments a key, and reports its failure in a way that django-redis passes
 * on.
 *
 * <p>That library takes any ordinary error reply for "the value is no integer", and then counts
 * with GET and SET, which loses increments. Only a connection error reaches its caller. So a
 * failure without effect gets the code {@code LOADING}, which redis-py counts as such an error, and
 * an unknown outcome closes the connection.
 */
final class CounterErrand implements Errand {

  /** Finds the counter of a django-redis that is newer than the {@link KnownScript}s. */
  private static final Pattern COUNTS = Pattern.compile("(?i)['\"](incr|decr)(by|byfloat)?['\"]");

  private final Conversation conversation;
  private final Errand transaction;

  CounterErrand(Conversation conversation, Errand transaction) {
    this.conversation = conversation;
    this.transaction = transaction;
  }

  /**
   * @param begin authorizes the command, and begins its transaction or its batch
   */
  static Errand begin(Conversation conversation, Supplier<Errand> begin) {
    try {
      Errand errand = begin.get();
      return errand instanceof CommandBatch ? errand : new CounterErrand(conversation, errand);
    } catch (RedisError refused) {
      // Without a permission, or in a quorum keyspace, the library's fallback fails too.
      throw refused.isOfRights() || conversation.isInQuorumKeyspace() ? refused : loading(refused);
    }
  }

  /** Whether a command, whose arity is valid, runs a script that increments a key. */
  static boolean isFor(RedisCommand command, RedisWords words) {
    if (!command.isScript() || !KnownScript.hasOneKey(words)) {
      return false;
    }
    KnownScript script = KnownScript.find(command, words);
    return script == null
        ? COUNTS.matcher(words.text(1, KnownScript.MAX_BYTES)).find()
        : script.isCounter() && words.count() > KnownScript.KEY + 1;
  }

  @Override
  public boolean step() {
    try {
      return transaction.step();
    } catch (RedisError failure) {
      fail(conversation, failure);
      return false;
    }
  }

  @Override
  public void answered(AnswerReader answer) {
    try {
      transaction.answered(answer);
    } catch (RedisError failure) {
      if (!answer.isError() && answer.isFailure()) {
        throw failure; // no integer, or an overflow: the fallback is meant for these
      }
      fail(conversation, failure);
    }
  }

  /** Throws the reply to a failure of the request, or closes the connection. */
  static void fail(Conversation conversation, RedisError failure) {
    if (!failure.isUnknown()) {
      throw failure.isOfRights() ? failure : loading(failure);
    }
    conversation.drop("the outcome of its increment is unknown: " + failure.sentence());
  }

  private static RedisError loading(RedisError failure) {
    return new RedisError("LOADING " + failure.sentence());
  }
}
