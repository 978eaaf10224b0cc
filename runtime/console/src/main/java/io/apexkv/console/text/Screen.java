package io.apexkv.console.text;

import java.io.Console;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Where a command's output goes. This class knows standard output. {@link
 * io.apexkv.console.text.StandardError} knows standard error, which may be a terminal while the
 * other is a file.
 *
 * @param out for results
 * @param err for complaints and progress
 * @param terminal whether {@code out} is a terminal: a line may move, and control characters must
 *     not get there
 * @param colour whether {@code out} may carry escape sequences: it is a terminal, and NO_COLOR is
 *     not set
 */
public record Screen(PrintWriter out, PrintWriter err, boolean terminal, boolean colour) {

  /** Set by the launcher, which sees what standard output is. */
  static final String TERMINAL = "apex.terminal";

  /** Set by the launcher, which sees the user's locale; the one of this process may be another. */
  private static final String UNICODE = "apex.unicode";

  /** The screen of a command that picocli runs. */
  public static Screen of(CommandSpec command) {
    CommandLine line = command.commandLine();
    return new Screen(
        line.getOut(),
        line.getErr(),
        Boolean.getBoolean(TERMINAL),
        line.getColorScheme().ansi().enabled());
  }

  /** For a command whose standard output carries data: its report goes to standard error. */
  public Screen onErrors() {
    return new Screen(err, err, StandardError.isTerminal(), StandardError.hasColour());
  }

  /** Whether a person is there who can be asked: both input and output are a terminal. */
  public boolean canAsk() {
    Console console = System.console();
    return terminal && console != null && console.isTerminal();
  }

  /** Whether the terminal shows more than ASCII. */
  public boolean unicode() {
    return Boolean.getBoolean(UNICODE);
  }

  /** Asks a person, and answers what they typed; empty without one. */
  public String ask(String question) {
    Console console = System.console();
    if (console == null) {
      return "";
    }
    out.print(question);
    out.flush();
    String answer = console.readLine();
    return answer == null ? "" : answer.strip();
  }

  /** The text in a style, if this screen shows any. */
  public String paint(Style style, String text) {
    return style.paint(text, colour);
  }

  /** Writes bytes of a result, and nothing else. */
  public void write(byte[] bytes) {
    if (!(out instanceof ByteWriter stream)) {
      throw new IllegalStateException("the command line writes to a stream");
    }
    stream.write(bytes);
  }

  /** Writes a line of a result. */
  public void say(String line) {
    out.println(line);
  }

  /** Writes a text, wrapped to the terminal's width. */
  public void paragraph(String text) {
    paragraphs(List.of(text));
  }

  /** Writes each text as a {@link #paragraph}. */
  public void paragraphs(List<String> texts) {
    int columns = TerminalWidth.of(this);
    texts.forEach(text -> Paragraph.lines(text, columns).forEach(this::say));
  }

  /** Writes as many columns of a table as fit the terminal. */
  public void table(Table table) {
    table.lines(colour, TerminalWidth.of(this)).forEach(this::say);
  }

  /** Writes a line with its control characters, which {@link #say} would escape. */
  public void sayUnchanged(String line) {
    if (out instanceof ByteWriter stream) {
      stream.printUnchanged(line);
    } else {
      out.println(line);
    }
  }
}
