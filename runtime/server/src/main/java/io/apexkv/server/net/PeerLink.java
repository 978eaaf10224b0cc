package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.base.ByteViews;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * A connection with another server: both greet with HELLO, and from then on frames are delivered as
 * they come and sent within the credit that the kernel was given.
 */
final class PeerLink implements ConnectionRole {

  /** Where a connection stands; states change only downwards. */
  enum State {
    /** We dialled, and the other side has not accepted. */
    CONNECTING,
    /** The other side's HELLO or PROOF has not come yet. */
    GREETING,
    /** The kernel was told {@link Inputs#peerUp}. */
    UP
  }

  /** More than any version's HELLO: a stranger may not fill more buffers than one. */
  private static final int LONGEST_GREETING_BYTES = BufferPool.BUFFER_BYTES;

  private final Peers peers;
  private final Link link;
  private final NetBounds bounds;
  private final PeerHandshake greeting;
  private final ByteViews views = new ByteViews();

  /** The server at the other end: known from the start if we dialled, else by its HELLO. */
  private @Nullable Peer peer;

  private State state;
  private long sinceNanos;

  /** Our handshake's bytes that have not reached the socket; they were not sent on credit. */
  private int greetingBytes;

  /** What the kernel may still send. */
  private int creditBytes;

  /** Bytes that reached the socket and were not yet given back to the kernel. */
  private int returnedBytes;

  /** Since when we keep sending without hearing anything; 0 if we heard since or stopped. */
  private long unheardNanos;

  private long sentNanos;

  /** What the last delivery has left of an incomplete frame, and when that was. */
  private int partialBytes;

  private long deliveredNanos;

  PeerLink(
      Peers peers,
      Link link,
      NetBounds bounds,
      @Nullable Peer dialled,
      PeerHandshake greeting,
      long nowNanos) {
    this.peers = peers;
    this.link = link;
    this.bounds = bounds;
    this.peer = dialled;
    this.greeting = greeting;
    this.state = dialled == null ? State.GREETING : State.CONNECTING;
    this.sinceNanos = nowNanos;
  }

  /** The connection that we dialled is there: we greet. */
  void connected(long nowNanos) {
    state = State.GREETING;
    sinceNanos = nowNanos;
    peers.secure(link, known());
    greet(peers.hello(greeting, known().node));
  }

  /**
   * Answers the HELLO of a server that has dialled us.
   *
   * @param buffers those of peers, which clients can't use up
   */
  void answer(BufferPool buffers) {
    link.useBuffersOf(buffers);
    greet(peers.hello(greeting, greeting.peer()));
  }

  /** Sends a frame of the handshake. */
  void greet(ByteBuffer frame) {
    link.send(frame, 0, frame.capacity());
    greetingBytes += frame.capacity();
  }

  PeerHandshake greeting() {
    return greeting;
  }

  /** The other side's greeting was right: from now on the kernel sends, within a credit. */
  void up(Peer other, Inputs kernel, long bootId, long nowNanos) {
    if (peer == null) {
      link.leavePlace();
    }
    peer = other;
    state = State.UP;
    link.joinPulse();
    creditBytes = bounds.peerCreditBytes();
    kernel.peerUp(nowNanos, other.node, bootId);
    kernel.sendSpace(nowNanos, other.node, creditBytes);
  }

  @Override
  public void deliver(Inputs kernel, long nowNanos) {
    unheardNanos = 0;
    if (link.tlsProblem() != null) {
      link.fail(
          "the TLS handshake failed. Both servers need --peer-tls and a cluster key in common ("
              + link.tlsProblem()
              + ")");
    }
    int newBytes = link.unreadBytes() - partialBytes;
    if (state == State.UP && partialBytes > 0 && newBytes > 0) {
      kernel.receiving(nowNanos, known().node, newBytes, nowNanos - deliveredNanos);
    }
    while (link.role() == this && link.in.size() > 0) {
      ByteBuffer head = link.in.first(PeerFrame.HEADER_BYTES);
      int length = PeerFrame.lengthOf(head, link.in.offset(), link.in.size());
      if (length == PeerFrame.NO_FRAME) {
        link.fail("its bytes are not a frame");
        break;
      }
      if (state != State.UP && length > LONGEST_GREETING_BYTES) {
        link.fail("its first frame is too long for a HELLO");
        break;
      }
      if (length == PeerFrame.INCOMPLETE || length > link.in.size()) {
        break;
      }
      ByteBuffer bytes = link.in.first(length);
      int offset = link.in.offset();
      if (state == State.UP) {
        kernel.message(nowNanos, known().node, bytes, offset, length);
      } else {
        peers.handshake(this, link, peer, bytes, offset, length, kernel, nowNanos);
      }
      if (link.in.size() > 0) {
        link.in.consume(length);
      }
    }
    partialBytes = link.unreadBytes();
    deliveredNanos = nowNanos;
    if (link.role() == this && link.isOver()) {
      peers.lost(this, peer, kernel, nowNanos);
    }
  }

  /** Gives back to the kernel what was written since. */
  void returnCredit(Inputs kernel, long nowNanos) {
    if (returnedBytes > 0 && state == State.UP) {
      kernel.sendSpace(nowNanos, known().node, returnedBytes);
      creditBytes += returnedBytes;
      returnedBytes = 0;
    }
  }

  /** True if the kernel may be waiting for credit. */
  boolean owesCredit() {
    return returnedBytes >= bounds.peerCreditBytes() / 2;
  }

  /** Effect: frames to send. */
  void send(ByteBuffer frames, int offset, int length, long nowNanos) {
    creditBytes -= length;
    Check.that(creditBytes >= 0, "a kernel sends within its credit", creditBytes);
    if (unheardNanos == 0 || nowNanos - sentNanos > bounds.peerSilenceNanos() / 4) {
      unheardNanos = nowNanos;
    }
    sentNanos = nowNanos;
    link.sendNow(views.of(frames, offset, length), nowNanos);
  }

  @Override
  public void written(int bytes, long nowNanos) {
    int ofGreeting = Math.min(bytes, greetingBytes);
    greetingBytes -= ofGreeting;
    returnedBytes += bytes - ofGreeting;
  }

  @Override
  public boolean wantsBytes() {
    return true;
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public void sweep(long nowNanos) {
    if (state != State.UP) {
      if (nowNanos - sinceNanos > bounds.handshakeNanos()) {
        link.fail("it did not greet in time");
      }
    } else if (link.isStalled(nowNanos, bounds.peerSilenceNanos(), 1)) {
      link.fail("it does not read what we send");
    } else if (unheardNanos != 0 && sentNanos - unheardNanos > bounds.peerSilenceNanos()) {
      link.fail("we keep sending and hear nothing");
    } else if (link.pendingBytes() > 0) {
      link.retryWrite();
    }
  }

  boolean isUp() {
    return state == State.UP;
  }

  Link link() {
    return link;
  }

  private Peer known() {
    return Objects.requireNonNull(peer, "the server at the other end is known by now");
  }
}
