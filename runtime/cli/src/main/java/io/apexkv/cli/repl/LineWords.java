package io.apexkv.cli.repl;

import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits a line into words at spaces. A word with spaces needs quotes. A value does not: it is
 * everything up to the end of the line.
 *
 * <pre>
 *   PUT name Ada             two words after PUT
 *   PUT name Ada Lovelace    two as well
 *   PUT 'my name' Ada        single quotes: everything up to the next one, as it is
 *   PUT name "a\tb\x00"      double quotes: \n \r \t \\ \" \' and \xHH, a byte
 *   PUT name ""              the empty value
 * </pre>
 *
 * <p>Works on bytes, since values are bytes: whatever stands outside of double quotes is kept as it
 * came.
 */
final class LineWords implements CommandWords {

  private static final Pattern BLANKS = Pattern.compile("[ \t]+");

  private final byte[] line;
  private final Set<Ambiguity> doubts = EnumSet.noneOf(Ambiguity.class);
  private int at;

  LineWords(byte[] line) {
    this.line = line;
  }

  @Override
  public @Nullable Word next() throws BadLine {
    skipBlanks();
    if (at == line.length) {
      return null;
    }
    Word word =
        switch (line[at]) {
          case '\'' -> singleQuoted();
          case '"' -> doubleQuoted();
          default -> bare();
        };
    if (at < line.length && !isBlank(line[at])) {
      throw new BadLine(
          "a closing quote must be followed by a space. To put a quote into a value, write \\\" in"
              + " double quotes.");
    }
    return word;
  }

  @Override
  public @Nullable Word rest() throws BadLine {
    skipBlanks();
    if (at == line.length) {
      return null;
    }
    if (line[at] != '\'' && line[at] != '"') {
      int end = line.length;
      while (isBlank(line[end - 1])) {
        end--;
      }
      Word value = unquoted(at, end);
      doubts.addAll(StoredOptions.find(split(0, at), split(at, end)));
      at = line.length;
      return value;
    }
    Word value = next();
    skipBlanks();
    if (at < line.length) {
      bare(); // it may begin a comment
      throw new BadLine(
          "there is more after the closing quote: a value that begins with a quote ends with it."
              + " To keep its quotes, put the whole value in the other kind.");
    }
    return value;
  }

  private List<String> split(int from, int to) {
    String text = new Word(Arrays.copyOfRange(line, from, to), false).text();
    return List.of(BLANKS.split(text.strip(), -1));
  }

  private Word bare() {
    int from = at;
    while (at < line.length && !isBlank(line[at])) {
      at++;
    }
    return unquoted(from, at);
  }

  private Word unquoted(int from, int to) {
    Word word = new Word(Arrays.copyOfRange(line, from, to), false);
    if (mayBeDoubtful(word.bytes())) {
      String text = word.text();
      Arrays.stream(Ambiguity.values()).filter(doubt -> doubt.isIn(text)).forEach(doubts::add);
    }
    return word;
  }

  private static boolean mayBeDoubtful(byte[] word) {
    for (byte b : word) {
      if (b < 0 || b == '#') {
        return true;
      }
    }
    return false;
  }

  @Override
  public Set<Ambiguity> doubts() {
    return doubts;
  }

  private Word singleQuoted() throws BadLine {
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    at++;
    while (at < line.length && line[at] != '\'') {
      word.write(line[at++]);
    }
    close('\'');
    return new Word(word.toByteArray(), true);
  }

  private Word doubleQuoted() throws BadLine {
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    at++;
    while (at < line.length && line[at] != '"') {
      if (line[at] == '\\') {
        at++;
        word.write(escaped());
      } else {
        word.write(line[at++]);
      }
    }
    close('"');
    return new Word(word.toByteArray(), true);
  }

  private void close(char quote) throws BadLine {
    if (at == line.length) {
      throw new BadLine("a quote (" + quote + ") is opened and never closed.");
    }
    at++;
  }

  private int escaped() throws BadLine {
    char c = at < line.length ? (char) line[at++] : ' ';
    return switch (c) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case '\\', '"', '\'' -> c;
      case 'x' -> 16 * hexDigit() + hexDigit();
      default ->
          throw new BadLine(
              "'\\"
                  + c
                  + "' is not valid in double quotes: expected \\n \\r \\t \\\\ \\\" \\' or \\x and"
                  + " two hexadecimal digits.");
    };
  }

  private int hexDigit() throws BadLine {
    int digit = at < line.length ? Character.digit((char) line[at++], 16) : -1;
    if (digit < 0) {
      throw new BadLine("\\x is followed by two hexadecimal digits, for example \\x0a.");
    }
    return digit;
  }

  private void skipBlanks() {
    while (at < line.length && isBlank(line[at])) {
      at++;
    }
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\r' || b == '\n';
  }
}
