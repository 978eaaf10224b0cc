package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyPatternTest {

  private static KeyPattern pattern(String text) {
    RedisWords words = new RedisWords();
    words.begin(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
    words.add(0, text.length());
    return KeyPattern.of(words, 0);
  }

  private static boolean matches(String pattern, String key) {
    return pattern(pattern).matches(ByteBuffer.wrap(key.getBytes(ISO_8859_1)), 0, key.length());
  }

  @ParameterizedTest
  @CsvSource({
    "h[ae]llo, hallo, hillo",
    "h[^e]llo, hallo, hello",
    "h[c-a]llo, hbllo, hdllo",
    "[\\]], ], \\",
    "a\\*, a*, ab",
    "?\\?, a?, ab",
    "a[bc, ac, ad",
    "*\\, a\\, a"
  })
  void classesAndEscapesAreThoseOfRedis(String pattern, String matching, String other) {
    assertTrue(matches(pattern, matching));
    assertFalse(matches(pattern, other));
  }

  @Property
  void wildcardsMatchLikeARegularExpression(
      @ForAll @Chars({'a', 'b', '*', '?'}) @StringLength(max = 6) String pattern,
      @ForAll @Chars({'a', 'b'}) @StringLength(min = 1, max = 6) String key) {
    assertEquals(key.matches(pattern.replace("?", ".").replace("*", ".*")), matches(pattern, key));
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyStarsTakeNoLonger() {
    assertFalse(matches("*a".repeat(254) + "b", "a".repeat(4096)));
    assertTrue(matches("*a".repeat(254) + "b", "a".repeat(4095) + "b"));
    assertThrows(RedisError.class, () -> pattern("?".repeat(256)));
  }

  @Test
  void thePrefixEndsAtTheFirstWildcard() {
    assertEquals("user*:", new String(pattern("user\\*:[0-9]*").prefix(), ISO_8859_1));
  }
}
