package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextInputTest {

  private static final String TEXT = "K\u00f6ln \ud83d\ude00\r\n".repeat(2_000);

  @TempDir Path folder;

  private String read(byte[] bytes) throws IOException {
    return TextInput.read(Files.write(folder.resolve("file"), bytes), 100_000);
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  @Test
  void eachByteOrderMarkGivesTheSameText() throws IOException {
    for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      Charset charset = Charset.forName(name);
      assertEquals(TEXT, read(("\uFEFF" + TEXT).getBytes(charset)), name);
      assertEquals("a\nb", read("\uFEFFa\n\uFEFFb".getBytes(charset)), name);
    }
    assertEquals(TEXT, read(TEXT.getBytes(UTF_8)));
    assertEquals("", read(new byte[0]));
  }

  @Test
  void invalidBytesAreNoticedWithTheirLine() throws IOException {
    String latin = read("a\r\nK\u00f6ln".getBytes(ISO_8859_1));
    assertEquals("a\r\nK\uFFFDln", TextInput.withoutInvalid(latin));
    assertEquals(
        "line 2 has bytes that are not UTF-8. Save it as UTF-8",
        assertThrows(TextInput.NotText.class, () -> TextInput.requireValid(latin)).getMessage());
    assertFalse(TextInput.isValid(read(new byte[] {'a', (byte) 0xC3})));
    assertTrue(TextInput.isValid(read((TEXT + "\uFFFD\uD83F\uDFFF").getBytes(UTF_8))));
    assertEquals(TEXT, TextInput.withoutInvalid(TEXT));
  }

  @Test
  void aLineIsThereBeforeTheNextOneIsWritten() throws IOException {
    InputStream notYet =
        new InputStream() {
          @Override
          public int read() {
            throw new AssertionError("this would wait for the writer");
          }

          @Override
          public int read(byte[] target, int offset, int length) {
            return read();
          }
        };
    Reader reader =
        TextInput.reader(
            new SequenceInputStream(new ByteArrayInputStream("PING\n".getBytes(UTF_8)), notYet));
    assertEquals(5, reader.read(new char[100]));
  }

  @Test
  void binaryAndEndlessFilesAreRefused() throws IOException {
    refused("compressed", gzip(TEXT.getBytes(UTF_8)));
    refused("without a byte order mark", TEXT.getBytes(Charset.forName("UTF-16LE")));
    refused("limit of 100000 characters", TEXT.repeat(9).getBytes(UTF_8));
    assertEquals(
        "there is no such file or directory",
        FileProblem.of(
            assertThrows(IOException.class, () -> TextInput.read(folder.resolve("none"), 1))));
  }

  private void refused(String words, byte[] bytes) {
    String problem = FileProblem.of(assertThrows(TextInput.NotText.class, () -> read(bytes)));
    assertTrue(problem.contains(words), problem);
  }
}
