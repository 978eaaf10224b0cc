package io.apexkv.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.Refusal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 4 has joined, at the address of the lost node 3. Node 1 is played here. */
class JoinedNodeTest {

  @Test
  void itDialsTheOlderServersAndIsNotDisturbedByCallsForItsPredecessor() throws Exception {
    ServerSocketChannel listener = ToyNode.listen();
    try (ServerSocket first = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        ToyNode node =
            ToyNode.joined(
                List.of(
                    new Member(1, "127.0.0.1:" + first.getLocalPort()),
                    ToyNode.member(3, listener),
                    ToyNode.member(4, listener)),
                listener)) {
      first.setSoTimeout(20_000);
      try (RawPeer dialled = new RawPeer(first.accept());
          RawPeer forPredecessor = RawPeer.dial(node.port)) {
        dialled.readHello();
        dialled.sayHello(ToyNode.CLUSTER, 1, 4, 11);
        node.kernel.await("up 1 boot 11");
        forPredecessor.sayHello(ToyNode.CLUSTER, 1, 3, 11);
        assertEquals(Refusal.RECEIVER, forPredecessor.readRefusal().code());
        assertTrue(forPredecessor.ends());
        assertEquals(0, node.kernel.count(line -> line.startsWith("down")));
      }
    }
  }
}
