package io.apexkv.cli.repl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatementReaderTest {

  private final StatementReader parser =
      new StatementReader(ChosenKeyspace.DEFAULT, _ -> Optional.empty());

  private String refusal(String line) {
    return refusal(new LineWords(line.getBytes(UTF_8)));
  }

  /** Empty if the command is accepted. */
  private String refusal(CommandWords words) {
    try {
      parser.parse(words);
      return "";
    } catch (BadLine bad) {
      return bad.sentence();
    }
  }

  @Test
  void whatTheWriterHardlyMeantIsRefused() {
    assertTrue(refusal("PUT port 8080  # the default").startsWith("'#' begins"));
    assertTrue(refusal("PUT \u201cmy key\u201d v").contains("curly quote"));
    assertTrue(refusal("GET key\u00a0").contains("no-break"));
  }

  @Test
  void plainAndQuotedTextIsAccepted() {
    for (String line :
        List.of(
            "# a # b",
            "PUT c #fff",
            "PUT note see #12",
            "PUT a#b c#",
            "PUT k 'a # b'",
            "PUT k 5\u00a0km to K\u00f6ln")) {
      assertEquals("", refusal(line), line);
    }
  }

  @Test
  void anErrorNamesTheLikelyCause() {
    for (String line : List.of("GET port # the default", "PUT k \"v\" # why")) {
      String said = refusal(line);
      assertTrue(said.contains("Move the comment to its own line"), said);
    }
  }

  @Test
  void everyOptionOfRedisIsRefused() {
    for (String options :
        List.of(
            "NX",
            "xx get",
            "GET",
            "EX 10 NX",
            "PX 1.5 GET",
            "EX -1",
            "EX",
            "KEEPTTL",
            "IFEQ old",
            "lease=7")) {
      assertTrue(refusal("PUT k v " + options).contains("looks like an option"), options);
    }
  }

  @Test
  void aRefusedOptionNamesTheRightCommand() {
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
      assertTrue(refusal(entry.getKey()).contains(entry.getValue()), entry::toString);
      assertTrue(
          argumentRefusal(entry.getKey().split(" ", -1)).contains(entry.getValue()),
          entry::toString);
    }
  }

  @Test
  void dashesThatAreDataAreAccepted() {
    for (String line :
        List.of(
            "PUT k 'v --ttl 10'",
            "PUT k a - b -5",
            "PUT k --verbose",
            "CAS k --absent a b",
            "PUT k my ex",
            "PUT k what you get")) {
      assertEquals("", refusal(line), line);
    }
    assertEquals("", argumentRefusal("PUT", "k", "v --ttl 10"));
  }

  private String argumentRefusal(String... words) {
    return refusal(new ShellWords(List.of(words)));
  }
}
