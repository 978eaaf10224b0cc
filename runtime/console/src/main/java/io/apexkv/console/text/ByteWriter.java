package io.apexkv.console.text;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** A stream that takes text, as UTF-8, and also bytes as they are. */
public final class ByteWriter extends PrintWriter {

  private final OutputStream stream;
  private final UnaryOperator<String> filter;

  /** All text passes through the filter. */
  public ByteWriter(OutputStream stream, UnaryOperator<String> filter) {
    super(stream, true, StandardCharsets.UTF_8);
    this.stream = stream;
    this.filter = filter;
  }

  @Override
  public void write(String text, int offset, int length) {
    String shown = filter.apply(text.substring(offset, offset + length));
    super.write(shown, 0, shown.length());
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int c) {
    write(String.valueOf((char) c));
  }

  /** A text as it would be written. Filter a text first if you break it into lines. */
  public String filtered(String text) {
    return filter.apply(text);
  }

  /** Writes a line past the filter. */
  void printUnchanged(String line) {
    super.write(line, 0, line.length());
    println();
  }

  /** Writes bytes after all text so far. */
  void write(byte[] bytes) {
    flush();
    try {
      stream.write(bytes);
      stream.flush();
    } catch (IOException failed) {
      setError();
    }
  }
}
