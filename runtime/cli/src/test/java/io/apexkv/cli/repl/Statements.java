package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Parses lines for tests. */
final class Statements {
  private Statements() {}

  static Statement parse(String line) throws BadLine {
    return Statement.parse(new LineWords(line.getBytes(UTF_8)));
  }
}
