package io.apexkv.console.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ParagraphTest {

  @Test
  void linesBreakBetweenWords() {
    assertEquals(List.of("one two", "  three", "  four"), Paragraph.lines("one two three four", 8));
    assertEquals(List.of("short"), Paragraph.lines("short", 80));
  }

  @Test
  void aCommandIsNeverBroken() {
    assertEquals(
        List.of("to see why:", "  ./apex logs 2 --dir /a/long/place"),
        Paragraph.lines("to see why: ./apex logs 2 --dir /a/long/place", 20));
    assertEquals(
        List.of("Stop it with './apex down', or", "  see './apex logs 2'. It said", "  nothing."),
        Paragraph.lines(
            "Stop it with './apex down', or see './apex logs 2'. It said nothing.", 30));
    assertEquals(
        List.of("Run ./apex down --wipe,", "  then ./apex up. Good", "  luck."),
        Paragraph.lines("Run ./apex down --wipe, then ./apex up. Good luck.", 23));
  }

  @Test
  void escapesTakeNoRoom() {
    assertEquals(
        List.of("\u001b[32mhealthy\u001b[0m now"),
        Paragraph.lines("\u001b[32mhealthy\u001b[0m now", 11));
  }

  @Test
  void aTerminalWithoutASizeCountsAsUsual() {
    assertEquals(132, TerminalWidth.parse("43 132\n"));
    assertEquals(TerminalWidth.USUAL, TerminalWidth.parse("0 0"));
    assertEquals(TerminalWidth.USUAL, TerminalWidth.parse(""));
  }
}
