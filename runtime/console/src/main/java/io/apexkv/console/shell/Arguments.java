package io.apexkv.console.shell;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The arguments as the shell passed them. Java decodes them by the locale, and under {@code
 * LC_ALL=C} it turns both {@code ä} and {@code ö} into the same text. Linux still has the bytes.
 */
public final class Arguments {

  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private Arguments() {}

  /**
   * The arguments of this process without a loss, as {@link ByteText}.
   *
   * @param given what {@code main} got; it is the answer where the system does not tell more
   */
  public static String[] exact(String[] given) {
    for (String argument : given) {
      if (!isAscii(argument)) {
        try {
          String[] exact = last(given, Files.readAllBytes(COMMAND_LINE));
          return exact == null ? given : exact;
        } catch (IOException unreadable) {
          return given;
        }
      }
    }
    return given;
  }

  /**
   * The last words of a command line, as many as are given.
   *
   * @param line words that each end with a 0
   * @return null if what is given are not its last words
   */
  static String @Nullable [] last(String[] given, byte[] line) {
    List<String> words = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < line.length; i++) {
      if (line[i] == 0) {
        byte[] word = new byte[i - from];
        System.arraycopy(line, from, word, 0, word.length);
        words.add(ByteText.of(word));
        from = i + 1;
      }
    }
    if (words.size() < given.length) {
      return null;
    }
    String[] last = words.subList(words.size() - given.length, words.size()).toArray(String[]::new);
    for (int i = 0; i < given.length; i++) {
      if (isAscii(given[i]) && !given[i].equals(last[i])) {
        return null;
      }
    }
    return last;
  }

  static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
