package io.apexkv.cli.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only text is read here; nothing connects. */
class RedisUrlTest {

  @Test
  void anAddressMayHaveALoginAPortAndADatabase() throws IOException {
    assertEquals(
        new RedisUrl(false, "localhost", 6379, null, "", null),
        RedisUrl.parse("redis://localhost/", null, ""));
    assertEquals(
        new RedisUrl(true, "[::1]", 7, 12, "ada", "a+b:c@d/%"),
        RedisUrl.parse("rediss://ada:a+b:c@d/%25@[::1]:7/12", null, "other"));
    assertEquals("secret", RedisUrl.parse("redis://secret@localhost", null, null).password());
  }

  @Test
  void thePasswordMayComeFromAFileOrTheEnvironment(@TempDir Path directory) throws IOException {
    RedisUrl expected = new RedisUrl(false, "localhost", 6379, 0, "ada", " secret ");
    Path file = Files.writeString(directory.resolve("password"), "\uFEFF secret \r\n");
    assertEquals(expected, RedisUrl.parse("redis://ada@localhost/0", file, "other"));
    assertEquals(expected, RedisUrl.parse("redis://ada:@localhost/0", null, " secret "));
  }

  @Test
  void anInvalidAddressIsRefusedWithoutItsPassword() {
    for (String end :
        List.of("@", "@localhost:0", "@localhost:70000", "@localhost/x", "%@localhost")) {
      UserMistake refused =
          assertThrows(
              UserMistake.class, () -> RedisUrl.parse("redis://:secret" + end, null, null));
      assertFalse(refused.paragraph().contains("secret"), refused::paragraph);
    }
  }
}
