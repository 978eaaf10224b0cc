package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class CliArgumentsTest {

  private final CommandLine apex =
      new CommandLine(CommandLine.Model.CommandSpec.create())
          .addSubcommand(CliCommand.NAME, new CliCommand());

  @Test
  void optionsMayStandAnywhere() {
    assertEquals("--json -- GET k", arranged("GET k --json"));
    assertEquals("--json -- GET k", arranged("--json GET k"));
    assertEquals("--dir d --raw -- h:1 GET k", arranged("--dir d h:1 GET k --raw"));
    assertEquals("-c X --timeout=3 -- h:1", arranged("h:1 -c X --timeout=3"));
    assertEquals("-x -- PUT k", arranged("PUT k -x"));
    assertEquals("-x --json -- PUT k", arranged("PUT k -x --json"));
  }

  @Test
  void whatACommandNeedsIsNeverAnOption() {
    assertEquals("-- GET --json", arranged("GET --json"));
    assertEquals("-- PUT --dir --help", arranged("PUT --dir --help"));
    assertEquals("-- CAS k --absent -1", arranged("CAS k --absent -1"));
    assertEquals("-- PUT k minus -5 degrees", arranged("PUT k minus -5 degrees"));
    assertEquals("-- PUT k -x --json", arranged("-- PUT k -x --json"));
  }

  @Test
  void anUnknownOptionBeforeTheCommandIsNoticed() {
    assertEquals("--jsn -- GET k", arranged("--jsn GET k"));
  }

  @Test
  void otherCommandsAreLeftAlone() {
    String[] sim = {"sim", "--seed", "1"};
    assertArrayEquals(sim, CliArguments.arranged(apex, sim));
  }

  @Test
  void aNodeIsKnownByItsPort() {
    assertTrue(CliArguments.isAddress("h:1,h:2"));
    assertTrue(CliArguments.isAddress("[::1]:7001"));
    assertTrue(!CliArguments.isAddress("PUT url http://h:1"));
    String mistake =
        assertThrows(
                UserMistake.class, () -> CliArguments.commands(List.of("localhost", "GET", "k")))
            .paragraph();
    assertTrue(mistake.startsWith("'localhost' is not an address: expected host:port"), mistake);
  }

  @Test
  void oneArgumentMayBeAWholeLine() throws BadLine {
    List<CommandWords> lines = CliArguments.commands(List.of("PUT k 'a b'", "GET k"));
    assertEquals(2, lines.size());
    CommandWords first = lines.getFirst();
    assertEquals("PUT", text(first.next()));
    assertEquals("k", text(first.next()));
    assertEquals("a b", text(first.rest()));
  }

  private static String text(CommandWords.@Nullable Word word) {
    return Objects.requireNonNull(word).text();
  }

  private String arranged(String line) {
    String[] arguments = (CliCommand.NAME + " " + line).split(" ");
    String all = String.join(" ", CliArguments.arranged(apex, arguments));
    assertTrue(all.startsWith(CliCommand.NAME + " "), all);
    return all.substring(CliCommand.NAME.length() + 1);
  }
}
