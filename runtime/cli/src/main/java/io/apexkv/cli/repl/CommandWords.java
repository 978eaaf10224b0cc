package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;
import java.util.Set;

/** The words of one command, one after the other. They are bytes, since keys and values are. */
interface CommandWords {

  /** The next word; null after the last. */
  @Nullable
  Word next() throws BadLine;

  /** All that is left, as one value; null if nothing is. */
  @Nullable
  Word rest() throws BadLine;

  /** What is doubtful in the words that were read. */
  default Set<Ambiguity> doubts() {
    return Set.of();
  }

  /**
   * One word.
   *
   * @param quoted whether it stood in quotes, so that it is never an option
   */
  record Word(byte[] bytes, boolean quoted) {

    String text() {
      return new String(bytes, UTF_8);
    }

    /** As the name of a lock or a lease. */
    String name() throws BadLine {
      if (!Arrays.equals(text().getBytes(UTF_8), bytes)) {
        throw new BadLine("the name of a lock or lease is UTF-8 text, but this one is not.");
      }
      return text();
    }

    /** Whether it is this word, without quotes. */
    boolean isBare(String word) {
      return !quoted && text().equals(word);
    }
  }

  /** These words, and after them another one: what standard input had, for {@code -x}. */
  default CommandWords andThen(byte[] last) {
    return new CommandWords() {

      private @Nullable Word left = new Word(last, true);

      @Override
      public @Nullable Word next() throws BadLine {
        Word word = CommandWords.this.next();
        return word == null ? last() : word;
      }

      @Override
      public @Nullable Word rest() throws BadLine {
        Word word = CommandWords.this.rest();
        return word == null ? last() : word;
      }

      @Override
      public Set<Ambiguity> doubts() {
        return CommandWords.this.doubts();
      }

      private @Nullable Word last() {
        Word word = left;
        left = null;
        return word;
      }
    };
  }
}
