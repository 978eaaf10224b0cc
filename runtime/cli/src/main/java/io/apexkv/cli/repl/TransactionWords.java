package io.apexkv.cli.repl;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.client.core.Transaction;
import io.apexkv.console.shell.Durations;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a transaction, or a short form of one. In TXN a value is one word.
 *
 * <pre>
 *   TXN [IF comparison [AND comparison]...] [THEN] [operations] [ELSE operations]
 * </pre>
 */
final class TransactionWords {

  private final Verb verb;
  private final CommandWords words;
  private final Transaction transaction = new Transaction();

  /** The word that was looked at and not taken. */
  private @Nullable Word ahead;

  TransactionWords(Verb verb, CommandWords words) {
    this.verb = verb;
    this.words = words;
  }

  /** Reads what follows the verb. */
  Transaction read() throws BadLine {
    switch (verb) {
      case TXN -> whole();
      case CAD -> compareAndDelete();
      case GETSET -> {
        byte[] key = next().bytes();
        transaction.get(key).put(key, Statement.rest(verb, words));
      }
      case APPEND -> transaction.append(next().bytes(), Statement.rest(verb, words));
      case PUTEX -> putExpiring(true);
      case LEASE -> transaction.grant(leaseName(next()), timeToLive(next()));
      case PUTIN ->
          transaction
              .inLease(next().name(), 0)
              .putLeased(next().bytes(), Statement.rest(verb, words));
      case RENEW -> transaction.renew(next().name(), timeToLive(next()));
      case REVOKE -> transaction.revoke(next().name());
      case LOCK -> transaction.takeTicket(next().name(), timeToLive(next()));
      case RELOCK -> transaction.renewTicket(next().name(), Statement.token(next()));
      case UNLOCK -> transaction.dropTicket(next().name(), Statement.token(next()));
      default -> operation(verb.name());
    }
    Word more = peek();
    if (more != null) {
      throw unexpected(more, verb == Verb.TXN ? "AND, THEN, ELSE or the end" : "the end");
    }
    return transaction;
  }

  /** In etcdctl, a subcommand stands here. */
  private String leaseName(Word word) throws BadLine {
    if (keyword(word).equals("GRANT")) {
      throw unexpected(word, "the name of a lease");
    }
    return word.name();
  }

  private void compareAndDelete() throws BadLine {
    byte[] key = next().bytes();
    Word expected = next();
    if (expected.isBare(Statement.VERSION)) {
      transaction.ifVersion(key, Statement.version(next()));
    } else {
      transaction.ifValue(key, expected.bytes());
    }
    transaction.delete(key);
  }

  private void whole() throws BadLine {
    if (!takes("IF")) {
      takes("THEN");
      operations();
      return;
    }
    do {
      comparison();
    } while (takes("AND"));
    if (takes("THEN")) {
      operations();
    }
    if (takes("ELSE")) {
      transaction.otherwise();
      operations();
    }
  }

  private void comparison() throws BadLine {
    byte[] key = next().bytes();
    Word word = next();
    switch (keyword(word)) {
      case "=" -> transaction.ifValue(key, next().bytes());
      case "VERSION" -> transaction.ifVersion(key, Statement.version(next()));
      case "ABSENT" -> transaction.ifAbsent(key);
      case "PRESENT" -> transaction.ifPresent(key);
      default -> throw unexpected(word, "=, VERSION, ABSENT or PRESENT after the key");
    }
  }

  private void operations() throws BadLine {
    do {
      Word word = next();
      if (!operation(keyword(word))) {
        throw unexpected(word, "GET, PUT, DEL, INCR, APPEND, PUTEX, EXPIRE, PERSIST or TTL");
      }
    } while (takes("AND"));
  }

  /** False if no operation has this name. */
  private boolean operation(String name) throws BadLine {
    switch (name) {
      case "GET" -> transaction.get(next().bytes());
      case "PUT" -> transaction.put(next().bytes(), next().bytes());
      case "DEL" -> transaction.delete(next().bytes());
      case "INCR" -> transaction.increment(next().bytes(), endsHere() ? 1 : delta(next()));
      case "APPEND" -> transaction.append(next().bytes(), next().bytes());
      case "PUTEX" -> putExpiring(false);
      case "EXPIRE" -> transaction.expire(next().bytes(), timeToLive(next()));
      case "PERSIST" -> transaction.persist(next().bytes());
      case "TTL" -> transaction.timeToLive(next().bytes());
      default -> {
        return false;
      }
    }
    return true;
  }

  private void putExpiring(boolean valueIsTheRest) throws BadLine {
    byte[] key = next().bytes();
    Duration timeToLive = timeToLive(next());
    transaction.put(key, valueIsTheRest ? Statement.rest(verb, words) : next().bytes(), timeToLive);
  }

  private Duration timeToLive(Word word) throws BadLine {
    return time(word, verb.example);
  }

  /** The time that a word says. An error shows the example. */
  static Duration time(Word word, String example) throws BadLine {
    try {
      return Duration.ofMillis(Durations.millis(word.text(), "s"));
    } catch (TypeConversionException invalid) {
      throw unexpected(word, "a time such as 30 (seconds), 500ms, 5m, 2h or 7d", example);
    }
  }

  private boolean endsHere() throws BadLine {
    Word word = peek();
    return word == null || keyword(word).equals("AND") || keyword(word).equals("ELSE");
  }

  private long delta(Word word) throws BadLine {
    try {
      return Long.parseLong(word.text());
    } catch (NumberFormatException notANumber) {
      throw unexpected(word, "a whole number of 64 bits");
    }
  }

  private boolean takes(String keyword) throws BadLine {
    Word word = peek();
    boolean isThere = word != null && keyword(word).equals(keyword);
    ahead = isThere ? null : word;
    return isThere;
  }

  private @Nullable Word peek() throws BadLine {
    ahead = ahead == null ? words.next() : ahead;
    return ahead;
  }

  private Word next() throws BadLine {
    Word word = ahead;
    ahead = null;
    return word == null ? Statement.next(verb, words) : word;
  }

  private static String keyword(Word word) {
    return word.quoted() ? "" : word.text().toUpperCase(Locale.ROOT);
  }

  private BadLine unexpected(Word word, String expected) {
    return unexpected(word, expected, verb.example);
  }

  private static BadLine unexpected(Word word, String expected, String example) {
    return new BadLine(
        "expected " + expected + ", but got '" + word.text() + "'. For example: " + example);
  }
}
