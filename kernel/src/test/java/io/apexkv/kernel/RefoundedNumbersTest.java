package io.apexkv.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.MiniClient.Payload;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Server 1 misses some writes, and then goes on alone. A client remembers their versions. */
final class RefoundedNumbersTest {
  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .walSegmentBytes(64 << 10)
          .keptLogBytes(64 << 10)
          .logBudgetBytes(1 << 20)
          .build();

  private final MiniCluster cluster = new MiniCluster(3, 1, LIMITS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer survivor = cluster.server(1);
  private long kept;
  private long lost;

  private void refoundAt(int level) {
    cluster.wallAheadMillis = 1_800_000_000_000L;
    for (MiniServer server : cluster.servers) {
      server.level = level;
      cluster.restart(server);
    }
    cluster.await(() -> operator.map(1).level() == level, "the level rises");
    cluster.elect(1);
    kept = put(2, "a", "kept");
    cluster.assertEqualReplicas(1);
    cluster.kill(survivor);
    cluster.run(1_000);
    for (int i = 0; i < 10; i++) {
      lost = put(2, "a", "lost");
    }
    cluster.kill(cluster.server(2));
    cluster.kill(cluster.server(3));
    cluster.restart(survivor);
    assertEquals("OK", operator.refound(1, 0, 50, 2, 3));
    assertEquals("OK", operator.ask(1, new MapChange.GiveUp(List.of(2, 3), List.of())));
    assertEquals("OK", operator.refound(1, 1, 50));
    cluster.await(() -> cluster.leader(1) == survivor, "the survivor leads");
  }

  private long put(int node, String key, String value) {
    MiniClient client = operator.client(node);
    client.put(key, value);
    assertEquals("OK", client.text());
    return version(node, key);
  }

  private long version(int node, String key) {
    return ask(node, ClientCommand.GET_ITEM, new Payload().string(key), ClientAnswer.ITEM);
  }

  private long ask(int node, int command, Payload payload, int expected) {
    MiniClient client = operator.client(node);
    client.send(command, payload);
    ByteBuffer answer = client.frame();
    assertEquals(expected, ClientFrame.command(answer, 0), () -> MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  private MiniWatch watch(long connection, long after) {
    return new MiniWatch(cluster, survivor, connection, "a", after, MiniWatch.PLENTY);
  }

  @Test
  void keysKeepTheirVersionsAndAPlaceInTheLostHistoryIsGone() {
    refoundAt(2);
    assertEquals(kept, version(1, "a"));
    long now = ask(1, ClientCommand.READ_INDEX, new Payload().u64(1), ClientAnswer.INDEX);
    assertTrue(watch(901, lost).news().startsWith("GONE"));
    MiniWatch afterKept = watch(902, kept);
    MiniWatch afterNow = watch(903, now);
    cluster.run(10);
    long next = put(1, "a", "new");
    assertTrue(lost < now && now < next && next < 1L << 53);
    assertEquals("a=new<kept", afterKept.news());
    assertEquals("a=new<kept", afterNow.news());
    assertEquals(List.of(next), afterNow.versions);
  }

  @Test
  void theJumpOutlivesItsEntryInSnapshotsAndTransfers() {
    refoundAt(2);
    long last = 0;
    while (survivor.kernel.view(1).firstIndex() < lost) {
      last = put(1, "a", "v".repeat(8_000));
    }
    cluster.restart(survivor);
    cluster.run(1_000);
    MiniServer joined = operator.join(1);
    joined.level = 2;
    cluster.restart(joined);
    operator.settle(1);
    assertEquals("", survivor.halted + joined.halted);
    assertTrue(put(joined.node, "b", "new") > last && last > 1L << 50);
    cluster.run(200);
    assertEquals(survivor.digest(1), joined.digest(1));
  }

  @Test
  void belowLevel2NoEntryIsWrittenThatAReleaseCannotRead() {
    refoundAt(1);
    assertTrue(put(1, "a", "new") <= lost);
  }
}
