package io.apexkv.checker.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.checker.linearizability.Budget;
import io.apexkv.checker.linearizability.LinearizabilityChecker;
import io.apexkv.checker.linearizability.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Jepsen and Knossos write, in the shapes of several ages. */
class JepsenFilesTest {

  private static RecordedHistory read(String text) throws UnreadableHistoryException {
    return HistoryReader.of(text).read(Optional.empty());
  }

  private static Verdict verdict(String text) throws UnreadableHistoryException {
    RecordedHistory recorded = read(text);
    return LinearizabilityChecker.check(recorded.history(), recorded.model(), Budget.UNLIMITED)
        .verdict();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "INFO  jepsen.util - ",
        "2015-01-02 03:04:05,678 INFO  jepsen.util - ",
        "INFO [2026-05-04 10:00:00,001] jepsen worker 0 - jepsen.util ",
        "2026-05-04 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "2026-05-04 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ",
        "INFO\t[jepsen worker 0] jepsen.print: ",
        "INFO\t[jepsen worker 0] jepsen.renamed.again: "
      })
  void logsOfAllAges(String start) throws Exception {
    String written = start + "0\t:invoke\t:write\t5\n" + start + "0\t:ok\t:write\t5\n";
    String nemesis = start + ":nemesis\t:info\t:start\t{\"n1\" #{\"n2\" \"n3\"}}\n";
    String invoked = start + "1\t:invoke\t:read\tnil\n";
    assertEquals(
        Verdict.LINEARIZABLE, verdict(written + nemesis + invoked + start + "1\t:ok\t:read\t5\n"));
    assertEquals(
        Verdict.NOT_LINEARIZABLE, verdict(written + invoked + start + "1\t:ok\t:read\t4\n"));
  }

  @Test
  void whatOtherLoggersSayMayGoOnForManyLines() throws Exception {
    String time = "2026-05-04 10:00:00,001{GMT}\tINFO\t[main] ";
    String other = time + "jepsen.core: Analysis\njava.lang.Error: x\n\tat clojure.core\n";
    String event = time + "jepsen.util: 0\t:invoke\t:write\t5\n";
    assertEquals(1, read(other + event + other).history().size());
    assertThrows(UnreadableHistoryException.class, () -> read(event + "5\t:in\n"));
    assertThrows(UnreadableHistoryException.class, () -> read(event + other + "x :ok :write 5"));
  }

  private static final String WRITE =
      """
      {:type :invoke, :f :write, :value 1, :process 0, :time 10, :index 0}
      {:type :ok, :f :write, :value 1, :process 0, :time 20, :index 1}
      """;
  private static final String STALE =
      """
      {:type :invoke, :f :read, :value nil, :process 1, :time 30, :index 2}
      {:type :ok, :f :read, :value nil, :process 1, :time 40, :index 3}
      """;

  @Test
  void mapsRecordsAndVectorsOfThem() throws Exception {
    String records = (WRITE + STALE).replace("{:type", "#jepsen.history.Op{:type");
    for (String maps : new String[] {WRITE + STALE, records}) {
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict(maps));
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict("[" + maps + "]\n"));
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict("[\n" + maps + "]"));
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict("(" + maps.replace('\n', ' ') + ")"));
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict("[" + maps.replace(", ", ",\n  ") + "]"));
    }
    assertThrows(UnreadableHistoryException.class, () -> read("[" + WRITE + "{:type :invoke"));
  }

  @Test
  void anErrorMayGoOnForManyLinesAndOtherMessagesAreCounted() throws Exception {
    String start = "INFO\t[jepsen worker 0] jepsen.print: ";
    String log =
        "INFO\t[main] jepsen.util: Waiting for TCP port 7001 ...\n"
            + (start + "0\t:invoke\t:write\t[7 5]\n")
            + (start + "0\t:info\t:write\t:timeout\tindeterminate: ERROR: \"x\n  Hint: retry\n")
            + (start + ":nemesis\t:info\t:start\t#object[}\n");
    assertEquals(List.of("Ignored 2 lines that are no operations, first line 1."), notes(log));
    String maps =
        """
        {:type :invoke, :f :write, :value 1N, :process 0}
        {:type :info, :f :write, :value 1, :process 0, :took ##Inf, :error #error {
         :cause "a ] in
         two lines" ; and a comment
         :via [{:at [a$b invoke "c.clj" 1], :match #"\\d", :by #'d/e}]}}
        """;
    assertEquals(6, read(maps + WRITE).history().invokedAt(1));
  }

  @Test
  void aLogMayBeJson() throws Exception {
    String line = "{\"message\":\"%s\",\"logger_name\":\"jepsen.print\",\"level_value\":20000}\n";
    String log =
        line.formatted("0\\t:invoke\\t:read\\tnil") + line.formatted("0\\t:ok\\t:read\\t4");
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(log));
  }

  private static final String JSON =
      """
      {"process":0,"type":"invoke","f":"write","key":"x","value":1}
      {"process":0,"type":"ok","f":"write","key":"x"}
      {"value":{"n1":[true]},"f":7,"type":"info","process":"nemesis"}
      {"process":WHO,"type":"invoke","f":"read","key":"x"}
      {"process":WHO,"type":"ok","f":"read","key":"x","value":null}
      """;

  @Test
  void aClientMayHaveAName() throws Exception {
    for (String name : List.of("\"2\"", "\"c1\"")) {
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict(JSON.replace("WHO", name)));
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict(WRITE + STALE.replace("ss 1", "ss " + name)));
    }
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(WRITE + STALE.replace("ss 1", "ss :reader")));
    String monitor = "{\"process\":\"monitor\",\"type\":\"info\",\"f\":\"load\",\"value\":0.5}";
    assertEquals(
        List.of("Ignored line 6: it is no operation.", "Process 1 is 'c1'."),
        notes(JSON.replace("WHO", "\"c1\"") + monitor));
  }

  @Test
  void jsonMayBeAnArrayOrIndentedAndLinesMayEndInAnyWay() throws Exception {
    String lines = JSON.replace("WHO", "1");
    String indented = lines.replace(",\"", ",\n  \"").replace("}\n", "\n}\n");
    for (String text :
        List.of(
            indented,
            "[" + lines.strip().replace("\n", ",") + "]",
            "[\n" + indented.strip().replace("}\n", "},\n") + "\n]\n",
            "; a comment\r" + lines.replace('\n', '\r'),
            lines.replace("\n", "\r\r\n"))) {
      assertEquals(Verdict.NOT_LINEARIZABLE, verdict(text), text);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WRITE{:process :nemesis, :type :info, :f :st{:process 1, :type :invoke, :f :read}",
        "WRITE{:process :reader, :type :ok, :f :read, :value",
        "WRITE{:process :reader, :type :invoke, :f :raed}",
        "WRITE#_{:process 1, :type :invoke, :f :read}",
        "[WRITE] 1 :invoke :read nil",
        "[WRITE 1 :invoke :read nil]",
        "0 :invoke :write 1\n0 :info :write 1 timeout\n1 :inv"
      })
  void whatIsNotUnderstoodIsNotDropped(String text) {
    assertThrows(UnreadableHistoryException.class, () -> read(text.replace("WRITE", WRITE)));
  }

  private static List<String> notes(String text) throws UnreadableHistoryException {
    return HistoryReader.of(text).read(Optional.empty(), FailMeaning.NOT_APPLIED).notes();
  }

  @Test
  void commentsArePassedOver() throws Exception {
    String comment = "; Value is 1, then nil is \"read\", say {:type\n";
    String behind = STALE.replace("}\n", "} " + comment);
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(comment + WRITE + comment + behind));
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(comment + "(" + WRITE + comment + behind + ")"));
    String text = "{:type :invoke, :f :write, :value \"a;b\", :process 0, :c \\;}\n";
    for (String file : new String[] {text, "[" + text + "]"}) {
      History history = read(file).history();
      assertEquals("\"a;b\"", history.valueName(history.value(0)));
    }
  }

  @Test
  void knossosWritesEventsAsVectors() throws Exception {
    String written =
        """
        [75  :invoke :write  3]
        [75  :ok :write  3]
        [:nemesis  :info :start  "Cut off [:n3 #[:n4 :n5 :n1]]"]
        [:nemesis  :info :start  #[:n4]]
        [71, :invoke, :read, nil]
        [71  :fail :read nil :conn-lost]
        [70  :invoke :read nil]
        """;
    String right = written + "[70  :ok :read 3]\n";
    String wrong = written + "[70  :ok :read 4]\n";
    assertEquals(Verdict.LINEARIZABLE, verdict(right));
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(wrong));
    assertEquals(Verdict.LINEARIZABLE, verdict("[" + right + "]"));
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict("[" + wrong + "]"));
    assertThrows(UnreadableHistoryException.class, () -> read(written + "[70 :ok]\n"));
  }

  @Test
  void independentRegistersHaveTheirKeysInTheirValues() throws Exception {
    String keyed =
        """
        {:type :invoke, :f :write, :value [7 1], :process 0}
        {:type :ok, :f :write, :value [7 1], :process 0}
        {:type :invoke, :f :cas, :value [7 [1 2]], :process 0}
        {:type :ok, :f :cas, :value [7 [1 2]], :process 0}
        {:type :invoke, :f :read, :value [8 nil], :process 1}
        {:type :ok, :f :read, :value #jepsen.independent.Tuple[8 nil], :process 1}
        {:type :invoke, :f :read, :value [7 nil], :process 1}
        """;
    String last = "{:type :ok, :f :read, :value [7 %d], :process 1}";
    assertEquals(2, read(keyed).history().keyCount());
    assertEquals(Verdict.LINEARIZABLE, verdict(keyed + last.formatted(2)));
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(keyed + last.formatted(1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#{\"n1\" \"n2\" \"n3\"}",
        "#{\"n1\" \"n2\"}",
        "[:isolated {\"n1\" #{\"n2\" \"n3\" \"n4\"}}]",
        "{:a (1 2 #inst \"2026-05-04\")}",
        "\"killed :process 0\"",
        "#object[java.lang.Object 0x1f \"x\"]",
        "#\"a regex \\d\"",
        "{:odd}"
      })
  void aNemesisMaySayAnything(String value) throws Exception {
    String line = "{:process :nemesis, :type :info, :f :start, :value " + value + "}\n";
    assertEquals(Verdict.LINEARIZABLE, verdict(line + WRITE + line));
    assertEquals(Verdict.NOT_LINEARIZABLE, verdict(WRITE + line + STALE));
  }

  /** Else the first of both writes would be open for ever, and explain any stale read. */
  @Test
  void aDuplicatedLineIsNoticed() {
    String line =
        "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"key\":\"x\",\"value\":\"1\"}\n";
    UnreadableHistoryException e =
        assertThrows(UnreadableHistoryException.class, () -> read(line + line));
    assertEquals(
        "line 2: found 'write of x 1' by process 0 again, expected its return,"
            + " since line 1 began it (is this line a duplicate?)",
        e.getMessage());
  }

  @Test
  void withoutMemoryNothingIsKnown() throws Exception {
    RecordedHistory recorded = read(WRITE);
    Budget noMemory =
        steps -> {
          throw new OutOfMemoryError("as if the heap were full");
        };
    assertEquals(
        Verdict.UNKNOWN,
        LinearizabilityChecker.check(recorded.history(), recorded.model(), noMemory).verdict());
  }
}
