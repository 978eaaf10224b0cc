package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A leader is cut off, takes writes, and goes on alone. The lost servers may have given the
 * versions of these writes to others, so nobody may see them.
 */
final class DoubtfulVersionsTest {

  private static final String LARGE = "v".repeat(8_000);

  private final MiniCluster cluster =
      new MiniCluster(3, 1, Configs.SMALL.but().keptLogBytes(1L << 29).build());
  private final MiniServer survivor = new DowntimeCluster(cluster).leader();
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniClient client = new MiniClient(cluster, survivor, 900);

  /** The last entry that was committed before the cut, and the last doubtful one. */
  private long sure;

  private long last;

  private void refoundAfterWrites(int count, String value) {
    sure = survivor.kernel.view(1).lastIndex();
    cluster.isolate(survivor);
    for (int i = 0; i < count; i++) {
      client.put("doubtful", value);
    }
    cluster.run(1_000);
    last = survivor.kernel.view(1).lastIndex();
    int one = survivor.node % 3 + 1;
    int other = one % 3 + 1;
    cluster.kill(cluster.server(one));
    cluster.kill(cluster.server(other));
    cluster.healAll();
    List<Integer> lost = List.of(Math.min(one, other), Math.max(one, other));
    assertEquals("OK", operator.refound(survivor.node, 0, 50, one, other));
    assertEquals("OK", operator.ask(survivor.node, new MapChange.GiveUp(lost, List.of())));
    assertEquals("OK", operator.refound(survivor.node, 1, 50));
  }

  private MiniWatch watch(MiniServer server, long connection) {
    return new MiniWatch(cluster, server, connection, "doubtful", MiniWatch.NOW, MiniWatch.PLENTY);
  }

  @Test
  void aSurvivorShowsNoneWhileItsJumpWaitsForASnapshot() {
    for (int i = 0; i < 60; i++) {
      client.put("k" + i, LARGE);
      assertEquals("OK", client.text());
    }
    TestSnapshots.beginAndHold(cluster, survivor, client);
    MiniWatch early = watch(survivor, 901);
    refoundAfterWrites(1, "v");
    cluster.await(() -> survivor.kernel.view(1).appliedIndex() == last, "the write is applied");
    assertTrue(early.news().startsWith("BUSY"));
    assertTrue(watch(survivor, 902).news().startsWith("BUSY"));
    MiniClient reader = new MiniClient(cluster, survivor, 903);
    reader.send(ClientCommand.GET_ITEM, ClientFrame.FLAG_STALE, new Payload().string("doubtful"));
    cluster.run(50);
    assertFalse(reader.hasAnswer());

    survivor.snapshotsHeld = false;
    assertTrue(reader.frame().getLong(ClientFrame.HEADER_BYTES) > 1L << 50);
    assertEquals("", watch(survivor, 904).news());
  }

  @Test
  void aNewcomerShowsNoneBeforeItHasHeardOfTheJump() {
    refoundAfterWrites(10, LARGE);
    cluster.await(() -> cluster.leader(1) == survivor, "the survivor leads");
    cluster.fate = (sender, receiver, frame) -> bringsTheJump(frame) ? 0 : 1;
    MiniServer joined = operator.join(survivor.node);
    cluster.restart(joined);
    cluster.await(() -> joined.kernel.view(1).appliedIndex() > sure, "it applies such writes");
    assertTrue(watch(joined, 901).news().startsWith("BUSY"));

    cluster.healAll();
    cluster.await(() -> joined.kernel.view(1).appliedIndex() > last + 2, "it has caught up");
    assertEquals("", watch(joined, 902).news());
  }

  @Test
  void aNewcomerThatGoesOnAloneWithoutTheJumpKeepsNone() {
    refoundAfterWrites(10, LARGE);
    cluster.await(() -> cluster.leader(1) == survivor, "the survivor leads");
    cluster.fate = (sender, receiver, frame) -> bringsTheJump(frame) ? 0 : 1;
    MiniServer joined = operator.join(survivor.node);
    cluster.restart(joined);
    cluster.await(() -> joined.kernel.view(1).appliedIndex() > sure, "it applies such writes");
    cluster.run(500);
    cluster.kill(survivor);
    cluster.run(1_000);

    List<Integer> lost = List.of(survivor.node);
    assertEquals("OK", operator.refound(joined.node, 0, 100, survivor.node));
    assertEquals("OK", operator.ask(joined.node, new MapChange.GiveUp(lost, List.of())));
    assertEquals("OK", operator.refound(joined.node, 1, 100));
    cluster.await(() -> cluster.leader(1) == joined, "the newcomer leads");
    MiniClient reader = new MiniClient(cluster, joined, 903);
    reader.send(ClientCommand.GET_ITEM, new Payload().string("doubtful"));
    long version = reader.frame().getLong(ClientFrame.HEADER_BYTES);
    assertTrue(version > 1L << 50 && version < 1L << 53, "version " + version);
  }

  private boolean bringsTheJump(ByteBuffer frame) {
    if (PeerFrame.kind(frame, 0) != PeerFrame.APPEND || PeerFrame.group(frame, 0) != 1) {
      return false;
    }
    long previous = Append.previousIndex(frame, PeerFrame.HEADER_BYTES);
    return previous <= last && previous + Append.count(frame, PeerFrame.HEADER_BYTES) > last;
  }
}
