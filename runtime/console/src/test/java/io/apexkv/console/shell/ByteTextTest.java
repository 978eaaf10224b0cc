package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ByteTextTest {

  @Property(tries = 500)
  void anyBytesComeBack(@ForAll byte[] bytes) {
    assertArrayEquals(bytes, ByteText.bytes(ByteText.of(bytes)));
  }

  @Test
  void textIsItself() {
    for (String text : new String[] {"", "plain", "Zürich", "𝄞 and 😀", "\uDBFF\uDC80"}) {
      assertEquals(text, ByteText.of(text.getBytes(UTF_8)));
      assertArrayEquals(text.getBytes(UTF_8), ByteText.bytes(text));
    }
  }

  @Test
  void bytesThatAreNoTextStayDifferent() {
    assertNotEquals(ByteText.of(new byte[] {(byte) 0xe4}), ByteText.of(new byte[] {(byte) 0xf6}));
  }

  /** Java gives U+FFFD for both letters under LC_ALL=C. */
  @Test
  void argumentsAreTakenFromTheCommandLineWhereJavaLostThem() {
    byte[] line = "java\0-cp\0x\0Main\0GET\0ä\0ö\0".getBytes(UTF_8);
    String lost = "\uFFFD\uFFFD";
    assertArrayEquals(
        new String[] {"GET", "ä", "ö"}, Arguments.last(new String[] {"GET", lost, lost}, line));
    assertArrayEquals(
        new String[] {"", ""}, Arguments.last(new String[] {"", ""}, "a\0\0\0".getBytes(UTF_8)));
  }

  @Test
  void aCommandLineThatIsAnotherOneIsNotTaken() {
    byte[] line = "java\0GET\0ä\0".getBytes(UTF_8);
    assertNull(Arguments.last(new String[] {"PUT", "\uFFFD"}, line));
    assertNull(Arguments.last(new String[] {"a", "b", "c", "d"}, line));
  }
}
