package io.apexkv.bench;

import io.apexkv.server.disk.SyncedWrites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** A replica of the replication floor: it syncs all bytes that arrive, and answers their count. */
final class FloorReplica {

  private static final int BLOCK_BYTES = 4096;
  private static final int BATCH_BYTES = 4 << 20;

  private FloorReplica() {}

  /** Prints its port, and serves one connection. */
  public static void main(String[] arguments) throws IOException {
    System.out.println(start());
  }

  /** Starts a replica on a new thread, below the working directory, and returns its port. */
  static int start() throws IOException {
    FileChannel log = SyncedWrites.open(Files.createTempDirectory(Path.of("."), "replica"));
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Thread.ofPlatform().start(() -> serve(server, log));
    return server.socket().getLocalPort();
  }

  private static void serve(ServerSocketChannel server, FileChannel log) {
    ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES).alignedSlice(BLOCK_BYTES);
    ByteBuffer answer = ByteBuffer.allocateDirect(Integer.BYTES);
    try (server;
        log;
        SocketChannel leader = server.accept()) {
      leader.setOption(StandardSocketOptions.TCP_NODELAY, true);
      long wrapAt = log.size() - BATCH_BYTES;
      for (long at = 0; leader.read(batch.clear()) > 0; at %= wrapAt) {
        int bytes = batch.position();
        batch.rewind().limit(Floors.batchBytes(bytes));
        while (batch.hasRemaining()) {
          at += log.write(batch, at);
        }
        leader.write(answer.clear().putInt(0, bytes));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
