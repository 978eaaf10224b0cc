package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.base.Nullable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** The lines of a script, in UTF-8. They are bytes, since values are. */
final class PipedLines {

  /** Ctrl-Z, with which DOS ends a file. */
  private static final String END_OF_FILE = "\032";

  /** More than the largest request, with each byte escaped. */
  static final int MAX_CHARS = 16 << 20;

  private final Reader in;
  private final Queue<String> read = new ArrayDeque<>();
  private long number;

  PipedLines(InputStream in) throws IOException {
    this.in = new BufferedReader(TextInput.reader(in));
  }

  /** The next line, without its end; null after the last. */
  byte @Nullable [] next() throws IOException, BadLine {
    if (read.isEmpty()) {
      readUpToLineFeed();
    }
    if (read.isEmpty()) {
      return null;
    }
    number++;
    String line = TextInput.withoutMarks(read.remove());
    if (!TextInput.isValid(line) && !line.stripLeading().startsWith("#")) {
      throw new BadLine(
          "it has bytes that are not UTF-8. Save the script as plain text in UTF-8, and write"
              + " other bytes as \\xHH in double quotes.");
    }
    if (line.indexOf('\0') == 0 || line.indexOf('\0') == 1) {
      throw new BadLine(
          "its command has a zero byte, as in UTF-16 without a byte order mark. Save the script as"
              + " UTF-8.");
    }
    return line.getBytes(UTF_8);
  }

  private void readUpToLineFeed() throws IOException, BadLine {
    StringBuilder text = new StringBuilder();
    int c = in.read();
    for (; c >= 0 && c != '\n'; c = in.read()) {
      if (text.append((char) c).length() > MAX_CHARS) {
        number++;
        throw new BadLine("it is longer than the limit of " + MAX_CHARS + " characters.");
      }
    }
    String line = text.toString();
    if (c >= 0) {
      read.add(line);
    } else if (number == 0 && hasCommandAfterReturn(line)) {
      read.addAll(line.lines().toList());
    } else if (!line.isEmpty() && !line.equals(END_OF_FILE)) {
      read.add(line);
    }
  }

  /** A carriage return may be part of a value. So it ends lines only in a script without any LF. */
  private static boolean hasCommandAfterReturn(String script) {
    List<String> firstWords =
        script.lines().skip(1).map(line -> line.strip().split("\\s", 2)[0]).toList();
    return firstWords.stream().anyMatch(word -> word.startsWith("#") || Verb.of(word) != null);
  }

  /** The number of the line that was last read, from 1. */
  long number() {
    return number;
  }
}
