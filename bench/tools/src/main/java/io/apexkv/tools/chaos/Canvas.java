package io.apexkv.tools.chaos;

import io.apexkv.console.text.Screen;
import io.apexkv.console.text.TerminalWidth;
import java.io.IOException;
import java.util.List;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/** A part of the terminal that is drawn again and again in place. Used by one thread. */
final class Canvas implements AutoCloseable {

  private static final int USUAL_ROWS = 24;

  private final Terminal terminal;
  private final Display display;

  /** Begins below what stands on the screen, which is a terminal. */
  Canvas(Screen screen) throws IOException {
    screen.out().flush();
    terminal = TerminalBuilder.builder().system(true).dumb(true).graphemeCluster(false).build();
    display = new Display(terminal, false);
    terminal.puts(Capability.cursor_invisible);
  }

  /** Columns now; the user may change them at any time. */
  int width() {
    return size().getColumns();
  }

  private Size size() {
    Size size = terminal.getSize();
    return size.getColumns() > 0 ? size : Size.of(TerminalWidth.USUAL, USUAL_ROWS);
  }

  /** Draws lines in place of those before, and leaves the cursor below them. */
  void draw(List<String> lines) {
    Size size = size();
    display.resize(size);
    AttributedString text = AttributedString.fromAnsi(String.join("\n", lines) + "\n");
    List<AttributedString> rows = text.columnSplitLength(size.getColumns(), true, true);
    display.update(rows, size.cursorPos(rows.size() - 1, 0));
  }

  /** Gives the cursor back; also when the command is ended from outside. */
  void showCursor() {
    terminal.puts(Capability.cursor_normal);
    terminal.flush();
  }

  /** Gives the cursor back; what was drawn last stays. */
  @Override
  public void close() throws IOException {
    showCursor();
    terminal.close();
  }
}
