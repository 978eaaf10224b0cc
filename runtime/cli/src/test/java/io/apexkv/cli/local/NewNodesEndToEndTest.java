package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.QuorumKeyspace;
import io.apexkv.client.core.QuorumStamp;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.RemovalMarker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** The commands of an operator, while a real cluster moves from its founder to a new node. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class NewNodesEndToEndTest extends LocalClusterFixture {

  @Test
  void theCommandsFollowAClusterWhoseFounderLeaves() throws Exception {
    List<Integer> ports = Ports.someFree(2).ports();
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    done(
        "up",
        "--ports",
        ports.getFirst().toString(),
        "--groups",
        "2",
        "--cross-partition-transactions=false",
        "--segment-bytes",
        "3m",
        "--http",
        "off");
    assertTrue(done("server policy --json").contains("\"crossPartitionTransactions\":false"));
    done("server policy --cross-partition-transactions");
    assertTrue(done("server policy --json").contains("\"crossPartitionTransactions\":true"));
    done("cli", "-c", "PUT a 1", "-c", "PUT b 2", "-c", "PUT c 3", "-c", "PUT d 4");
    MapClient cluster = new MapClient(addresses, Duration.ofMinutes(2));
    cluster.change(new MapChange.SetPolicy(new ClusterMap.Policy(1, 300_000)));
    done("keyspace create carts --kind quorum --copies 1 --sloppy");
    done("cli", "--keyspace", "carts", "-c", "PUT a milk", "-c", "PUT b tea", "-c", "DEL b");
    try (JoinFiles interrupted = JoinFiles.begin(files().joining())) {
      cluster.change(new MapChange.Join(addresses.getLast(), "b", 150, interrupted.token()));
    }
    String added = done("up", "--add", "--port", ports.getLast().toString(), "--zone", "b");
    assertTrue(added.contains("node 2 has joined"), added);

    cluster.await("share the groups", map -> map.isSettled() && map.hasPartitionOn(2));
    String status = apex("status", "--json").out();
    assertEquals(3, status.split("no-replica", -1).length, status);
    String saved = done("backup", "--json", directory.resolve("backup").toString());
    assertTrue(saved.contains("\"keys\":4"), saved);
    assertTrue(saved.contains("\"keys\":1,\"mayLack\":\"nothing\""), saved);

    cluster.change(new MapChange.Leave(1));
    cluster.await("remove the founder", map -> map.isGone(1));
    cluster.await("see the founder end", _ -> RemovalMarker.isIn(files().data(1)));
    done("down");
    ApexRun.apex("verify", files().data(2).toString()).ended(0);
    String up = done("up");
    assertTrue(up.contains("healthy: 1 node, 2 groups"), up);
    assertNull(files().pid(1).living());
    assertEquals(List.of(2), LocalCluster.read(files()).ids());
    assertEquals("1\n4\n", done("cli", "-c", "GET a", "-c", "GET d"));
    assertFalse(done("status").contains(addresses.getFirst()));
    theQuorumKeyspaceHasMovedAndCanBeDropped(addresses.getLast());
  }

  private void theQuorumKeyspaceHasMovedAndCanBeDropped(String address) {
    String checked = done("keyspace check carts --wait 1m");
    assertTrue(checked.contains("no hint waits: 1 key."), checked);
    assertTrue(done("status").contains("keyspace carts: no hints"));
    assertTrue(done("ring --json").contains("\"keyspaceCopies\":64"));
    try (ApexClient client = ApexClient.connect(address)) {
      QuorumKeyspace carts = client.keyspace("carts");
      assertEquals(Optional.of("milk"), carts.get("a"));
      assertEquals(Optional.empty(), carts.get("b"));
      QuorumStamp written = carts.put("a", "").stamp();
      assertEquals(written, carts.getStamped("a").stamp());
      assertEquals(Optional.of(""), carts.get("a"));
      assertTrue(carts.delete("a").stamp().compareTo(written) > 0);

      apex("keyspace drop carts").ended(ExitCodes.WRONG_USE);
      assertTrue(done("keyspace list").contains("carts"));
      done("keyspace drop carts --yes");
      assertThrows(FailedException.class, () -> carts.get("a"));
    }
  }

  /** The output of a command that has to succeed. */
  private String done(String... arguments) {
    return apex(arguments).ended(0).out();
  }
}
