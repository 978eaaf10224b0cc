package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which uncommitted writes a read waits for. No disk completes a write until a test allows it. */
final class ReadDependenciesTest extends OneGroupFixture {

  private long session;

  @BeforeEach
  void stallTheDisks() {
    client.write("a", "old");
    session = client.newSession();
    holdDisks(true);
  }

  private void holdDisks(boolean isHeld) {
    for (int node = 1; node <= 3; node++) {
      cluster.server(node).diskHeld = isHeld;
    }
  }

  private List<Integer> answered() {
    cluster.run(20);
    List<Integer> sequences = new ArrayList<>();
    while (client.hasAnswer()) {
      sequences.add(ClientFrame.sequence(client.frame(), 0));
    }
    return sequences;
  }

  private int scan(String from, String to) {
    return client.send(
        ClientCommand.SCAN, new Payload().u64(1).u8(0).u32(0).string("").string(from).string(to));
  }

  @Test
  void aGetOvertakesWritesOfOtherKeys() {
    client.put("b", "new");
    client.delete("aa");
    client.compareAndSet("c", null, "new");
    client.command(1, session, 1, 1, "d", "new");
    assertEquals("old", client.read("a"));
  }

  @Test
  void aGetSeesTheEarlierWriteOfItsKeyAndNotTheLaterOne() {
    client.put("a", "earlier");
    client.put("b", "new");
    client.get("a");
    client.put("a", "later");
    assertEquals(List.of(), answered());
    holdDisks(false);
    assertEquals("OK", client.text());
    assertEquals("earlier", client.text());
  }

  @Test
  void aGetSeesWhatOthersWroteBeforeItsConnectionsLastWrite() {
    new MiniClient(cluster, leader, 2).put("a", "other");
    cluster.run(1);
    client.put("b", "new");
    client.get("a");
    assertEquals(List.of(), answered());
    holdDisks(false);
    assertEquals("other", client.text());
  }

  @Test
  void aScanWaitsOnlyForWritesInItsRange() {
    client.put("c", "new");
    scan("c", "d");
    scan("", "");
    List<Integer> outside = List.of(scan("a", "c"), scan("ca", ""));
    assertEquals(outside, answered());
  }

  @Test
  void aGetWaitsForATransaction() {
    MiniTransaction.send(client, "DEL b; DEL a");
    client.get("a");
    assertEquals(List.of(), answered());
  }

  @Test
  void getsOfOneKeyKeepTheirOrderWhenALongBacklogShrinks() {
    holdDisks(false);
    for (int i = 0; i < 60; i++) {
      client.put("b", "new");
    }
    cluster.run(1);
    cluster.fate = (_, _, frame) -> PeerFrame.lengthOf(frame, 0, 4) > 1000 ? 0 : 1;
    for (int i = 0; i < 10; i++) {
      client.put("b", "delayed".repeat(200));
    }
    int first = client.get("a");
    cluster.await(client::hasAnswer, "the first writes commit");
    List<Integer> gets = List.of(first, client.get("a"));
    cluster.run(50);
    cluster.healAll();
    cluster.run(200);

    assertEquals(gets, answered().stream().filter(gets::contains).toList());
  }
}
