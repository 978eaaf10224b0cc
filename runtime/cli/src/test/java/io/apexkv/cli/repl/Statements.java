package io.apexkv.cli.repl;

import io.apexkv.console.shell.ByteText;

/** Parses lines for tests. */
final class Statements {
  private Statements() {}

  static Statement parse(String line) throws BadLine {
    return Statement.parse(new LineWords(ByteText.bytes(line)));
  }
}
