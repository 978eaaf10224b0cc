package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** An old client's session has one id in all groups, so its node chooses it. */
final class ChosenSessionTest {

  @Test
  void itGetsItsIdAlsoIfTheLeaderFirstGivesFreshTime() {
    DowntimeCluster cluster = new DowntimeCluster(3);
    MiniCluster mini = cluster.mini;
    cluster.down(1_000);
    mini.fate = (sender, receiver, frame) -> PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
    cluster.start(1, 2, 3);
    mini.await(() -> mini.leader(1) != null, "a leader");
    MiniServer leader = Objects.requireNonNull(mini.leader(1));
    mini.run((int) (leader.config.timing().electionTimeoutNanos() / MiniCluster.MILLI) + 5);
    long last = leader.kernel.view(1).lastIndex();

    MiniClient client = new MiniClient(mini, leader, 1);
    client.send(ClientCommand.OPEN_SESSION, new Payload().u64(1).u32(0).u32(0).u64(4711));
    assertEquals(last + 2, leader.kernel.view(1).lastIndex());
    mini.healAll();
    assertEquals(4711, client.session());
  }
}
