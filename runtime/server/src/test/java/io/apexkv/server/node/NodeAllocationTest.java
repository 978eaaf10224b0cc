package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apexkv.client.core.Address;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A warm node serves without allocating, from socket to disk and back. */
@Tag("full")
@Tag("long")
class NodeAllocationTest {

  private static final int ROUNDS = 8;
  private static final int OPERATIONS = 10_000;
  private static final int PIPELINED = 50;

  /**
   * Periodic work allocates regardless of the load: the check of free space, the superblock's
   * checkpoint and the sweep of connections. On a busy machine, a round takes long enough for that
   * to matter.
   */
  private static final int PERIODIC_BYTES_PER_NODE_AND_SECOND = 1400;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @TempDir Path temporary;
  @AutoClose private final Opened opened = new Opened();

  @Test
  void readsAndWritesAllocateLessThanAByteEach() throws Exception {
    requireNoAllocation(1, NodeAllocationTest::readAndWrite);
  }

  @Test
  void redisAndTextAllocateLessThanAByteEach() throws Exception {
    requireNoAllocation(1, NodeAllocationTest::readAndWriteAsRedis);
  }

  /** With the sockets between them, and answers forwarded where the asked node does not lead. */
  @Test
  void threeNodesAllocateLessThanAByteForEachTogether() throws Exception {
    requireNoAllocation(3, NodeAllocationTest::readAndWrite);
  }

  /** One byte for each operation, and the whole allowance for periodic work. */
  @Test
  void aNodeJustOverTheLimitFails() throws Exception {
    AtomicInteger planted = new AtomicInteger();
    Round work =
        (client, redis) -> {
          long start = System.nanoTime();
          readAndWrite(client, redis);
          Thread.sleep(1000); // a shorter round has no allowance
          // Literals, so that the planted bug does not grow with the limit.
          // A second may end during the put.
          planted.set(10_000 + 1400 * (secondsSince(start) + 1));
          client.put("k", "v");
        };

    AssertionError failure =
        assertThrows(
            AssertionError.class,
            () -> requireNoAllocation(1, work, disk -> new AllocatingDisk(disk, planted)));

    assertTrue(failure.toString().contains(" bytes for "), failure.toString());
  }

  private interface Round {
    void run(KeyValueClient binary, RedisSocket redis) throws Exception;
  }

  private void requireNoAllocation(int servers, Round work) throws Exception {
    requireNoAllocation(servers, work, UnaryOperator.identity());
  }

  /** The quietest round counts: tables that double now and then, and the compiler, are not warm. */
  private void requireNoAllocation(int servers, Round work, UnaryOperator<AsyncDisk> disks)
      throws Exception {
    List<Member> members = RunningNode.members(servers);

    long leastBytes = Long.MAX_VALUE;
    for (int server = 1; server <= servers; server++) {
      opened.add(new RunningNode(settings(server, members), disks));
    }
    int port = Address.parse(members.getFirst().address()).port();
    try (KeyValueClient client = KeyValueClient.await(port);
        RedisSocket redis = new RedisSocket(port)) {
      client.put("k", "v");
      for (int round = 0; round < ROUNDS && leastBytes >= OPERATIONS; round++) {
        long start = System.nanoTime();
        long before = allocatedBytes(servers);
        work.run(client, redis);
        long bytes = allocatedBytes(servers) - before;
        int periodic = secondsSince(start) * servers * PERIODIC_BYTES_PER_NODE_AND_SECOND;
        leastBytes = Math.min(leastBytes, bytes - periodic);
      }
    }

    assertTrue(leastBytes < OPERATIONS, leastBytes + " bytes for " + OPERATIONS + " operations");
  }

  private static int secondsSince(long startNanos) {
    return (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
  }

  private NodeSettings settings(int node, List<Member> members) throws Exception {

    // Gossip hears every frame. Its datagrams allocate in Java's ciphers, so here they are rare.
    Timing timing = Timing.DEFAULT.with(GossipTiming.every(TimeUnit.MINUTES.toNanos(10)));
    return RunningNode.formatted(temporary.resolve("node" + node), node, members, 1)
        .withLimits(Limits.DEFAULT.but().logBudgetBytes(1L << 30).build(), timing, 512L << 20);
  }

  private static void readAndWriteAsRedis(KeyValueClient unused, RedisSocket redis)
      throws IOException {
    String four =
        RedisSocket.array("SET", "k", "v") + RedisSocket.array("GET", "k") + "SET k v\nGET k\n";
    for (int done = 0; done < OPERATIONS; done += 40) {
      redis.send(four.repeat(10));
      for (int i = 0; i < 10; i++) {
        assertEquals(
            "+OK\"v\"OKVALUE v", redis.reply() + redis.reply() + redis.line() + redis.line());
      }
    }
  }

  private static void readAndWrite(KeyValueClient client, RedisSocket unused) throws IOException {
    for (int done = 0; done < OPERATIONS; done += PIPELINED) {
      for (int i = 0; i < PIPELINED; i += 2) {
        client.send(ClientCommand.PUT, KeyValueClient.strings("key" + i, "value"));
        client.send(ClientCommand.GET, KeyValueClient.strings("key" + i));
      }
      for (int i = 0; i < PIPELINED; i++) {
        assertNotEquals(ClientAnswer.ERROR, client.read().code());
      }
    }
  }

  /** By the loops and the disks' threads of all. */
  private long allocatedBytes(int servers) {
    long bytes = 0;
    for (int server = 1; server <= servers; server++) {
      bytes += allocatedBytes("node-" + server) + allocatedBytes("disk-" + server);
    }
    return bytes;
  }

  private long allocatedBytes(String threadName) {
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().equals(threadName)) {
        return threads.getThreadAllocatedBytes(thread.getThreadId());
      }
    }
    throw new AssertionError("no thread has the name " + threadName);
  }
}
