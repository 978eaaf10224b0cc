package io.apexkv.sim.guest;

import io.apexkv.kernel.Host;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** Frames for one peer. They wait until there is a connection with credit. */
final class GuestOutbox {

  private static final int MOST_WAITING = 1024;

  private final Host host;
  private final int peer;
  private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
  private int creditBytes;

  GuestOutbox(Host host, int peer) {
    this.host = host;
    this.peer = peer;
  }

  /** A connection has begun or ended. */
  void loseCredit() {
    creditBytes = 0;
  }

  void credit(int bytes) {
    creditBytes += bytes;
  }

  /** Sends a frame as soon as it can; only in a flush. */
  void send(ByteBuffer frame) {
    if (waiting.size() == MOST_WAITING) {
      waiting.removeFirst();
    }
    waiting.addLast(frame);
    flush();
  }

  void flush() {
    while (creditBytes >= Letters.FRAME_BYTES && !waiting.isEmpty()) {
      creditBytes -= Letters.FRAME_BYTES;
      host.send(peer, waiting.removeFirst(), 0, Letters.FRAME_BYTES);
    }
  }
}
