package io.apexkv.cli.repl;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.client.core.Scan;

/** Reads what follows SCAN or KEYS. */
final class ScanWords {

  private ScanWords() {}

  /** Takes all words: a prefix, which may be missing, and then options. */
  static Statement.Listing read(Verb verb, CommandWords words) throws BadLine {
    Word word = words.next();
    Scan scan = Scan.all();
    if (word != null && (word.quoted() || !word.text().startsWith("--"))) {
      scan = Scan.prefix(prefix(word));
      word = words.next();
    }
    boolean isAtomic = false;
    for (; word != null; word = words.next()) {
      if (!word.quoted() && word.text().equals("--atomic")) {
        isAtomic = true;
      } else {
        scan = with(word, scan, verb, words);
      }
    }
    return new Statement.Listing(verb, verb == Verb.KEYS ? scan.keysOnly() : scan, isAtomic);
  }

  /** Users of Redis write {@code user:*}. A star that is part of the prefix needs quotes. */
  static byte[] prefix(Word word) throws BadLine {
    if (!word.quoted() && word.text().endsWith("*")) {
      throw new BadLine(
          "a prefix is no pattern: leave out the * at its end. If keys do have it, use a range"
              + " without it, or quotes at the prompt.");
    }
    return word.bytes();
  }

  private static Scan with(Word option, Scan scan, Verb verb, CommandWords words) throws BadLine {
    return switch (option.quoted() ? "" : option.text()) {
      case "--from" -> scan.from(Statement.next(verb, words).bytes());
      case "--to" -> scan.to(Statement.next(verb, words).bytes());
      case "--limit" ->
          scan.limit(Statement.number(Statement.next(verb, words), "a limit is a number"));
      case "--backwards" -> scan.backwards();
      default ->
          throw new BadLine(
              "expected --from key, --to key, --limit number, --backwards or --atomic, but got '"
                  + option.text()
                  + "'.");
    };
  }
}
