package io.apexkv.client.core;

import static io.apexkv.client.core.ScriptedWorld.MILLI;
import static io.apexkv.client.core.ScriptedWorld.N1;
import static io.apexkv.client.core.ScriptedWorld.N2;
import static io.apexkv.client.core.ScriptedWorld.N3;
import static io.apexkv.client.core.ScriptedWorld.bytes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client follows its cluster to new servers, though all that its user named have left. */
class NewServersTest {
  private static final String N4 = "n4:4";
  private static final String N5 = "n5:5";

  private final ScriptedWorld world = ScriptedWorld.ready();

  @Test
  void aRefreshFindsServersThatNoRedirectHasNamed() {
    world.core.refresh(world.nowNanos);
    describe(world.next(ClientCommand.DESCRIBE, N2), 2, List.of(N1, N2, N3, N4));
    world.submit(ClientRequest.get(bytes("k")));
    world.next(ClientCommand.GET, N1);
    world.stop(List.of(N1, N2, N3));
    awaitGetAt(N4);
  }

  @Test
  void aNewServerTellsOfOtherNewServersWhenItIsGreeted() {
    world.submit(ClientRequest.get(bytes("k")));
    world.greets = false;
    world.redirect(world.next(ClientCommand.GET, N1), N4);
    describe(world.next(ClientCommand.DESCRIBE, N4), 4, List.of(N1, N2, N3, N4, N5));
    world.greets = true;
    world.next(ClientCommand.GET, N4);
    world.stop(List.of(N1, N2, N3, N4));
    awaitGetAt(N5);
  }

  @Test
  void aServerThatHasLeftUnawaresDoesNotHideTheOtherSeeds() {
    assertTriesSecondAfterFirstKnowsNoLeader(List.of(N1));
  }

  @Test
  void membersThatWereDownAtFirstAreTriedWhenTheOnlyOtherKnowsNoLeader() {
    assertTriesSecondAfterFirstKnowsNoLeader(List.of(N1, N2, N3));
  }

  private static void assertTriesSecondAfterFirstKnowsNoLeader(List<String> members) {
    ScriptedWorld fresh = new ScriptedWorld();
    fresh.refusing.addAll(List.of(N2, N3));
    fresh.submit(ClientRequest.get(bytes("k")));
    SentFrame greeting = fresh.next(ClientCommand.DESCRIBE, N1);
    fresh.deliver(greeting, AnswerFrames.description(greeting.sequence(), 1, 16, 1, 0, members));
    fresh.refusing.clear();
    fresh.advance(100 * MILLI);

    fresh.error(fresh.next(ClientCommand.GET, N1), "NO_LEADER: group 1 has no leader here");

    assertTrue(
        fresh.sent.stream().anyMatch(sent -> sent.address().equals(N2)), fresh.sent::toString);
  }

  private void describe(SentFrame frame, int node, List<String> members) {
    world.deliver(frame, AnswerFrames.description(frame.sequence(), node, 16, 1, 0, members));
  }

  private void awaitGetAt(String address) {
    world.advance(400 * MILLI);
    assertTrue(
        world.sent.stream()
            .anyMatch(
                sent -> sent.command() == ClientCommand.GET && sent.address().equals(address)),
        world.sent::toString);
  }
}
