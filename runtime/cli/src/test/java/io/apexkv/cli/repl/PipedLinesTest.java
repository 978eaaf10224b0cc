package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PipedLinesTest {

  private static void assertLine(String expected, byte @Nullable [] line) {
    assertNotNull(line);
    assertArrayEquals(expected.getBytes(StandardCharsets.UTF_8), line);
  }

  @Test
  void aByteOrderMarkIsNoPartOfALine() throws Exception {
    byte[] text = "\uFEFFPUT a 1\n\uFEFF\nx".getBytes(StandardCharsets.UTF_8);
    PipedLines lines = new PipedLines(new ByteArrayInputStream(text));
    assertLine("PUT a 1", lines.next());
    assertLine("", lines.next());
    assertLine("x", lines.next());
    assertNull(lines.next());
    assertEquals(3, lines.number());
  }

  @Test
  void aScriptInUtf16GivesLinesInUtf8() throws Exception {
    byte[] text = "PUT city K\u00f6ln\nGET city".getBytes(StandardCharsets.UTF_16);
    PipedLines lines =
        new PipedLines(new ByteArrayInputStream(Arrays.copyOf(text, text.length - 1)));
    assertLine("PUT city K\u00f6ln", lines.next());
    assertThrows(BadLine.class, lines::next, "half a character");
  }

  @Test
  void utf16WithoutAMarkIsNamed() throws Exception {
    byte[] text = "GET city\n".getBytes(StandardCharsets.UTF_16LE);
    PipedLines lines = new PipedLines(new ByteArrayInputStream(text));
    assertTrue(
        String.valueOf(assertThrows(BadLine.class, lines::next).getMessage()).contains("UTF-16"));
  }

  @Test
  void invalidBytesAreRefusedExceptInAComment() throws Exception {
    byte[] text = "# K\u00f6ln\nPUT city K\u00f6ln\n".getBytes(StandardCharsets.ISO_8859_1);
    PipedLines lines = new PipedLines(new ByteArrayInputStream(text));
    assertNotNull(lines.next());
    assertThrows(BadLine.class, lines::next);
    assertEquals(2, lines.number());
  }

  @Test
  void anEndlessLineIsRefused() {
    assertThrows(BadLine.class, () -> first("x".repeat(PipedLines.MAX_CHARS + 1)));
  }

  @Test
  void aCarriageReturnEndsLinesOnlyInAScriptThatHasNoOtherEnds() throws Exception {
    assertLine("PUT a 1", first("PUT a 1\rGET a\r"));
    assertLine("PUT a 1\rGET a", first("PUT a 1\rGET a\n"));
    assertLine("PUT a 1\r2", first("PUT a 1\r2"));
  }

  private static byte @Nullable [] first(String script) throws Exception {
    return new PipedLines(new ByteArrayInputStream(script.getBytes(StandardCharsets.UTF_8))).next();
  }
}
