package io.apexkv.sim.feature.scans;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.feature.scans.ScanPages.Answer;
import io.apexkv.sim.feature.scans.ScanPages.Question;
import io.apexkv.sim.feature.scans.ScanPages.Row;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Entry 5 has set a, b and c. While a page is asked for, the next write sets a and deletes b. */
class ScanPagesTest {

  private static final Question ALL = new Question("", "", "", false, true, 9);
  private static final Row A = new Row("a", "1", 5, 5);
  private static final Row B = new Row("b", "1", 5, 5);
  private static final Row C = new Row("c", "1", 5, 5);
  private static final Row NEW_A = new Row("a", "2", 8, 5);

  private boolean allowsShortPages;

  private void judge(Question question, boolean isTold, long index, String rest, Row... rows) {
    ScanPages oracle = new ScanPages(allowsShortPages);
    oracle.writes(new TreeMap<>(Map.of("a", "1", "b", "1", "c", "1")));
    oracle.wrote(5);
    ScanPages.Asked asked = oracle.asks(question);
    Map<String, @Nullable String> second = new TreeMap<>();
    second.put("a", "2");
    second.put("b", null);
    oracle.writes(second);
    oracle.answered(asked, new Answer(List.of(rows), index, rest));
    if (isTold) {
      oracle.wrote(8);
      oracle.writes(new TreeMap<>(Map.of("a", "3")));
      oracle.wrote(10);
    }
    oracle.check();
  }

  private static void assertFound(String words, Runnable judging) {
    String message = String.valueOf(assertThrows(Violation.class, judging::run).getMessage());
    assertTrue(message.contains(words), message);
  }

  @Test
  void statesBetweenRequestAndAnswerPass() {
    judge(ALL, true, 7, "", A, B, C);
    judge(ALL, true, 7, "c", A, B);
    judge(ALL, true, 8, "", NEW_A, C);
    judge(new Question("", "b", "", true, true, 1), true, 7, "c", C);
    judge(ALL, false, 9, "", A, B, C);
    judge(ALL, false, 9, "", NEW_A, C);
  }

  @Test
  void otherStatesFail() {
    assertFound("older than index 5", () -> judge(ALL, true, 4, ""));
    assertFound("after its answer", () -> judge(ALL, true, 10, "", new Row("a", "3", 10, 5), C));
    assertFound("in place 0", () -> judge(ALL, true, 8, "", A, B, C));
    assertFound("in place 1", () -> judge(ALL, true, 8, "", NEW_A, B, C));
    assertFound("in place 0", () -> judge(ALL, false, 9, "", NEW_A, B, C));
    assertFound("in place 0", () -> judge(ALL, false, 7, "", NEW_A, C));
  }

  @Test
  void gapsDisorderAndWrongEndsFail() {
    assertFound("in place 1", () -> judge(ALL, true, 7, "", A, C));
    assertFound("in place 1", () -> judge(ALL, true, 7, "", A, C, B));
    assertFound("has no key in place 2", () -> judge(ALL, true, 7, "", A, B));
    assertFound("has no key in place 1", () -> judge(ALL, true, 7, "c", A));
    assertFound("goes on at 'a'", () -> judge(ALL, true, 7, "a"));
    assertFound("goes on at 'd'", () -> judge(ALL, true, 7, "d", A, B, C));
    assertFound(
        "has 2 keys", () -> judge(new Question("", "", "", false, true, 1), true, 7, "c", A, B));
    assertFound(
        "state has no key",
        () -> judge(new Question("a", "", "", false, true, 9), true, 7, "", A, B));
  }

  @Test
  void aShortPageMustAdvanceAndSkipNoKey() {
    allowsShortPages = true;
    Question forwards = new Question("", "a1", "", false, true, 9);
    Question backwards = new Question("", "", "e", true, true, 9);
    judge(forwards, true, 7, "a2");
    judge(backwards, true, 7, "d");
    assertFound("no progress", () -> judge(forwards, true, 7, "a1"));
    assertFound("no progress", () -> judge(backwards, true, 7, "e"));
    assertFound("in place 0", () -> judge(forwards, true, 7, "c"));
  }
}
