package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PortBlockTest {

  @Test
  void twoOwnersShareNoPortBeforeTheirNodesListen() throws IOException {
    Set<Integer> used = new HashSet<>();
    try (PortBlock one = PortBlock.claim();
        PortBlock other = PortBlock.claim()) {
      for (int cluster = 0; cluster < 20; cluster++) {
        for (int port : (cluster % 2 == 0 ? one : other).next(3).ports()) {
          List.of(port, port + 1000, port + 2000).forEach(each -> assertTrue(used.add(each)));
        }
      }
    }
  }

  @Test
  void skipsAPortThatIsStillInUse() throws IOException {
    try (PortBlock block = PortBlock.claim();
        ServerSocket node =
            new ServerSocket(
                block.next(1).ports().getFirst(), 1, InetAddress.getLoopbackAddress())) {
      for (int cluster = 0; cluster < 100; cluster++) {
        assertFalse(block.next(3).ports().contains(node.getLocalPort()));
      }
    }
  }
}
