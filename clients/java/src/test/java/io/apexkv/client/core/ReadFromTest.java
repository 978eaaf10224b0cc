package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.N1;
import static io.apexkv.client.core.ScriptedWorld.N2;
import static io.apexkv.client.core.ScriptedWorld.N3;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where reads go that need not go to the leader. */
class ReadFromTest {

  private final ScriptedWorld world =
      ScriptedWorld.ready(ClientSettings.of(List.of(N1, N2), 42), 3);

  private SentFrame read(ReadFrom from, String expectedAt) {
    world.submit(ClientRequest.get(bytes("k"), from));
    return world.next(ClientCommand.GET, expectedAt);
  }

  @Test
  void theyGoToTheSeedsInTurnAndTheirAnswersNameNoLeader() {
    for (String seed : List.of(N1, N2, N1)) {
      SentFrame frame = read(ReadFrom.ANY_REPLICA, seed);
      assertEquals(ClientFrame.FLAG_REPLICA | ClientFrame.FLAG_REDIRECT, frame.flags());
      world.answer(frame, ClientAnswer.NOT_FOUND);
    }
    assertEquals(
        ClientFrame.FLAG_STALE | ClientFrame.FLAG_REDIRECT, read(ReadFrom.STALE, N2).flags());
    assertEquals(ClientFrame.FLAG_REDIRECT, read(ReadFrom.LEADER, N3).flags());
  }

  @Test
  void ifASeedCannotAnswerTheLeaderIsAsked() {
    world.redirect(read(ReadFrom.ANY_REPLICA, N1), N3);
    world.answer(world.next(ClientCommand.GET, N3), ClientAnswer.NOT_FOUND);
    world.error(read(ReadFrom.STALE, N2), "RECOVERING: this node still reads its log");
    world.advanceUntilSent(1000 * MILLI);
    world.next(ClientCommand.GET, N3);
  }

  @Test
  void aSeedThatFailedIsLeftOutUntilItAnswersAgain() {
    world.refusing.add(N1);
    world.disconnect(read(ReadFrom.STALE, N1));
    world.advanceUntilSent(1000 * MILLI);
    world.answer(world.next(ClientCommand.GET, N3), ClientAnswer.NOT_FOUND);
    for (int i = 0; i < 3; i++) {
      world.advance(5000 * MILLI);
      world.answer(read(ReadFrom.STALE, N2), ClientAnswer.NOT_FOUND);
    }
    world.refusing.clear();
    world.advance(5000 * MILLI);
    read(ReadFrom.STALE, N2);
    read(ReadFrom.STALE, N1);
  }
}
