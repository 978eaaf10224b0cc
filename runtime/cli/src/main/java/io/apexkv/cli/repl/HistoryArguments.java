package io.apexkv.cli.repl;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;

/** The parsed arguments of a {@link HistoryVerb} command. Omitted arguments keep their defaults. */
final class HistoryArguments {

  final HistoryVerb verb;
  byte[] key = {};
  byte[] value = {};

  /** 0 for the newest, or for a watch the next. */
  long revision;

  long lease;
  Duration timeToLive = Duration.ZERO;

  /** The maximum number of keys or changes. */
  long limit = Long.MAX_VALUE;

  boolean isPrefix;
  boolean wantsPrevious;

  private final CommandWords words;
  private byte[] from = {};
  private byte @Nullable [] to;

  private HistoryArguments(HistoryVerb verb, CommandWords words) {
    this.verb = verb;
    this.words = words;
  }

  /** Parses the arguments after the command name. */
  static HistoryArguments read(Word first, CommandWords words) throws BadLine {
    HistoryVerb verb = HistoryVerb.of(first.text());
    if (verb == null) {
      String all =
          Arrays.stream(HistoryVerb.values())
              .map(HistoryVerb::name)
              .collect(Collectors.joining(", "));
      throw new BadLine(
          "a keyspace with history has no command '"
              + first.text()
              + "': expected one of "
              + all
              + ".");
    }
    HistoryArguments read = new HistoryArguments(verb, words);
    read.readOperands();
    for (Word word = words.next(); word != null; word = words.next()) {
      read.readOption(word);
    }
    return read;
  }

  /** The keys that the command is about; empty if its bounds leave none. */
  Optional<KeyInterval> keys() {
    if (!isPrefix) {
      return Optional.of(KeyInterval.of(key));
    }
    KeyInterval all = KeyInterval.prefix(key);
    byte[] first = Arrays.compareUnsigned(from, key) > 0 ? from : key;
    if (to == null || !(all.isEndless() || Arrays.compareUnsigned(to, all.end()) < 0)) {
      return Optional.of(new KeyInterval(first, all.end()));
    }
    // An empty end and the end 0x00 are sentinels. As literal bounds, they match no key.
    return Optional.of(new KeyInterval(first, to))
        .filter(keys -> !keys.isOneKey() && !keys.isEndless());
  }

  private void readOperands() throws BadLine {
    switch (verb) {
      case GET, ITEM, DEL -> key = next().bytes();
      case WATCH -> key = ScanWords.prefix(next());
      case PUT, PUTIN -> {
        lease = verb == HistoryVerb.PUTIN ? leaseId() : 0;
        key = next().bytes();
        value = required(words.rest()).bytes();
      }
      case SCAN, KEYS -> readPrefix();
      case COMPACT -> revision = number("a revision");
      case GRANT -> timeToLive = TransactionWords.time(next(), "GRANT 30s");
      case KEEPALIVE, REVOKE -> lease = leaseId();
      case REVISION, LEASES -> {}
    }
  }

  private void readPrefix() throws BadLine {
    isPrefix = true;
    Word word = words.next();
    if (word != null && !word.quoted() && word.text().startsWith("--")) {
      readOption(word);
    } else if (word != null) {
      key = ScanWords.prefix(word);
    }
  }

  private void readOption(Word word) throws BadLine {
    switch (!word.quoted() && verb.options.contains(word.text()) ? word.text() : "") {
      case "--revision" -> revision = number("a revision");
      case "--limit", "--count" -> limit = number(word.text());
      case "--from" -> from = next().bytes();
      case "--to" -> to = next().bytes();
      case "--prefix" -> isPrefix = true;
      case "--previous" -> wantsPrevious = true;
      default -> throw new BadLine("'" + word.text() + "' does not fit here. " + expected());
    }
  }

  private long number(String what) throws BadLine {
    String text = next().text();
    if (!text.matches("[1-9][0-9]{0,18}") || Long.parseUnsignedLong(text) < 0) {
      throw new BadLine(what + " is a number from 1, but got '" + text + "'.");
    }
    return Long.parseLong(text);
  }

  /** Parses a lease id in hexadecimal, as etcdctl does. */
  private long leaseId() throws BadLine {
    String text = next().text();
    if (!text.matches("\\p{XDigit}{1,16}") || text.matches("0+")) {
      throw new BadLine("a lease is named by the id that GRANT prints, but got '" + text + "'.");
    }
    return HexFormat.fromHexDigitsToLong(text);
  }

  private Word next() throws BadLine {
    return required(words.next());
  }

  private Word required(@Nullable Word word) throws BadLine {
    if (word == null) {
      throw new BadLine("something is missing at the end. " + expected());
    }
    return word;
  }

  private String expected() {
    String options =
        verb.options.isEmpty() ? "" : ", then any of " + String.join(", ", verb.options);
    return "Expected in a keyspace with history: " + verb.synopsis + options + ".";
  }
}
