package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FloorLogTest {

  @Test
  @Timeout(60)
  void bytesAreCommittedWhenTwoReplicasHaveSyncedThem() throws IOException {
    try (ServerSocket replicas = new ServerSocket(0, 3, InetAddress.getLoopbackAddress());
        Selector selector = Selector.open()) {
      FloorLog log = new FloorLog(selector, Collections.nCopies(3, replicas.getLocalPort()));
      assertEquals(3, log.append(ByteBuffer.wrap(new byte[] {9, 1, 2, 3}), 1, 3));
      log.forward();
      try (Socket first = replicas.accept();
          Socket second = replicas.accept()) {
        acknowledge(first, 3, selector);
        assertEquals(0, log.committedBytes());
        acknowledge(second, 2, selector);
        assertEquals(2, log.committedBytes());
      }
    }
  }

  private static void acknowledge(Socket replica, int bytes, Selector selector) throws IOException {
    assertArrayEquals(new byte[] {1, 2, 3}, replica.getInputStream().readNBytes(3));
    replica.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
    selector.select(key -> ((Runnable) key.attachment()).run());
  }
}
