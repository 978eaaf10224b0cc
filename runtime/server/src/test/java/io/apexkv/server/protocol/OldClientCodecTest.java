package io.apexkv.server.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.loop.RawSocketClient;
import io.apexkv.server.protocol.redis.ScriptedConnection;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a real node rarely shows: time that passes, groups that refuse, answers that are late. */
final class OldClientCodecTest {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final byte[] OPEN = ByteBuffer.allocate(16).putLong(1).putInt(8).array();

  private long nowNanos;
  private final MultiGroupSessions sessions =
      new MultiGroupSessions(Placement.dealt(3), () -> nowNanos);
  private final ScriptedConnection connection =
      new ScriptedConnection(new OldClientCodec(new BinaryCodec(1), sessions));

  private void send(int command, int flags, byte[] payload) {
    connection.receive(new String(RawSocketClient.frame(command, flags, 7, payload), ISO_8859_1));
  }

  private void delete(long session, int keyLength) {
    ByteBuffer payload = ByteBuffer.allocate(38).putLong(1).putLong(session).putLong(1).putLong(1);
    payload.put((byte) ClientCommand.DEL).putInt(keyLength).put((byte) 'k');
    send(ClientCommand.COMMAND, 0, payload.array());
  }

  private List<Long> groupsAsked() {
    return connection.requests.stream().map(frame -> frame.getLong(PAYLOAD)).toList();
  }

  @Test
  void aSessionThatIsUsedIsRenewedInAllGroupsOnceInAPeriod() {
    long session = sessions.newId();
    delete(session, 1);
    assertEquals(1, connection.requests.size());
    connection.answer(ClientAnswer.OK);
    String answer = connection.replies();

    nowNanos += MultiGroupSessions.RENEWAL_NANOS;
    delete(session, 1);
    delete(session, 1);
    long home = groupsAsked().getFirst();
    assertEquals(List.of(home, 1L, 2L, 3L, home), groupsAsked());
    connection.answer(ClientAnswer.OK);
    for (int group = 1; group <= 3; group++) {
      connection.error("BUSY: the number is beyond the session's window");
    }
    connection.answer(ClientAnswer.OK);
    assertEquals(answer + answer, connection.replies());
  }

  @Test
  void aSessionIsRefusedIfAnyGroupRefusesItsPart() {
    for (int refusing = 0; refusing < 3; refusing++) {
      send(ClientCommand.OPEN_SESSION, 0, OPEN);
      assertEquals(List.of(1L, 2L, 3L), groupsAsked());
      for (int part = 0; part < 3; part++) {
        assertEquals("", connection.replies());
        if (part == refusing) {
          connection.error("NO_LEADER: " + part);
        } else {
          connection.answer(ClientAnswer.SESSION, new byte[24]);
        }
      }
      assertEquals("NO_LEADER: " + refusing, connection.replies().substring(PAYLOAD + 4));
    }
  }

  @Test
  void aRequestWhoseAnswerMayOvertakeWaitsUntilTheCodecHasItsOwnAnswers() {
    send(ClientCommand.OPEN_SESSION, 0, OPEN);
    send(ClientCommand.PING, ClientFrame.FLAG_REDIRECT, new byte[0]);
    for (int left = 3; left > 0; left--) {
      assertEquals(left, connection.requests.size());
      connection.answer(ClientAnswer.SESSION, new byte[24]);
    }
    assertEquals(ClientCommand.PING, ClientFrame.command(connection.requests.remove(), 0));
    send(ClientCommand.OPEN_SESSION, 0, OPEN);
    assertEquals(List.of(1L), groupsAsked(), "it is a new client's connection now");
  }

  @Test
  void malformedFramesAreLeftToTheKernelAndToTheBinaryCodec() {
    delete(5, 2);
    delete(5, -1);
    delete(0, 1);
    send(ClientCommand.COMMAND, 0, OPEN);
    assertEquals(List.of(1L, 1L, 1L, 1L), groupsAsked());
    connection.receive("no frame");
    assertTrue(connection.ending.contains("magic number"), connection.ending);
  }
}
