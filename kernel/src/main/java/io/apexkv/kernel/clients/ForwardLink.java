package io.apexkv.kernel.clients;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * The way to other servers for client frames that travel between them. They leave room for an
 * append and for small messages, so that however many there are, they never keep Raft from
 * speaking.
 */
public final class ForwardLink {

  private final int node;
  private final Outbox outbox;

  /** By peer: the boot counter that its handshake told; 0 while it is not connected. */
  private final LongLongMap boots = new LongLongMap(0);

  private long lastNumber;

  public ForwardLink(Config config, Outbox outbox) {
    node = config.node();
    this.outbox = outbox;
  }

  /** This node's id. */
  public int node() {
    return node;
  }

  /** The numbers of forwards go up from here: above those of every earlier boot. */
  public void booted(long bootCounter) {
    lastNumber = bootCounter << 40;
  }

  /** The number that {@link #takeNumber} gives next. */
  public long nextNumber() {
    return lastNumber + 1;
  }

  /** A number for a frame that is forwarded at once: peers expect rising numbers. */
  public long takeNumber() {
    return ++lastNumber;
  }

  public void peerUp(int peer, long bootCounter) {
    boots.put(peer, bootCounter);
  }

  public void peerDown(int peer) {
    boots.remove(peer);
  }

  public boolean isConnected(int peer) {
    return boots.get(peer) != 0;
  }

  /** See {@link Outbox#requestDeadlineNanos}. */
  public long deadlineNanos(int peer, long sinceNanos, long timeoutNanos) {
    return outbox.requestDeadlineNanos(peer, sinceNanos, timeoutNanos);
  }

  /** Whether a frame of so many bytes would be sent now, either way. */
  public boolean hasRoom(int peer, int length) {
    return outbox.roomBesideRaft(peer) >= Forward.FIXED_BYTES + length
        && !outbox.holdsForwards(peer);
  }

  /**
   * Sends a client's frame to the peer that leads its group.
   *
   * @param term in which the peer leads, as far as this node knows
   * @return false if the peer is not connected or has no room; then nothing was or will be sent
   */
  public boolean forward(
      int peer, long forward, long term, ByteBuffer frame, int offset, int length) {
    return forward(peer, forward, 0, term, frame, offset, length);
  }

  /** Sends a client's frame in a {@linkplain Forward#stream stream}. */
  public boolean forward(
      int peer, long forward, int stream, long term, ByteBuffer frame, int offset, int length) {
    return send(peer, PeerFrame.FORWARD, forward, stream, term, frame, offset, length);
  }

  /**
   * Sends back the answer to a forwarded frame.
   *
   * @return false if the peer is not connected or has no room; then nothing was or will be sent
   */
  boolean forwardAnswer(int peer, long forward, ByteBuffer frame, int offset, int length) {
    return send(peer, PeerFrame.FORWARD_ANSWER, forward, 0, 0, frame, offset, length);
  }

  private boolean send(
      int peer,
      int kind,
      long forward,
      int stream,
      long term,
      ByteBuffer frame,
      int offset,
      int length) {
    if (!hasRoom(peer, length)) {
      return false;
    }
    int bodyBytes = Forward.FIXED_BYTES + length;
    int body = outbox.begin(peer, kind, 0, node, peer, term, bodyBytes);
    if (body < 0) {
      return false;
    }
    Forward.put(outbox.buffer(), body, forward, stream, boots.get(peer));
    Bytes.copy(frame, offset, outbox.buffer(), body + Forward.FIXED_BYTES, length);
    outbox.end(bodyBytes);
    return true;
  }
}
