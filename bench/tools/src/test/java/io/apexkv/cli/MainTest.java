package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MainTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void helpGoesToStandardOutputAndListsExitCodes() {
    assertEquals(ExitCodes.OK, apex("--help"));
    assertTrue(out().contains("version"), this::out);
    assertTrue(out().contains("64"), this::out);
    assertEquals("", err());
  }

  @Test
  @Tag("check")
  void everyCommandHasHelpWithAnExampleAndExitCodes() {
    for (String command : Main.commandLine().getSubcommands().keySet()) {
      out.reset();
      assertEquals(ExitCodes.OK, apex(command, "--help"), command);
      assertTrue(out().contains("Example"), this::out);
      assertTrue(out().contains("Exit codes"), this::out);
      assertEquals("", err(), command);
    }
  }

  /** The rest of a help is broken between words; examples would be broken anywhere. */
  @Test
  @Tag("check")
  void examplesFitEightyColumns() {
    for (CommandLine command : Main.commandLine().getSubcommands().values()) {
      for (String line : command.getCommandSpec().usageMessage().footer()) {
        assertTrue(line.length() <= 80, line);
      }
    }
  }

  @Test
  void noHelpMakesPicocliWarnOfItsText() {
    // Picocli warns on the process's standard error, not on the one that a command was given.
    PrintStream usual = System.err;
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      for (String command : Main.commandLine().getSubcommands().keySet()) {
        assertEquals(ExitCodes.OK, apex(command, "--help"), command);
        assertEquals("", err(), command);
        assertFalse(out().contains("WARN"), this::out);
      }
    } finally {
      System.setErr(usual);
    }
  }

  @Test
  void noArgumentsAreAnsweredByTheUsage() {
    assertEquals(ExitCodes.WRONG_USE, apex());
    assertTrue(err().contains("Usage: apex"), this::err);
  }

  @Test
  void theVersionIsTheProjectsAndNotAPlaceholder() {
    assertEquals(ExitCodes.OK, apex("version"));
    assertTrue(out().matches("(?s)ApexKV \\d+\\.\\d+\\.\\d+\\S*, Java 25.*"), this::out);
  }

  @Test
  void anUnknownCommandIsOneParagraphWithTheNearestName() {
    assertEquals(ExitCodes.WRONG_USE, apex("statsu"));
    assertEquals(
        "apex: unknown command 'statsu'. Did you mean 'status'? See 'apex --help'.\n", err());
  }

  @Test
  void anUnknownCommandUnlikeAnyOtherGetsNoGuess() {
    assertEquals(ExitCodes.WRONG_USE, apex("xyzzy"));
    assertEquals("apex: unknown command 'xyzzy'. See 'apex --help'.\n", err());
  }

  /** 'stop' was answered by 'status' once. */
  @Test
  void whatOthersCallACommandLeadsToIt() {
    assertUnknown("stop", "Did you mean 'down'?");
    assertUnknown("start", "Did you mean 'up'?");
    assertUnknown("get", "To send it to a cluster: ./apex cli GET key.");
    assertUnknown("SET", "To send it to a cluster: ./apex cli PUT key value.");
    assertUnknown("Del", "To send it to a cluster: ./apex cli DEL key.");
  }

  private void assertUnknown(String command, String hint) {
    err.reset();
    assertEquals(ExitCodes.WRONG_USE, apex(command, "a"));
    String complaint = "apex: unknown command '" + command + "'. " + hint + " See 'apex --help'.";
    assertEquals(complaint, err().strip().replace('\n', ' '));
  }

  /** The help and exit code 0 looked like success. */
  @Test
  void anAddressAsForRedisIsRefusedWithTheRightOne() {
    assertEquals(
        ExitCodes.WRONG_USE, apex("cli", "-h", "127.0.0.1", "-p", "7001", "GET", "a"), this::out);
    assertTrue(
        err().replace('\n', ' ').contains("./apex cli 127.0.0.1:7001 GET greeting"), this::err);
    assertEquals("", out());
    assertEquals(ExitCodes.OK, apex("cli", "-h"));
    assertEquals(ExitCodes.OK, apex("cli", "-h", "PUT"));
  }

  @Test
  void anUnknownOptionIsOneParagraphThatNamesTheCommandsHelp() {
    assertEquals(ExitCodes.WRONG_USE, apex("version", "--nonsense"));
    assertEquals("apex: Unknown option: '--nonsense'. See 'apex version --help'.\n", err());
  }

  @Test
  void aNumberThatIsNoneIsNamedWithItsOption() {
    assertEquals(ExitCodes.WRONG_USE, apex("up", "--nodes", "abc"));
    assertEquals(
        "apex: Invalid value for option '--nodes': 'abc' is not a whole number. See 'apex up"
            + " --help'.\n",
        err());
  }

  @Test
  void errorsCarryEscapesOnlyWhereStandardErrorMay() {
    for (String[] wrong : new String[][] {{"nonsense"}, {}}) {
      err.reset();
      run(true, wrong);
      assertFalse(err().contains("\u001b["), this::err);
      System.setProperty("apex.errColour", "true");
      try {
        run(false, wrong);
      } finally {
        System.clearProperty("apex.errColour");
      }
      assertTrue(err().contains("\u001b["), this::err);
    }
  }

  @Test
  void helpCarriesEscapesOnlyWhereStandardOutputMay() {
    run(true, "--help");
    assertTrue(out().contains("\u001b["), this::out);
    out.reset();
    run(false, "--help");
    assertFalse(out().contains("\u001b["), this::out);
  }

  @Test
  void aMistakeFoundLaterIsOneParagraphToo() {
    UserMistake mistake =
        new UserMistake("port 7001 is in use.", "Choose other ports: ./apex up --ports 8001.");
    assertEquals(ExitCodes.WRONG_USE, explain(mistake));
    assertEquals("apex: port 7001 is in use. Choose other ports: ./apex up --ports 8001.\n", err());
  }

  @Test
  void aMistakeMayHaveItsCommandsOwnExitCode() {
    assertEquals(3, explain(new UserMistake(3, "line 7 is no operation.", "Remove it.")));
  }

  @Test
  void whatTheSystemRefusesIsNoBug() {
    assertEquals(ExitCodes.FAILED, explain(new AccessDeniedException(".apex")));
    assertEquals(
        "apex: can't use '.apex': permission is denied. Check the path, and that you may read and"
            + " write there.\n",
        err());
    err.reset();
    assertEquals(ExitCodes.FAILED, explain(new IOException("No space left on device")));
    assertEquals("apex: input or output failed: No space left on device.\n", err());
  }

  @Test
  void aBugShowsItsTrace() {
    assertEquals(ExitCodes.BUG, explain(new IllegalStateException("never so")));
    assertTrue(err().contains("bug in ApexKV"), this::err);
    assertTrue(err().contains("IllegalStateException: never so"), this::err);
    assertTrue(err().contains("at " + MainTest.class.getName()), this::err);
  }

  /** They were not quoted once, or were about another cluster than the message. */
  @Test
  void linesToPasteNameTheDirectoryThatWasGiven() {
    int code = apex("status", "--dir", "/nonexistent/my cluster");
    assertEquals(ExitCodes.WRONG_USE, code, this::err);
    assertTrue(err().contains("./apex up --dir '/nonexistent/my cluster'"), this::err);
    err.reset();
    apex("cli", "--dir", "/nonexistent/my cluster", "GET", "a");
    assertTrue(err().contains(" ./apex up --dir '/nonexistent/my cluster'\n"), this::err);
    err.reset();
    apex("kill", "nobody", "--dir", "/nonexistent/x");
    assertTrue(err().contains(" --dir /nonexistent/x"), this::err);
  }

  private int explain(Exception thrown) {
    PrintWriter printer = new PrintWriter(err, true, StandardCharsets.UTF_8);
    return Main.explain(thrown, Main.commandLine().setErr(printer));
  }

  private int apex(String... args) {
    return run(false, args);
  }

  private int run(boolean colour, String... args) {
    return Main.run(
        args,
        new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        colour);
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  @Test
  @Tag("check")
  void helpBeginsWithAFirstStepAndListsEachCommandInOneGroup() {
    apex("--help");
    assertTrue(out().lines().limit(8).anyMatch(line -> line.contains("./apex up")), this::out);
    assertTrue(out().lines().allMatch(line -> line.length() <= 80), this::out);
    for (String name : Main.commandLine().getSubcommands().keySet()) {
      String row = "  " + name + " ";
      assertEquals(1, out().lines().filter(line -> line.startsWith(row)).count(), name);
      assertEquals(
          List.of("dist", "completion", "version", "help").contains(name),
          out().indexOf("\n" + row) > out().indexOf("Other commands:"),
          name + " needs a group in CommandGroups");
    }
  }
}
