package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.repl.Interpreter.Form;
import io.apexkv.cli.status.ExampleViews;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Stamped;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.console.text.ByteWriter;
import io.apexkv.console.text.ControlCharacterFilter;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterpreterTest {

  private final StringWriter out = new StringWriter();
  private final ArrayDeque<Outcome> outcomes = new ArrayDeque<>();
  private @Nullable ClusterView view;

  @Test
  void everyOutcomeHasItsWordsAndItsExitCode() throws Exception {
    assertEquals("OK\n", run(0, new Outcome.Done(), "PUT a b"));
    assertEquals("(not found)\n", run(1, new Outcome.NotFound(), "GET a"));
    assertEquals("(not found)\n", run(1, new Outcome.NotFound(), "DEL a"));
    assertEquals(
        "(not swapped: the key does not have the expected value)\n",
        run(1, new Outcome.CasFailed(), "CAS a b c"));
    assertEquals("PONG\n", run(0, new Outcome.Pong(), "PING"));
  }

  @Test
  void aVersionIsShownAndCanBeExpected() throws Exception {
    Outcome item = new Outcome.Item(new byte[] {'v'}, 17, 3);
    assertEquals("v  (version 17)\n", run(0, item, "ITEM a"));
    assertEquals("OK\n", run(0, new Outcome.Done(), "CAS a --version 17 a new value"));
  }

  @Test
  void aFailedWriteIsSaidNotToBeAppliedAndAReadIsNot() throws Exception {
    Outcome failed = new Outcome.Failed("BUSY: try again");
    assertEquals("FAILED, not applied. BUSY: try again\n", run(1, failed, "PUT a b"));
    assertEquals("FAILED. BUSY: try again\n", run(1, failed, "GET a"));
    assertEquals("FAILED. BUSY: try again\n", run(1, failed, "PING"));
  }

  @Test
  void anUnknownOutcomeIsNeverCalledAFailure() throws Exception {
    Outcome unknown = new Outcome.Unknown("TIMEOUT: no answer");
    assertEquals(
        "UNKNOWN, it may or may not have been applied. TIMEOUT: no answer\n",
        run(2, unknown, "PUT a b"));
  }

  @Test
  void theWorstResultDecidesTheExitCode() throws Exception {
    Interpreter interpreter = interpreter(Form.WORDS);
    outcomes.addAll(
        List.of(new Outcome.Done(), new Outcome.Unknown("UNKNOWN: x"), new Outcome.NotFound()));
    interpreter.run(Statements.parse("PUT a b"));
    assertEquals(0, interpreter.worst().exitCode);
    interpreter.run(Statements.parse("PUT a b"));
    interpreter.run(Statements.parse("GET a"));
    assertEquals(2, interpreter.worst().exitCode);
  }

  @Test
  void jsonTellsTheOutcomeByItsWord() throws Exception {
    Interpreter interpreter = interpreter(Form.JSON);
    outcomes.addAll(List.of(new Outcome.NotFound(), new Outcome.Failed("BUSY: no")));
    interpreter.run(Statements.parse("GET 'a \"b'"));
    interpreter.run(Statements.parse("PUT a b"));
    List<String> lines = out.toString().lines().toList();
    assertTrue(
        lines
            .get(0)
            .startsWith(
                "{\"command\":\"GET\",\"key\":\"a \\\"b\",\"outcome\":\"NOT_FOUND\",\"micros\":"),
        lines.get(0));
    assertTrue(
        lines.get(1).contains("\"outcome\":\"FAILED\",\"message\":\"BUSY: no\""), lines.get(1));
  }

  @Test
  void rawValuesAreTheirBytesAndNothingElse() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    Screen screen =
        new Screen(new ByteWriter(bytes, text -> text), new PrintWriter(err, true), false, false);
    Interpreter interpreter = new Interpreter(target(), screen, Form.RAW);
    byte[] value = {'a', (byte) 0xff, 0, '\n'};
    outcomes.addAll(List.of(new Outcome.Done(), new Outcome.Value(value), new Outcome.NotFound()));
    interpreter.run(Statements.parse("PUT a b"));
    interpreter.run(Statements.parse("GET a"));
    interpreter.run(Statements.parse("GET b"));
    assertArrayEquals(value, bytes.toByteArray());
    assertEquals("(not found)", err.toString().strip());
    assertEquals(1, interpreter.worst().exitCode);
  }

  @Test
  void timesAreToldOnlyWhereTheyAreWanted() throws Exception {
    outcomes.add(new Outcome.Done());
    interpreter(Form.TIMED).run(Statements.parse("PUT a b"));
    assertTrue(out.toString().matches("OK {2}\\(\\d+\\.\\d\\d ms\\)\\R"), out.toString());
  }

  @Test
  void valuesAreShownAsTheyAreAndEscapedOnATerminal() {
    byte[] lines = "a\nb".getBytes(StandardCharsets.UTF_8);
    assertEquals("a\nb", ValueText.shown(lines, false));
    assertEquals("\"a\\nb\"", ValueText.shown(lines, true));
    byte[] noText = {'a', (byte) 0xff, '"', '\\'};
    assertEquals("\"a\\xff\\\"\\\\\"", ValueText.shown(noText, false));
    byte[] umlaut = "Zürich".getBytes(StandardCharsets.UTF_8);
    assertEquals("Zürich", ValueText.shown(umlaut, true));
  }

  @Test
  void aQuorumKeyspaceHasOnlyGetPutAndDelAndTellsWhatIsSloppy() throws Exception {
    Interpreter interpreter = interpreter(Form.WORDS);
    outcomes.add(new Stamped(null, 1, 2, true));
    outcomes.add(new Stamped(new byte[] {'v'}, 1, 2, false));
    outcomes.add(new Stamped(null, 1, 3, true));
    for (String line : List.of("USE carts", "PUT k v", "GET k", "GET gone")) {
      interpreter.run(Statements.parse(line));
    }
    assertEquals(
        List.of("OK", "OK  (sloppy)", "v", "(not found)  (sloppy: it may be out of date)"),
        out.toString().lines().toList());

    for (String line : List.of("CAS k a b", "INCR k", "WATCH k", "GET k --stale")) {
      out.getBuffer().setLength(0);
      interpreter.run(Statements.parse(line));
      assertTrue(out.toString().contains("has only plain GET, PUT and DEL"), line);
    }
    interpreter.run(Statements.parse("USE default"));
    outcomes.add(new Outcome.Done());
    interpreter.run(Statements.parse("CAS k a b"));
    assertTrue(outcomes.isEmpty());
  }

  @Test
  void aKeyspaceThatDoesNotExistFailsAndIsNotReplacedByTheOneBefore() throws Exception {
    view = ExampleViews.of(List.of());
    Interpreter interpreter = interpreter(Form.WORDS);
    outcomes.add(new Outcome.Failed("REFUSED: this node knows no quorum keyspace 'typo'"));
    interpreter.run(Statements.parse("USE typo"));
    assertTrue(out.toString().startsWith("FAILED. REFUSED: this node knows no"), out::toString);
    assertEquals(1, interpreter.worst().exitCode);
    assertEquals("typo", interpreter.keyspace().name());
  }

  @Test
  void aPipeGetsTheTextOfAValueUnchanged() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ByteWriter filtered = new ByteWriter(bytes, new ControlCharacterFilter(false));
    Screen pipe = new Screen(filtered, filtered, false, false);
    outcomes.add(new Outcome.Value("a\r\n\033".getBytes(StandardCharsets.UTF_8)));
    new Interpreter(target(), pipe, Form.WORDS).run(Statements.parse("GET a"));
    assertEquals("a\r\n\033\n", bytes.toString(StandardCharsets.UTF_8));
  }

  @Test
  void exitIsTheLastStatement() throws Exception {
    assertFalse(interpreter(Form.WORDS).run(new Statement.Exit()));
    assertTrue(interpreter(Form.WORDS).run(new Statement.Nothing()));
    assertEquals("", out.toString());
  }

  @Test
  void aClusterThatDoesNotAnswerIsSaidSo() throws Exception {
    Interpreter interpreter = interpreter(Form.WORDS);
    interpreter.run(Statements.parse("STATUS"));
    assertEquals(1, interpreter.worst().exitCode);
    assertTrue(out.toString().contains("no node answers"), out.toString());
  }

  @Test
  void helpListsEveryCommand() throws Exception {
    interpreter(Form.WORDS).run(Statements.parse("HELP"));
    for (Verb verb : Verb.values()) {
      assertTrue(out.toString().contains(verb.synopsis), out.toString());
    }
  }

  /** Runs one statement, and checks the exit code. */
  private String run(int exitCode, Outcome outcome, String line) throws Exception {
    out.getBuffer().setLength(0);
    outcomes.add(outcome);
    Interpreter interpreter = interpreter(Form.WORDS);
    assertTrue(interpreter.run(Statements.parse(line)));
    assertEquals(exitCode, interpreter.worst().exitCode, line);
    return out.toString().replace(System.lineSeparator(), "\n");
  }

  private Interpreter interpreter(Form form) {
    PrintWriter writer = new PrintWriter(out, true);
    Screen screen = new Screen(writer, writer, false, false);
    return new Interpreter(target(), screen, form);
  }

  private Interpreter.Target target() {
    return new Interpreter.Target() {
      @Override
      public Watch watch(WatchRequest request) {
        throw new AssertionError("nobody watches in this test");
      }

      @Override
      public Outcome ask(ClientRequest request) {
        return outcomes.remove();
      }

      @Override
      public @Nullable String address() {
        return null;
      }

      @Override
      public @Nullable ClusterView view() {
        return view;
      }
    };
  }
}
