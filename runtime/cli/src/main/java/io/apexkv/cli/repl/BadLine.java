package io.apexkv.cli.repl;

import io.apexkv.console.shell.Printable;

/** A line that is not a valid command. The message is a sentence for the user. */
final class BadLine extends Exception {

  BadLine(String sentence) {
    super(Printable.of(sentence));
  }

  String sentence() {
    return String.valueOf(getMessage());
  }
}
