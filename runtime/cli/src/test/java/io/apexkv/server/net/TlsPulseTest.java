package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.apexkv.cli.tls.Keys;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.wire.PeerFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** It is in this module because only this one can make certificates. */
class TlsPulseTest {

  @Test
  @Timeout(60)
  void aRepeatedHeartbeatIsARecordBetweenThoseOfTheLoop(@TempDir Path folder) throws Exception {
    Keys keys = Keys.make(folder);
    ByteBuffer beat = ByteBuffer.allocate(20_000); // more than one record
    PeerFrame.putHeader(beat, 0, PeerFrame.HEARTBEAT, new ClusterId(1, 2), 0, 1, 2, 0);
    PeerFrame.seal(beat, 0, beat.capacity(), new Crc());
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(loopback, 0));
        Socket peer =
            keys.ofClient()
                .getSocketFactory()
                .createSocket(loopback, listener.socket().getLocalPort());
        SocketChannel channel = listener.accept()) {
      var heard = CompletableFuture.supplyAsync(() -> read(peer, 3 * beat.capacity()));
      BufferPool pool = new BufferPool(1 << 20);
      BufferPool.Holder holder = new BufferPool.Holder(() -> {});
      ReceiveBuffer in = new ReceiveBuffer(holder, pool);
      SendQueue out = new SendQueue(holder, pool);
      ByteBuffer[] gathered = new ByteBuffer[16];
      TlsStream tls =
          new TlsStream(
              keys.ofNode().accepting(InetAddress.getLoopbackAddress()),
              channel,
              new TlsScratch(),
              holder,
              pool);
      while (!tls.isEstablished()) {
        if (tls.isComputing()) {
          tls.compute();
          tls.resume(in);
        } else {
          tls.read(in);
        }
        tls.write(out, gathered);
      }

      HeartbeatChannel line = new HeartbeatChannel(channel, tls, 30);
      line.notice(beat, 0, beat.capacity(), 1000);
      out.append(beat, 0, beat.capacity());
      tls.write(out, gathered);
      line.unlock();
      line.beat(1045, 1020, true);
      out.append(beat, 0, beat.capacity());
      tls.write(out, gathered);

      ByteBuffer expected = ByteBuffer.allocate(3 * beat.capacity());
      expected.put(beat.duplicate()).put(beat.duplicate()).put(beat.duplicate());
      assertArrayEquals(expected.array(), heard.get());
    }
  }

  private static byte[] read(Socket peer, int bytes) {
    try {
      return peer.getInputStream().readNBytes(bytes);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
