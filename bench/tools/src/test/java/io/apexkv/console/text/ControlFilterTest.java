package io.apexkv.console.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.cli.ApexRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControlFilterTest {

  @Test
  void onlyOurOwnSequencesReachATerminal() {
    String ours = "\r\033[K" + Style.BAD.paint("down", true) + "\tx\n";
    assertEquals(ours, new ControlCharacterFilter(true).apply(ours));
    assertEquals("\\x1b[31m", new ControlCharacterFilter(false).apply("\033[31m"));
    assertEquals(
        "\\x1b]0;title\\x07 \\x1b[2J\\r",
        new ControlCharacterFilter(true).apply("\033]0;title\007 \033[2J\r"));
  }

  @Test
  void anArgumentGetsNoColourAndNoLineOfItsOwn() {
    ControlCharacterFilter filter =
        new ControlCharacterFilter(true, "--dir=a\033[8m", "b\nc", "\n", "\033[0m");
    assertEquals("a\\x1b[8m b\\nc\n\033[0m", filter.apply("a\033[8m b\nc\n\033[0m"));
  }

  @Test
  void jsonKeepsItsMeaning() {
    String key = "\033\177\u009b\u202e";
    String line = new ControlCharacterFilter(false, key).apply(new Facts().add("key", key).json());
    assertEquals("{\"key\":\"\\u001B\\u007f\\u009b\\u202e\"}", line);
  }

  @Test
  void complaintsShowArgumentsEscaped() {
    String odd = "a\033[2J\nb";
    for (List<String> line :
        List.of(List.of(odd), List.of("verify", odd), List.of("check", odd), List.of("cli", odd))) {
      ApexRun run = ApexRun.of(line).complained("a\\x1b[2J\\nb");
      assertFalse((run.out() + run.err()).contains("\033"), run::toString);
    }
  }
}
