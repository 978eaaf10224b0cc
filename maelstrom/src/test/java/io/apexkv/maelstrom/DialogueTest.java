package io.apexkv.maelstrom;

import static io.apexkv.maelstrom.ExchangeTest.txn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node, which leads itself, asked line by line: Maelstrom's protocol, error codes above all.
 */
@Timeout(60)
@Tag("full")
@Tag("long")
class DialogueTest {

  @TempDir private Path directory;

  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> toNode2 = new LinkedBlockingQueue<>();
  private final List<String> log = new ArrayList<>();
  private MaelstromProcess node;
  private int lastId;

  @BeforeEach
  void start() throws Exception {
    node = MaelstromProcess.start(directory, this::said, this::logged);
  }

  @AfterEach
  void end() throws Exception {
    node.close();
  }

  private void said(String line) {
    (line.contains("\"dest\":\"n2\"") ? toNode2 : answers).add(line);
  }

  private synchronized void logged(String line) {
    log.add(line);
    notifyAll();
  }

  /** Waits for the line: what a process logs comes by another pipe than what it answers. */
  private synchronized boolean hasLogged(String text) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (log.stream().noneMatch(line -> line.contains(text))) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }

  /** Sends a request with fields in JSON and answers the fields of the answer. */
  private Message ask(String fields) throws Exception {
    lastId++;
    node.write(
        "{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":" + lastId + "," + fields + "}}");
    return answer();
  }

  private Message answer() throws Exception {
    String line = answers.poll(30, TimeUnit.SECONDS);
    assertTrue(line != null, () -> "no answer; log: " + log);
    Message message = Message.parse(line);
    assertEquals("n1", message.source());
    assertEquals("c1", message.target());
    assertEquals(Integer.toString(lastId), message.field("in_reply_to"));
    return message;
  }

  private Message init() throws Exception {
    return ask("\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\"]");
  }

  /** Until it leads, a node refuses. */
  private void initAndLead() throws Exception {
    assertEquals("init_ok", init().type());
    while (ask("\"type\":\"read\",\"key\":\"awaited\"").field("code").equals("11")) {
      Thread.onSpinWait();
    }
  }

  private void expectError(int code, String fields) throws Exception {
    Message answer = ask(fields);
    assertEquals("error", answer.type(), () -> answer.toString());
    assertEquals(Integer.toString(code), answer.field("code"), () -> answer.toString());
    assertFalse(CanonicalJson.string(answer.field("text")).isEmpty());
  }

  private void expect(String type, String fields) throws Exception {
    Message answer = ask(fields);
    assertEquals(type, answer.type(), () -> answer.toString());
  }

  private void expectValue(String json, String key) throws Exception {
    Message answer = ask("\"type\":\"read\",\"key\":" + key);
    assertEquals("read_ok", answer.type(), () -> answer.toString());
    assertEquals(json, answer.field("value"));
  }

  /** Strings are in single quotes. */
  private void expectCompleted(String completed, String operations) throws Exception {
    Message answer = ask(txn(operations));
    assertEquals("txn_ok", answer.type(), () -> answer.toString());
    assertEquals(completed.replace('\'', '"'), answer.field("txn"));
  }

  @Test
  void beforeInitNothingIsServedAndItIsCertainThatNothingHappened() throws Exception {
    expectError(11, "\"type\":\"write\",\"key\":1,\"value\":1");
    assertEquals("init_ok", init().type());
  }

  @Test
  void whatIsReadIsWhatWasWrittenOfWhateverType() throws Exception {
    initAndLead();
    expectError(20, "\"type\":\"read\",\"key\":1");
    for (String value : List.of("3", "\"x\\u00e9\\\"\"", "null", "[1,2.5,{\"a\":true}]", "-0.5")) {
      expect("write_ok", "\"type\":\"write\",\"key\":1,\"value\":" + value);
      expectValue(value, "1");
    }
    expectError(20, "\"type\":\"read\",\"key\":\"1\""); // the string is another key
  }

  @Test
  void keysAndExpectedValuesAreComparedByValueNotByText() throws Exception {
    initAndLead();
    expect(
        "write_ok",
        "\"type\":\"write\",\"key\":{\"a\":1,\"b\":[2.50]},\"value\":{\"x\":1,\"y\":2}");
    expectValue("{\"x\":1,\"y\":2}", "{ \"b\" : [2.5], \"a\" : 1 }");
    expect(
        "cas_ok",
        "\"type\":\"cas\",\"key\":{\"b\":[2.5],\"a\":1},\"from\":{\"y\":2,\"x\":1},\"to\":7");
    expectValue("7", "{\"a\":1,\"b\":[2.5]}");
  }

  @Test
  void aCompareAndSetThatDoesNotHappenSaysWhy() throws Exception {
    initAndLead();
    expectError(20, "\"type\":\"cas\",\"key\":5,\"from\":1,\"to\":2");
    expectError(20, "\"type\":\"read\",\"key\":5");
    expect("write_ok", "\"type\":\"write\",\"key\":5,\"value\":3");
    expectError(22, "\"type\":\"cas\",\"key\":5,\"from\":1,\"to\":2");
    expectError(22, "\"type\":\"cas\",\"key\":5,\"from\":3.0,\"to\":2"); // 3.0 is not 3
    expectValue("3", "5");
    expect("cas_ok", "\"type\":\"cas\",\"key\":5,\"from\":3,\"to\":2");
    expectValue("2", "5");
  }

  @Test
  void aCompareAndSetCreatesAMissingKeyIfItMay() throws Exception {
    initAndLead();
    String cas = "\"type\":\"cas\",\"key\":6,\"create_if_not_exists\":true,";
    expect("cas_ok", cas + "\"from\":1,\"to\":2");
    expectValue("2", "6");
    expectError(22, cas + "\"from\":1,\"to\":3");
    expect("cas_ok", cas + "\"from\":2,\"to\":4");
    expectValue("4", "6");
  }

  @Test
  void theOperationsOfATransactionRunInTheirOrder() throws Exception {
    initAndLead();
    expectCompleted(
        "[['r',1,null],['append',1,7],['r',1,[7]],['append',1,[8]],['w',2,5],['r',2,5]]",
        "[['r',1,null],['append',1,7],['r',1,null],['append',1,[8]],['w',2,5],['r',2,null]]");
    expectCompleted(
        "[['append',1,'a\\u000ab'],['r',1,[7,[8],'a\\u000ab']],['r','1',null]]",
        "[['append',1,'a\\nb'],['r',1,null],['r','1',null]]");
    expectCompleted(
        "[['append',2,6],['r',2,[5,6]],['w',2,[3]],['append',2,4],['r',2,[3,4]]]",
        "[['append',2,6],['r',2,null],['w',2,[3]],['append',2,4],['r',2,null]]");
    expectCompleted(
        "[['w',2,[]],['append',2,4],['r',2,[4]]]", "[['w',2,[]],['append',2,4],['r',2,null]]");
    expectError(20, "\"type\":\"read\",\"key\":1"); // lin-kv has keys of its own
  }

  @Test
  void aTransactionSpansPartitions() throws Exception {
    node.close();
    node = MaelstromProcess.start(directory, this::said, this::logged, "--groups", "16");
    initAndLead();
    String appends = txn("[['append',1,7],['append',2,8],['append',3,9]]");
    while ("11".equals(ask(appends).body().get("code"))) {
      Thread.onSpinWait(); // a partition has no leader yet
    }
    expectCompleted(
        "[['r',3,[9]],['r',2,[8]],['r',1,[7]]]", "[['r',3,null],['r',2,null],['r',1,null]]");
    assertTrue(hasLogged("(group 16)"));
  }

  @Test
  void aTransactionThatIsRefusedChangesNothing() throws Exception {
    initAndLead();
    String half = "['append',2,'" + "v".repeat(40_000) + "']";
    for (String rest :
        List.of(
            "7",
            "['r',1]",
            "['cas',1,2]",
            "['r','" + "k".repeat(5000) + "',null]",
            half + "," + half,
            (half + ",").repeat(60) + half,
            "['r',1,null],".repeat(63) + "['r',1,null]")) {
      expectError(12, txn("[['w',1,1]," + rest + "]"));
    }
    expectError(12, txn("[]"));
    expectError(12, txn("null"));
    expectError(12, "\"type\":\"txn\"");
    expectCompleted("[['r',1,null],['r',2,null]]", "[['r',1,null],['r',2,null]]");
  }

  @Test
  void whatIsNotARequestOfTheProtocolIsRefusedForCertain() throws Exception {
    initAndLead();
    expectError(10, "\"type\":\"broadcast\",\"message\":1");
    expectError(12, "\"type\":\"read\"");
    expectError(12, "\"type\":\"write\",\"key\":1");
    expectError(12, "\"type\":\"cas\",\"key\":1,\"from\":1");
    expectError(12, "\"type\":\"cas\",\"key\":1,\"from\":1,\"to\":2,\"create_if_not_exists\":1");
    expectError(12, "\"no\":\"type\"");
    expectError(12, "\"type\":17");
    expectError(12, "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\"]"); // once
    expectError(12, "\"type\":\"read\",\"key\":\"" + "k".repeat(5000) + "\"");
    expectError(12, "\"type\":\"write\",\"key\":1,\"value\":\"" + "v".repeat(70_000) + "\"");
    expectError(12, "\"type\":\"write\",\"key\":1,\"value\":\"" + "v".repeat(3 << 20) + "\"");
    expectError(20, "\"type\":\"read\",\"key\":1");
  }

  @Test
  void anInitThatMakesNoClusterIsRefused() throws Exception {
    expectError(12, "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n2\",\"n3\"]");
    expectError(12, "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\",\"n1\"]");
    expectError(12, "\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":\"n1\"");
    expectError(
        12,
        "\"type\":\"init\",\"node_id\":\"a\",\"node_ids\":"
            + "[\"a\",\"b\",\"c\",\"d\",\"e\",\"f\",\"g\",\"h\",\"i\",\"j\"]"); // 9 at most
    assertEquals("init_ok", init().type());
  }

  @Test
  void linesThatAreNoMessagesAreLoggedAndAnsweredByNothing() throws Exception {
    initAndLead();
    node.write("rubbish");
    node.write("{\"src\":\"c1\",\"dest\":\"n1\"");
    node.write("[1]");
    node.write("{\"src\":\"c1\",\"dest\":\"n1\"}");
    node.write("{\"src\":1,\"dest\":\"n1\",\"body\":{}}");
    node.write("");
    // An answer is never answered: two nodes would do so forever.
    node.write(
        "{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"error\",\"in_reply_to\":1,\"code\":1}}");
    expectError(20, "\"type\":\"read\",\"key\":1"); // and this is the next line that comes out
    assertTrue(answers.isEmpty(), answers::toString);
    assertTrue(hasLogged("rubbish"));
    assertTrue(hasLogged("an answer to nothing"));
  }

  @Test
  void whatAnotherNodeSendsThatIsNoFrameIsLoggedAndDropped() throws Exception {
    Message init = ask("\"type\":\"init\",\"node_id\":\"n1\",\"node_ids\":[\"n1\",\"n2\"]");
    assertEquals("init_ok", init.type());
    String greeting = toNode2.poll(30, TimeUnit.SECONDS);
    assertTrue(greeting != null && greeting.contains("hello"), () -> "greets: " + greeting);
    for (String body :
        List.of(
            "\"type\":\"hello\",\"frames\":\"AAAA\"",
            "\"type\":\"raft\",\"frames\":\"?\"",
            "\"type\":\"forward\",\"number\":-1,\"frames\":\"\"",
            "\"type\":\"read\",\"frames\":\"\"",
            "\"type\":\"raft\"")) {
      node.write("{\"src\":\"n2\",\"dest\":\"n1\",\"body\":{" + body + "}}");
    }
    expectError(11, "\"type\":\"read\",\"key\":1"); // one of two nodes is no majority
    assertTrue(answers.isEmpty(), answers::toString);
    assertTrue(hasLogged("the greeting of n2 is not an intact HELLO"));
    assertTrue(hasLogged("base64"));
    assertTrue(hasLogged("\"number\" is a whole number"));
    assertTrue(hasLogged("no message of type \"read\""));
    assertTrue(hasLogged("\"frames\" is missing"));
  }

  @Test
  void aNodeEndsWithItsInputAfterItsLastAnswerAndLeavesNothing() throws Exception {
    initAndLead();
    lastId++;
    node.write(
        "{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"write\",\"msg_id\":"
            + lastId
            + ",\"key\":1,\"value\":1}}");
    assertEquals(0, node.finish());
    assertEquals("write_ok", answer().type());
    assertTrue(answers.isEmpty(), answers::toString);
    assertEquals(List.of(), dataDirectories());
  }

  @Test
  void whatAKilledNodeLeftBehindTheNextOneRemoves() throws Exception {
    initAndLead();
    node.close();
    List<Path> left = dataDirectories();
    assertEquals(1, left.size());
    node = MaelstromProcess.start(directory, this::said, this::logged);
    initAndLead();
    List<Path> now = dataDirectories();
    assertEquals(1, now.size());
    assertFalse(now.contains(left.getFirst()));
  }

  private List<Path> dataDirectories() throws Exception {
    try (Stream<Path> found = Files.walk(directory)) {
      return found.filter(each -> each.getFileName().toString().startsWith("node-")).toList();
    }
  }

  @Test
  void anOptionThatIsWrongIsExplainedOnStandardError() throws Exception {
    try (MaelstromProcess wrong =
        MaelstromProcess.start(directory, answers::add, this::logged, "--election-timeout", "3")) {
      assertEquals(64, wrong.awaitExit());
    }
    assertTrue(hasLogged("--election-timeout is 30 to 60000 milliseconds, not 3"));
    try (MaelstromProcess wrong =
        MaelstromProcess.start(directory, answers::add, this::logged, "--groups", "0")) {
      assertEquals(64, wrong.awaitExit());
    }
    assertTrue(hasLogged("--groups is 1 to 16, not 0"));
    assertTrue(answers.isEmpty(), answers::toString);
  }

  @Test
  void helpHasExamplesAndExitCodes() throws Exception {
    try (MaelstromProcess help =
        MaelstromProcess.start(directory, answers::add, this::logged, "--help")) {
      assertEquals(0, help.awaitExit());
    }
    String text = String.join("\n", answers);
    assertTrue(text.contains("Examples:"), text);
    assertTrue(text.contains("Exit codes:"), text);
  }
}
