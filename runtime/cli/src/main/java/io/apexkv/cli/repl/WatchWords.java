package io.apexkv.cli.repl;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;

/** Reads what follows WATCH. */
final class WatchWords {
  private static final String OPTIONS = "--prefix, --previous, --after or --count";

  private WatchWords() {}

  static Statement.Follow read(CommandWords words) throws BadLine {
    Word key = Statement.next(Verb.WATCH, words);
    if (!key.quoted() && key.text().matches("--(prefix|previous|after|count)")) {
      throw new BadLine("the key comes before the options: WATCH user: --prefix.");
    }
    if (!key.quoted() && key.text().endsWith("*")) {
      throw new BadLine("a key is no pattern: leave out the *, and add --prefix.");
    }
    boolean isPrefix = false;
    boolean wantsPrevious = false;
    Word after = null;
    long count = Long.MAX_VALUE;
    for (Word word = words.next(); word != null; word = words.next()) {
      switch (word.quoted() ? "" : word.text()) {
        case "--prefix" -> isPrefix = true;
        case "--previous" -> wantsPrevious = true;
        case "--after" -> after = valueOf(word, words);
        case "--count" -> count = count(valueOf(word, words));
        default ->
            throw new BadLine(
                "expected " + OPTIONS + " after the key, but got '" + word.text() + "'.");
      }
    }
    WatchRequest request =
        isPrefix ? WatchRequest.prefix(key.bytes()) : WatchRequest.key(key.bytes());
    return new Statement.Follow(
        from(wantsPrevious ? request.withPrevious() : request, after), count);
  }

  private static Word valueOf(Word option, CommandWords words) throws BadLine {
    Word value = words.next();
    if (value == null) {
      throw new BadLine("a number is missing after " + option.text() + ".");
    }
    return value;
  }

  private static WatchRequest from(WatchRequest request, @Nullable Word after) throws BadLine {
    if (after == null) {
      return request;
    }
    return after.text().contains(":")
        ? request.after(WatchPosition.parse(after.text()))
        : request.after(Statement.version(after));
  }

  private static long count(Word word) throws BadLine {
    if (!word.text().matches("[1-9][0-9]{0,17}")) {
      throw new BadLine("--count is a number from 1, but got '" + word.text() + "'.");
    }
    return Long.parseLong(word.text());
  }
}
