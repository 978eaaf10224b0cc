package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.text.Screen;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatementReaderTest {

  private final StringWriter err = new StringWriter();
  private final StatementReader parser =
      new StatementReader(
          new Screen(new PrintWriter(Writer.nullWriter()), new PrintWriter(err), false, false),
          ChosenKeyspace.DEFAULT,
          _ -> Optional.empty());

  private String warnings(String line) throws BadLine {
    err.getBuffer().setLength(0);
    parser.parse(new LineWords(line.getBytes(UTF_8)), "line 1: ");
    return err.toString();
  }

  @Test
  void whatTheWriterHardlyMeantGetsAWarning() throws BadLine {
    assertTrue(warnings("PUT port 8080  # the default").startsWith("warning: line 1: '#' begins"));
    assertTrue(warnings("PUT \u201cmy key\u201d v").contains("curly quote"));
    assertTrue(warnings("GET key\u00a0").contains("no-break"));
  }

  @Test
  void plainAndQuotedTextGetsNone() throws BadLine {
    for (String line :
        List.of(
            "# a # b",
            "PUT c #fff",
            "PUT a#b c#",
            "PUT k 'a # b'",
            "PUT k 5\u00a0km to K\u00f6ln")) {
      assertEquals("", warnings(line), line);
    }
  }

  @Test
  void anErrorNamesTheLikelyCause() {
    for (String line : List.of("GET port # the default", "PUT k \"v\" # why")) {
      String said = assertThrows(BadLine.class, () -> warnings(line)).sentence();
      assertTrue(said.contains("Move the comment to its own line"), said);
    }
  }

  @Test
  void aLongScriptGetsFewWarnings() throws BadLine {
    for (int i = 0; i < 4; i++) {
      warnings("PUT a 1 # b");
    }
    assertTrue(warnings("PUT a 1 # b").contains("get no warning"));
    assertEquals("", warnings("PUT a 1 # b"));
  }

  @Test
  void anOptionThatIsStoredNamesTheRightCommand() throws BadLine {
    Map<String, String> advice =
        Map.of(
            "PUT k v --ttl 10",
            "PUTEX",
            "PUT k v ex 10",
            "PUTEX",
            "PUT --lease=12 k v",
            "PUTIN",
            "GETSET k v -lease 12",
            "PUTIN",
            "PUTEX k 5 v NX",
            "CAS key --absent",
            "CAS k v --absent",
            "CAS key --absent",
            "APPEND k v --keyspce carts",
            "before the command");
    for (Map.Entry<String, String> entry : advice.entrySet()) {
      assertTrue(warnings(entry.getKey()).contains(entry.getValue()), entry::toString);
      assertTrue(
          argumentWarnings(entry.getKey().split(" ", -1)).contains(entry.getValue()),
          entry::toString);
    }
  }

  @Test
  void dashesThatAreDataGetNoWarning() throws BadLine {
    for (String line :
        List.of(
            "PUT k 'v --ttl 10'",
            "PUT k a - b -5",
            "PUT k --verbose",
            "CAS k --absent a b",
            "PUT k my ex")) {
      assertEquals("", warnings(line), line);
    }
    assertEquals("", argumentWarnings("PUT", "k", "v --ttl 10"));
  }

  private String argumentWarnings(String... words) throws BadLine {
    err.getBuffer().setLength(0);
    parser.parse(new ShellWords(List.of(words)), "");
    return err.toString();
  }
}
