package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.N1;
import static io.apexkv.client.core.ScriptedWorld.N2;
import static io.apexkv.client.core.ScriptedWorld.N3;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ScriptedWorld.Ending;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Requests in quorum keyspaces. No node of this world knows a leader. */
final class CoordinatorsTest {

  private final ScriptedWorld world = new ScriptedWorld();

  CoordinatorsTest() {
    world.greets = true;
  }

  @Test
  void aReadTellsValueAndStampAndWhetherItIsSloppy() {
    Ending read = world.submit(ClientRequest.getIn("carts", bytes("k")));
    SentFrame frame = next();
    assertEquals(ClientCommand.GET, frame.operation());
    answer(frame, KeyspaceFrames.FOUND | KeyspaceFrames.SLOPPY, "milk");

    Stamped found = assertInstanceOf(Stamped.class, read.outcome());
    assertEquals(Optional.of("milk"), found.text());
    assertEquals(Instant.ofEpochMilli(1234), found.stamp().instant());
    assertEquals(3, found.stamp().server());
    assertTrue(found.isSloppy());
  }

  @Test
  void theTimeOrdersStampsAndThenTheUnsignedOrigin() {
    assertTrue(new QuorumStamp(2, 0).compareTo(new QuorumStamp(1, 9)) > 0);
    assertTrue(new QuorumStamp(1, 40_000 << 16).compareTo(new QuorumStamp(1, 1 << 16)) > 0);
  }

  @Test
  void keysAreSpreadOverAllNodesWithoutASession() {
    assertEquals(Set.of(N1, N2, N3), nodesOfManyWrites());
  }

  @Test
  void aRequestThroughOneNodeGoesOnlyThere() {
    for (int i = 0; i < 20; i++) {
      world.submit(ClientRequest.deleteIn("carts", bytes("k" + i)).through(N1));
      assertEquals(N1, next().address());
    }
  }

  @Test
  void aNodeThatIsOutOfReachDelaysOnlyTheFirstRequestOfANewClient() {
    world.silent.add(N1);
    put("first");
    world.advanceUntilSent(ClusterVerifier.GRACE_NANOS);
    answer(next(), 0, "");
    assertEquals(Set.of(N2, N3), nodesOfManyWrites());
    world.advance(400 * MILLI);
    assertEquals(Set.of(N2, N3), nodesOfManyWrites());

    world.silent.clear();
    world.advance(400 * MILLI);
    assertEquals(Set.of(N1, N2, N3), nodesOfManyWrites());
  }

  @Test
  void pendingWritesOfAKeyStayOnOneConnectionWhileBetterNodesCome() {
    world.refusing.addAll(List.of(N2, N3));
    for (int round = 0; round < 3; round++) {
      for (int key = 0; key < 20; key++) {
        put("k" + key);
        next(N1);
      }
      world.refusing.clear();
      world.advance(100 * MILLI);
      put("another" + round);
      answer(next(), 0, "");
    }
    assertEquals(3, world.connections.size());
  }

  @Test
  void aRefusedWriteIsTriedAtEachOtherNode() {
    for (String word : List.of("NO_QUORUM", "RECOVERING", "STOPPING", "BUSY")) {
      Ending write = put("k");
      Set<String> asked = new TreeSet<>();
      for (int node = 0; node < 3; node++) {
        SentFrame frame = next();
        asked.add(frame.address());
        world.error(frame, word + ": not now");
        world.advanceUntilSent(200 * MILLI);
      }
      assertEquals(Set.of(N1, N2, N3), asked, word);
      answer(next(), 0, "");
      assertFalse(assertInstanceOf(Stamped.class, write.outcome()).isSloppy());
    }
  }

  @Test
  void aNodeThatRefusesAnyRequestAsStoppingGetsNoFurtherWrites() {
    assertEquals(Set.of(N1, N2, N3), nodesOfManyWrites());
    world.submit(ClientRequest.ping(N1));
    world.error(world.sent.remove(), "STOPPING: not now");
    assertEquals(Set.of(N2, N3), nodesOfManyWrites());
  }

  @Test
  void aWriteThatMayBeAppliedIsNeverRepeated() {
    Ending unknown = put("k");
    world.error(next(), "UNKNOWN: too few copies");
    Ending lost = world.submit(ClientRequest.deleteIn("carts", bytes("k")));
    world.disconnect(next());
    Ending unanswered = put("k");
    next();
    world.advance(3000 * MILLI);

    for (Ending write : List.of(unknown, lost, unanswered)) {
      assertInstanceOf(Outcome.Unknown.class, write.outcome());
    }
    assertTrue(world.sent.isEmpty());
  }

  @Test
  void aReadIsRepeatedAtAnotherNode() {
    Ending read = world.submit(ClientRequest.getIn("carts", bytes("k")));
    SentFrame first = next();
    world.disconnect(first);
    world.advanceUntilSent(100 * MILLI);
    SentFrame second = next();
    assertNotEquals(first.address(), second.address());
    answer(second, 0, "");
    assertEquals(Optional.empty(), assertInstanceOf(Stamped.class, read.outcome()).value());
  }

  @Test
  void aWriteFailsIfNoNodeCanBeReached() {
    world.refusing.addAll(List.of(N1, N2, N3));
    Ending write = put("k");
    world.advance(3000 * MILLI);
    String message = assertInstanceOf(Outcome.Failed.class, write.outcome()).message();
    assertTrue(message.contains("connection refused"), message);
  }

  @Test
  void wrongNamesAndKeysAreRefusedAtOnce() {
    for (String name : List.of("", "default", "two words", "x".repeat(33))) {
      assertThrows(IllegalArgumentException.class, () -> ClientRequest.getIn(name, bytes("k")));
    }
    assertThrows(IllegalArgumentException.class, () -> ClientRequest.getIn("a", new byte[4091]));
  }

  private Set<String> nodesOfManyWrites() {
    Set<String> nodes = new TreeSet<>();
    for (int key = 0; key < 40; key++) {
      put("k" + key);
      SentFrame frame = next();
      nodes.add(frame.address());
      answer(frame, 0, "");
    }
    return nodes;
  }

  private Ending put(String key) {
    return world.submit(ClientRequest.putIn("carts", bytes(key), bytes("v")));
  }

  private SentFrame next() {
    return world.next(ClientCommand.IN_KEYSPACE);
  }

  private void next(String address) {
    world.next(ClientCommand.IN_KEYSPACE, address);
  }

  private void answer(SentFrame frame, int flags, String value) {
    ByteBuffer payload = ByteBuffer.allocate(KeyspaceFrames.VALUE_AT + value.length());
    KeyspaceFrames.putStamped(payload, 0, Stamp.time(1234) + 1, 3 << 16, flags, value.length());
    payload.put(KeyspaceFrames.VALUE_AT, bytes(value));
    world.deliver(
        frame, AnswerFrames.frame(ClientAnswer.STAMPED, frame.sequence(), payload.array()));
  }
}
