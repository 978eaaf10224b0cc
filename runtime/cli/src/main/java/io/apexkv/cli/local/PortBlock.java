package io.apexkv.cli.local;

import io.apexkv.cli.process.PortList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports for temporary clusters, which no other ApexKV process hands out. A free port alone
 * would not do: another process may choose it before the node has started. The owner of a block
 * listens on its first port.
 */
final class PortBlock implements AutoCloseable {

  /** All blocks lie below the ephemeral ports, which outgoing connections may take. */
  private static final int FIRST_PORT = 10_000;

  private static final int BLOCKS = 50;
  private static final int BLOCK_PORTS = 100;

  /** Blocks fill the first third of a band. The rest is for their nodes' gossip and HTTP ports. */
  private static final int BAND_PORTS = 3_000;

  private static final int BLOCKS_PER_BAND = BAND_PORTS / 3 / BLOCK_PORTS;

  private final ServerSocket claim;
  private int offset = 1;

  private PortBlock(ServerSocket claim) {
    this.claim = claim;
  }

  static PortBlock claim() {
    int start = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int tried = 0; ; tried++) {
      int block = (start + tried) % BLOCKS;
      int port =
          FIRST_PORT + block / BLOCKS_PER_BAND * BAND_PORTS + block % BLOCKS_PER_BAND * BLOCK_PORTS;
      try {
        return new PortBlock(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
      } catch (IOException taken) {
        if (tried == BLOCKS) {
          throw new UncheckedIOException("can't reserve loopback ports from " + FIRST_PORT, taken);
        }
      }
    }
  }

  /** Consecutive free ports. A port is handed out again only after the rest of the block. */
  synchronized PortList next(int count) {
    for (int tried = 0; tried < BLOCK_PORTS; tried++) {
      offset = offset + count > BLOCK_PORTS ? 1 : offset;
      PortList ports = PortList.from(claim.getLocalPort() + offset, count);
      offset += count;
      if (ports.ports().stream().allMatch(Ports::isFree)) {
        return ports;
      }
    }
    throw new UncheckedIOException(
        new BindException("no " + count + " ports after " + claim.getLocalPort() + " are free"));
  }

  @Override
  public void close() throws IOException {
    claim.close();
  }
}
