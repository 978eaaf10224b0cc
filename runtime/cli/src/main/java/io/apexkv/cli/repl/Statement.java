package io.apexkv.cli.repl;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.RangeDeletion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What one line asks for. */
sealed interface Statement {

  /** In place of an expected value: the key must not exist. */
  String ABSENT = "--absent";

  /** What a CAS says in place of an expected value, before the expected version. */
  String VERSION = "--version";

  /** An empty line, or a comment, which begins with #. */
  record Nothing() implements Statement {}

  /** A read or write of one key; the request may be submitted once. */
  record Operation(Verb verb, byte[] key, ClientRequest request) implements Statement {

    /** Whether it may change something. */
    boolean isWrite() {
      return request.isWrite();
    }
  }

  /**
   * A transaction, or a short form of one.
   *
   * @param clauses what the request was made of
   */
  record Transact(Verb verb, List<Transaction.Clause> clauses, ClientRequest request)
      implements Statement {

    static Transact of(Verb verb, Transaction transaction) {
      return new Transact(verb, transaction.clauses(), ClientRequest.transact(transaction));
    }
  }

  /** SCAN or KEYS. */
  record Listing(Verb verb, Scan scan, boolean isAtomic) implements Statement {}

  /** DELPREFIX or DELRANGE; it may run once. */
  record DeleteAll(Verb verb, RangeDeletion deletion) implements Statement {}

  /** A watch, which ends after {@code count} changes. */
  record Follow(WatchRequest request, long count) implements Statement {}

  /** A command in a keyspace with history. */
  record InHistory(HistoryKeyspace keyspace, HistoryArguments words) implements Statement {}

  /** The list of those commands. */
  record HistoryHelp() implements Statement {}

  /** Chooses the keyspace of the statements that follow. */
  record Use(ChosenKeyspace keyspace) implements Statement {}

  /** A sign of life. */
  record Ping() implements Statement {}

  /** Counters of all nodes. */
  record Metrics() implements Statement {}

  /** All nodes. */
  record Status() implements Statement {}

  /**
   * Help.
   *
   * @param about null for all
   */
  record Help(@Nullable Verb about) implements Statement {}

  /** The end. */
  record Exit() implements Statement {}

  /** Reads words. */
  static Statement parse(CommandWords words) throws BadLine {
    return parse(words, Optional::empty);
  }

  /**
   * The same in a keyspace that may have history, and so other commands.
   *
   * @param chosen is asked only if that matters
   */
  static Statement parse(CommandWords words, Supplier<Optional<HistoryKeyspace>> chosen)
      throws BadLine {
    Word first = words.next();
    if (first == null || (!first.quoted() && first.text().startsWith("#"))) {
      return new Nothing();
    }
    Verb verb = Verb.of(first.text());
    Optional<HistoryKeyspace> history =
        verb != null && verb.isGeneral() ? Optional.empty() : chosen.get();
    if (history.isPresent()) {
      return new InHistory(history.get(), HistoryArguments.read(first, words));
    }
    if (verb == null) {
      Verb meant = Verb.meant(first.text());
      if (meant == null && HistoryVerb.of(first.text()) != null) {
        throw new BadLine(first.text() + " needs a keyspace with history. Choose one with USE.");
      }
      throw new BadLine(
          "unknown command '"
              + first.text()
              + "': "
              + (meant == null
                  ? "expected one of " + verbs() + "."
                  : "did you mean " + meant + "? Expected: " + meant.synopsis + "."));
    }
    try {
      Statement statement = of(verb, words);
      if (words.next() != null) {
        throw tooManyWords(verb);
      }
      return statement;
    } catch (IllegalArgumentException outOfBounds) {
      throw new BadLine(outOfBounds.getMessage() + ".");
    }
  }

  private static Statement of(Verb verb, CommandWords words) throws BadLine {
    return switch (verb) {
      case GET -> {
        byte[] key = next(verb, words).bytes();
        yield new Operation(verb, key, ClientRequest.get(key, readFrom(verb, words)));
      }
      case ITEM -> {
        byte[] key = next(verb, words).bytes();
        yield new Operation(verb, key, ClientRequest.getItem(key, readFrom(verb, words)));
      }
      case PUT -> {
        byte[] key = next(verb, words).bytes();
        yield new Operation(verb, key, ClientRequest.put(key, rest(verb, words)));
      }
      case DEL -> {
        byte[] key = next(verb, words).bytes();
        yield new Operation(verb, key, ClientRequest.delete(key));
      }
      case DELPREFIX -> new DeleteAll(verb, RangeDeletion.ofPrefix(bound(verb, words)));
      case DELRANGE ->
          new DeleteAll(verb, RangeDeletion.ofRange(bound(verb, words), bound(verb, words)));
      case CAS -> {
        Word keyWord = next(verb, words);
        byte[] key = keyWord.bytes();
        Word expected = next(verb, words);
        if (keyWord.isBare(VERSION)
            || (!expected.quoted() && expected.text().startsWith(VERSION + "="))) {
          throw new BadLine("a version follows the key as two words: CAS key --version 7 new.");
        }
        if (expected.isBare(VERSION)) {
          long version = version(next(verb, words));
          byte[] value = rest(verb, words);
          yield new Operation(verb, key, ClientRequest.compareAndSet(key, version, value));
        }
        byte[] held = expected.isBare(ABSENT) ? null : expected.bytes();
        yield new Operation(verb, key, ClientRequest.compareAndSet(key, held, rest(verb, words)));
      }
      case CAD, GETSET, INCR, APPEND, PUTEX, EXPIRE, PERSIST, TTL, TXN -> transact(verb, words);
      case LEASE, PUTIN, RENEW, REVOKE, LOCK, RELOCK, UNLOCK -> transact(verb, words);
      case FENCED -> fenced(next(verb, words).name(), token(next(verb, words)), parse(words));
      case SCAN, KEYS -> ScanWords.read(verb, words);
      case WATCH -> WatchWords.read(words);
      case USE -> new Use(new ChosenKeyspace(next(verb, words).text()));
      case PING -> new Ping();
      case METRICS -> new Metrics();
      case STATUS, DESCRIBE -> new Status();
      case HELP -> help(words.next());
      case EXIT -> new Exit();
    };
  }

  /** A mistaken option, such as SCAN's --from, must not become a bound of a deletion. */
  private static byte[] bound(Verb verb, CommandWords words) throws BadLine {
    Word word = next(verb, words);
    if (!word.quoted() && word.text().startsWith("--")) {
      throw new BadLine(verb + " has no options. Expected: " + verb.synopsis + ".");
    }
    return ScanWords.prefix(word);
  }

  private static Transact transact(Verb verb, CommandWords words) throws BadLine {
    return Transact.of(verb, new TransactionWords(verb, words).read());
  }

  private static Statement fenced(String lock, long token, Statement write) throws BadLine {
    return switch (write) {
      case Operation each when each.isWrite() -> fenced(lock, token, each.verb(), each.request());
      case Transact each when each.verb() != Verb.LOCK ->
          fenced(lock, token, each.verb(), each.request());
      default ->
          throw new BadLine("expected a write after the token, as in: " + Verb.FENCED.example);
    };
  }

  private static Transact fenced(String lock, long token, Verb verb, ClientRequest write) {
    return Transact.of(verb, Objects.requireNonNull(write.meaning()).fenced(lock, token));
  }

  /** The token that a word says. */
  static long token(Word word) throws BadLine {
    return number(word, "a token is a number, as LOCK prints it");
  }

  /** What may follow the key of a read. */
  private static ReadFrom readFrom(Verb verb, CommandWords words) throws BadLine {
    Word word = words.next();
    if (word == null) {
      return ReadFrom.LEADER;
    }
    if (word.isBare("--replica")) {
      return ReadFrom.ANY_REPLICA;
    }
    if (word.isBare("--stale")) {
      return ReadFrom.STALE;
    }
    throw tooManyWords(verb);
  }

  private static BadLine tooManyWords(Verb verb) {
    return new BadLine(
        "there are too many words, expected: "
            + verb.synopsis
            + "."
            + (verb.words > 0 ? " Put a word with spaces in quotes." : ""));
  }

  /** The version that a word says. */
  static long version(Word word) throws BadLine {
    return number(word, "a version is a number, as ITEM shows it");
  }

  static long number(Word word, String expected) throws BadLine {
    try {
      return Long.parseLong(word.text());
    } catch (NumberFormatException notANumber) {
      throw new BadLine(expected + ", but got '" + word.text() + "'.");
    }
  }

  private static Statement help(@Nullable Word about) throws BadLine {
    if (about == null) {
      return new Help(null);
    }
    Verb verb = Verb.of(about.text());
    if (about.text().equalsIgnoreCase("history")
        || (verb == null && HistoryVerb.of(about.text()) != null)) {
      return new HistoryHelp();
    }
    if (verb == null) {
      throw new BadLine("HELP knows these: " + verbs() + ".");
    }
    return new Help(verb);
  }

  /** The next word, which the verb needs. */
  static Word next(Verb verb, CommandWords words) throws BadLine {
    return required(verb, words.next());
  }

  /** The rest of the words, which the verb needs. */
  static byte[] rest(Verb verb, CommandWords words) throws BadLine {
    return required(verb, words.rest()).bytes();
  }

  private static Word required(Verb verb, @Nullable Word word) throws BadLine {
    if (word == null) {
      throw new BadLine(
          "something is missing after " + verb + ", expected: " + verb.synopsis + ".");
    }
    return word;
  }

  private static String verbs() {
    return Arrays.stream(Verb.values()).map(Verb::name).collect(Collectors.joining(", "));
  }
}
