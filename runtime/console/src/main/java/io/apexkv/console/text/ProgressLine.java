package io.apexkv.console.text;

import java.io.PrintWriter;

/**
 * One line on standard error that says what the command waits for. On a terminal the line is
 * redrawn. Otherwise each new text is a new line, without the seconds, so that a log stays short.
 */
public final class ProgressLine implements AutoCloseable {

  private static final int LONGEST = 110;
  private static final long REDRAW_NANOS = 100_000_000;

  private final PrintWriter writer;
  private final StatusLine line;
  private final long beganNanos = System.nanoTime();
  private String shown = "";
  private long barAtNanos = beganNanos;

  /** Progress on a screen; nothing is shown before the first {@link #show}. */
  public ProgressLine(Screen screen) {
    writer = screen.err();
    line = new StatusLine(writer);
  }

  /** Whether the line moves, so that it may be shown often. */
  public boolean moves() {
    return line.moves();
  }

  /** Shows a text in place of the one before. */
  public void show(String text) {
    String cut = text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
    if (line.moves()) {
      line.show(cut + ", " + elapsedSeconds() + " s");
    } else if (!cut.equals(shown)) {
      writer.println(cut);
      writer.flush();
    }
    shown = cut;
  }

  /** The same for a text that tells the time itself. */
  public void showTimed(String text) {
    if (line.moves()) {
      line.show(text);
    } else {
      show(text);
    }
  }

  /** Shows a bar before a text, on a terminal only. It may be called very often. */
  public void showBar(long done, long all, String text) {
    if (line.moves() && System.nanoTime() - barAtNanos >= 0) {
      barAtNanos = System.nanoTime() + REDRAW_NANOS;
      show(StatusLine.bar(done, all) + text);
    }
  }

  /** Says something that stays, on a line of its own. */
  public void say(String text) {
    line.erase();
    writer.println(text);
    writer.flush();
  }

  /** Seconds since it began. */
  public long elapsedSeconds() {
    return (System.nanoTime() - beganNanos) / 1_000_000_000L;
  }

  /** Takes a moving line away, so that what follows stands in its place. */
  @Override
  public void close() {
    line.erase();
  }
}
