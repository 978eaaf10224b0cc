package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ReadFrom;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StatementTest {

  @Test
  void commandsAreReadInAnyCase() throws BadLine {
    assertEquals(Verb.GET, operation("get a").verb());
    assertEquals(Verb.PUT, operation("Put a b").verb());
    assertEquals(Verb.DEL, operation("DEL a").verb());
    assertEquals(Verb.CAS, operation("cas a b c").verb());
    assertInstanceOf(Statement.Status.class, Statements.parse("describe"));
    assertInstanceOf(Statement.Exit.class, Statements.parse("quit"));
  }

  @Test
  void theKeyOfAnOperationIsToldInItsAnswer() throws BadLine {
    assertEquals("a b", new String(operation("GET 'a b'").key(), StandardCharsets.UTF_8));
  }

  @Test
  void aReadMaySayAfterItsKeyWhoAnswers() throws BadLine {
    assertEquals(ReadFrom.LEADER, operation("GET --stale").request().readFrom());
    assertEquals(ReadFrom.STALE, operation("GET a --stale").request().readFrom());
    assertEquals(ReadFrom.ANY_REPLICA, operation("ITEM a --replica").request().readFrom());
    assertTrue(complaint("GET a --stale --replica").contains("too many words"));
  }

  @Test
  void emptyLinesAndCommentsAreNothing() throws BadLine {
    assertInstanceOf(Statement.Nothing.class, Statements.parse(""));
    assertInstanceOf(Statement.Nothing.class, Statements.parse("  # PUT a b"));
  }

  @Test
  void aWrongNumberOfWordsIsAnsweredByTheSynopsis() {
    assertTrue(complaint("GET").contains("expected: GET key."), complaint("GET"));
    assertTrue(complaint("PUT a").contains("expected: PUT key value."), complaint("PUT a"));
    assertTrue(complaint("GET a b").contains("with spaces in quotes"), complaint("GET a b"));
    assertTrue(complaint("PING now").contains("expected: PING."), complaint("PING now"));
  }

  @Test
  void anUnknownCommandIsAnsweredByAllThatThereAre() {
    String complaint = complaint("FROB a b");
    assertTrue(complaint.contains("'FROB'"), complaint);
    for (Verb verb : Verb.values()) {
      assertTrue(complaint.contains(verb.name()), complaint);
    }
  }

  @Test
  void theWordsOfOtherStoresAreAnsweredByOurs() {
    assertTrue(complaint("set a b").contains("did you mean PUT?"), complaint("set a b"));
    assertTrue(complaint("DELETE a").contains("did you mean DEL?"), complaint("DELETE a"));
    assertTrue(complaint("EXISTS a").contains("did you mean GET?"), complaint("EXISTS a"));
    assertTrue(complaint("SETNX a b").contains("did you mean CAS?"), complaint("SETNX a b"));
  }

  @Test
  void anUnquotedValueIsAllThatFollowsItsKey() throws BadLine {
    assertEquals(
        operation("PUT mykey 'hello world'").request().bytes(),
        operation("PUT mykey hello world").request().bytes());
    assertEquals(
        operation("CAS a b 'c d'").request().bytes(), operation("CAS a b c d").request().bytes());
  }

  @Test
  void keysAndValuesOutOfBoundsAreRefusedBeforeAnythingIsSent() {
    assertTrue(complaint("GET ''").contains("4096"), complaint("GET ''"));
    String key = "k".repeat(4097);
    assertTrue(complaint("PUT " + key + " v").contains("4097"), "the length is told");
    String value = "v".repeat((1 << 20) + 1);
    assertThrows(BadLine.class, () -> Statements.parse("PUT k " + value));
  }

  @Test
  void everyExampleOfTheHelpIsAStatement() throws BadLine {
    for (Verb verb : Verb.values()) {
      Statements.parse(verb.example);
      assertEquals(verb, Verb.of(verb.synopsis.split(" ", 2)[0]));
    }
  }

  private static Statement.Operation operation(String line) throws BadLine {
    return assertInstanceOf(Statement.Operation.class, Statements.parse(line));
  }

  private static String complaint(String line) {
    return assertThrows(BadLine.class, () -> Statements.parse(line)).sentence();
  }
}
