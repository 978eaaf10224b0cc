package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.repl.CommandWords.Word;
import io.apexkv.console.text.ValueText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class LineWordsTest {

  @Test
  void blanksSeparateWords() throws BadLine {
    assertEquals(List.of("PUT", "a", "b"), texts("  PUT a \t b\r"));
    assertEquals(List.of(), texts("   "));
  }

  @Test
  void quotesKeepBlanksTogetherAndMakeEmptyWords() throws BadLine {
    assertEquals(List.of("PUT", "a b", "c  d"), texts("PUT 'a b' \"c  d\""));
    assertEquals(List.of("PUT", "a", ""), texts("PUT a \"\""));
  }

  @Test
  void backslashesMeanSomethingInDoubleQuotesOnly() throws BadLine {
    assertEquals(List.of("\n\r\t\\\"'"), texts("\"\\n\\r\\t\\\\\\\"\\'\""));
    assertEquals(List.of("a\\n", "b\\n"), texts("a\\n 'b\\n'"));
  }

  @Test
  void anyByteCanBeWrittenInHexadecimal() throws BadLine {
    byte[] bytes = words("\"\\x00\\xfF\"").getFirst().bytes();
    assertArrayEquals(new byte[] {0, (byte) 0xff}, bytes);
  }

  @Test
  void bytesThatAreNoTextStayAsTheyAre() throws BadLine {
    byte[] line = {'G', 'E', 'T', ' ', (byte) 0xff, (byte) 0xfe};
    byte[] word = all(new LineWords(line)).get(1).bytes();
    assertArrayEquals(new byte[] {(byte) 0xff, (byte) 0xfe}, word);
  }

  @Test
  void aNameThatIsNoTextIsRefusedAndNotChanged() throws BadLine {
    assertEquals("ä", new CommandWords.Word("ä".getBytes(UTF_8), false).name());
    for (String line : List.of("LOCK %s 1", "LEASE %s 1", "REVOKE %s", "FENCED %s 1 DEL a")) {
      BadLine bad =
          assertThrows(BadLine.class, () -> Statements.parse(line.formatted("\"\\xff\"")));
      assertEquals(
          "the name of a lock or lease is UTF-8 text, but this one is not.", bad.getMessage());
    }
  }

  @Test
  void aQuotedWordIsNeverAnOption() throws BadLine {
    assertTrue(words("--absent").getFirst().isBare("--absent"));
    assertFalse(words("'--absent'").getFirst().isBare("--absent"));
  }

  @Test
  void whatIsWrongWithQuotesIsSaid() {
    assertTrue(complaint("PUT a 'b").contains("never closed"));
    assertTrue(complaint("PUT a \"b\\").contains("is not valid in double quotes"));
    assertTrue(complaint("PUT a \"b\"c").contains("closing quote"));
    assertTrue(complaint("PUT a \"\\q\"").contains("'\\q' is not valid in double quotes"));
    assertTrue(complaint("PUT a \"\\x0\"").contains("two hexadecimal digits"));
  }

  /**
   * What is shown in quotes is what the command line reads back. A value that itself began with a
   * quote was once shown as it was: {@code "} alone then was a quote that nobody closed.
   */
  @Property(tries = 200)
  void aShownValueReadsBackAsTheSameBytes(@ForAll byte[] value) throws BadLine {
    String shown = ValueText.shown(value, true);
    assertArrayEquals(
        value, Objects.requireNonNull(new LineWords(shown.getBytes(UTF_8)).rest()).bytes(), shown);
  }

  @Test
  void aValueWithoutQuotesGoesOnToTheEndOfTheLine() throws BadLine {
    assertEquals("hello,  world", rest("key hello,  world \r"));
    assertEquals("it's \"fine\" 'so", rest("key it's \"fine\" 'so"));
  }

  @Test
  void aValueInQuotesEndsWithThem() throws BadLine {
    assertEquals(" a ", rest("key ' a ' "));
    String complaint = assertThrows(BadLine.class, () -> rest("key \"a\" b")).sentence();
    assertTrue(complaint.contains("more after the closing quote"), complaint);
  }

  @Test
  void aValueThatBeginsWithAQuoteIsShownInQuotes() {
    assertEquals("\"\\\"\"", ValueText.shown("\"".getBytes(UTF_8), true));
    assertEquals("\"", ValueText.shown("\"".getBytes(UTF_8), false));
  }

  private static List<Word> words(String line) throws BadLine {
    return all(new LineWords(line.getBytes(UTF_8)));
  }

  private static List<Word> all(CommandWords words) throws BadLine {
    List<Word> all = new ArrayList<>();
    for (Word word = words.next(); word != null; word = words.next()) {
      all.add(word);
    }
    return all;
  }

  private static String rest(String line) throws BadLine {
    CommandWords words = new LineWords(line.getBytes(UTF_8));
    words.next();
    return Objects.requireNonNull(words.rest()).text();
  }

  private static List<String> texts(String line) throws BadLine {
    return words(line).stream().map(Word::text).toList();
  }

  private static String complaint(String line) {
    return assertThrows(BadLine.class, () -> words(line)).sentence();
  }
}
