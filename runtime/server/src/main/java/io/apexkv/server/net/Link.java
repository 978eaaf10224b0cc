package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.protocol.codec.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * One TCP connection: bytes in, bytes out, and the {@link ConnectionRole} that they are for. It
 * never calls the kernel. Reading and writing only note what happened; the role reports it when it
 * delivers.
 */
final class Link implements Codec.ByteSink {

  final SocketChannel channel;
  final ReceiveBuffer in;
  private final SendQueue out;
  private final ServerTransport transport;
  private final SelectionKey key;
  private final BufferPool.Holder holder = new BufferPool.Holder(this::giveWay);
  private @Nullable ConnectionRole role;

  /** Null for plain text. */
  private @Nullable TlsStream tls;

  /** It has no name until its handshake has ended. */
  private RemoteCaller caller;

  /** Of a peer's connection, on which the {@link HeartbeatRepeater} writes too. */
  private @Nullable HeartbeatChannel pulse;

  /** Its place among those that are connected; servers that have greeted have none. */
  final LongestFirst.Member<Link> place = new LongestFirst.Member<>(this);

  /** The other side sends nothing more; it may still read. */
  private boolean ended;

  /** Why nothing can be written any more either, or null. */
  private @Nullable String failure;

  private boolean closed;

  /** In the transport's list of links to deliver, or to write. */
  boolean queuedToDeliver;

  boolean queuedToWrite;

  /** Bytes have come since the last delivery. */
  private boolean received;

  private int interest;
  private long receivedNanos;

  /** Since when it is watched how much the other side takes, and what it took since. */
  private long takesSinceNanos;

  private long takenBytes;

  Link(
      ServerTransport transport,
      SocketChannel channel,
      SelectionKey key,
      BufferPool pool,
      InetAddress other,
      long now) {
    caller = RemoteCaller.at(other);
    this.transport = transport;
    this.channel = channel;
    this.key = key;
    this.interest = key.interestOps();
    this.in = new ReceiveBuffer(holder, pool);
    this.out = new SendQueue(holder, pool);
    this.receivedNanos = now;
    this.takesSinceNanos = now; // a TLS handshake queues records without calling send
  }

  ConnectionRole role() {
    ConnectionRole current = role;
    if (current == null) {
      throw new IllegalStateException("a link has a role from the start");
    }
    return current;
  }

  /** It is nobody's any more, or another server's: a client may have its place. */
  void standAside() {
    transport.places().stand(this);
  }

  RemoteCaller caller() {
    return caller;
  }

  /** Takes the name that the other side has proved. */
  void identify() {
    caller = transport.tls().caller(caller.address(), session());
  }

  /** Takes the name of the user who has logged in. */
  void identify(RemoteCaller user) {
    caller = user;
  }

  /** It is another server's, or is closed. */
  void leavePlace() {
    transport.places().leave(this);
  }

  boolean hasPlace() {
    return transport.places().isSeated(this);
  }

  void become(ConnectionRole next) {
    role = next;
    updateInterest();
  }

  /** What has come in is the beginning of a TLS handshake. */
  void acceptTls(SSLEngine engine) {
    TlsStream stream = useTls(engine, transport.clientBuffers());
    transport.handshakes().admit(this);
    try {
      stream.takeOver(in);
      followTls(stream);
    } catch (IOException broken) {
      fail(String.valueOf(broken.getMessage()));
    }
  }

  /** Begins a TLS handshake with another server. What is sent waits for its end. */
  void dialTls(SSLEngine engine) {
    TlsStream stream = useTls(engine, transport.peerBuffers());
    stream.begin();
    followTls(stream);
  }

  private TlsStream useTls(SSLEngine engine, BufferPool pool) {
    tls = new TlsStream(engine, channel, transport.handshakes().scratch, holder, pool);
    return tls;
  }

  /** The thread of {@link TlsHandshakeWorker} has done its part. */
  void resumeHandshake() {
    if (tls == null || closed || failure != null) {
      return;
    }
    try {
      tls.resume(in);
      followTls(tls);
    } catch (IOException broken) {
      fail(String.valueOf(broken.getMessage()));
    }
    transport.deliverLater(this);
  }

  /** After each step of a stream that could begin a computation. */
  private void followTls(TlsStream stream) {
    ended = stream.hasInputEnded();
    if (stream.isComputing()) {
      transport.handshakes().compute(this, stream);
    }
    if (hasOutput()) {
      transport.writeLater(this);
    }
  }

  /** The caller is welcome, so newer handshakes no longer close it. */
  void leaveHandshakes() {
    if (tls != null) {
      transport.handshakes().leave(this);
    }
  }

  boolean hasTls() {
    return tls != null;
  }

  /** Null for plain text, and until the handshake has ended. */
  @Nullable
  SSLSession session() {
    return tls != null && tls.isEstablished() ? tls.session() : null;
  }

  /** Why its TLS handshake has failed, or null. The other side is told, if the link stays open. */
  @Nullable
  String tlsProblem() {
    return tls == null ? null : tls.problem();
  }

  /** Reads once. Never throws: a failure is noted, and delivered like what was read. */
  void read() {
    if (failure != null) {
      return;
    }
    try {
      if (tls == null) {
        readPlain();
      } else if (!tls.isComputing()) {
        tls.read(in);
        followTls(tls);
      }
    } catch (IOException broken) {
      fail(String.valueOf(broken.getMessage()));
    }
    received = true;
    transport.deliverLater(this);
  }

  private void readPlain() throws IOException {
    switch (in.read(channel)) {
      case OPEN -> {}
      case ENDED -> ended = true;
      case NO_BUFFER -> fail("no buffer is free for the data that it sends");
    }
  }

  void deliver(Inputs kernel, long nowNanos) {
    queuedToDeliver = false;
    if (closed) {
      return;
    }
    if (received) {
      received = false;
      receivedNanos = nowNanos;
      transport.places().gotOn(this);
    }
    role().deliver(kernel, nowNanos);
    updateInterest();
  }

  /** Queues bytes, copied, to be written after the flush. */
  @Override
  public void send(ByteBuffer bytes, int offset, int length) {
    if (failure != null || closed) {
      return;
    }
    if (pendingBytes() == 0) {
      takesSinceNanos = transport.nowNanos();
      takenBytes = 0;
    }
    if (!out.append(bytes, offset, length)) {
      fail("no buffer is free for answers that it does not read");
    }
    transport.writeLater(this);
  }

  /** It is a peer's, and heartbeats on it are repeated from now on. */
  void joinPulse() {
    pulse = transport.pulseLine(channel, tls);
  }

  /**
   * Writes the peer frames that remain in a buffer, unless something waits before them. Only what
   * the socket does not take now is copied, and queued. With TLS all is, so that one record has the
   * frames of a whole flush.
   */
  void sendNow(ByteBuffer bytes, long nowNanos) {
    if (pulse != null) {
      pulse.notice(bytes, bytes.position(), bytes.remaining(), nowNanos);
    }
    if (tls == null && out.pendingBytes() == 0 && failure == null && !closed && beginWriting()) {
      try {
        role().written(channel.write(bytes), nowNanos);
        endWriting(bytes.remaining());
      } catch (IOException broken) {
        fail(String.valueOf(broken.getMessage()));
      }
    }
    if (bytes.hasRemaining()) {
      send(bytes, bytes.position(), bytes.remaining());
    }
  }

  /** Writes what is queued, as far as the socket takes it. */
  void write(@Nullable ByteBuffer[] scratch, long nowNanos) {
    queuedToWrite = false;
    if (closed || failure != null) {
      return;
    }
    try {
      if (beginWriting()) { // else the selector asks again
        int written = tls == null ? out.write(channel, scratch) : tls.write(out, scratch);
        endWriting(pendingBytes());
        takenBytes += written;
        role().written(written, nowNanos);
      }
    } catch (IOException broken) {
      fail(String.valueOf(broken.getMessage()));
    }
    updateInterest();
  }

  private boolean beginWriting() {
    return pulse == null || pulse.tryLock();
  }

  private void endWriting(int leftBytes) {
    if (pulse != null && leftBytes == 0) {
      pulse.unlock();
    }
  }

  /** Notes that the connection is of no use any more; its role hears of it in the next batch. */
  void fail(String reason) {
    if (failure == null) {
      failure = reason;
    }
    transport.deliverLater(this);
  }

  /** Ends, because all buffers are in use and it has made no progress with its own for longest. */
  private void giveWay() {
    fail("others need its buffers, which it has held longest without progress");
    releaseBuffers();
  }

  private void releaseBuffers() {
    in.release();
    out.release();
    if (tls != null) {
      tls.release();
    }
  }

  /** True if the other side ended it, or it failed: nothing more will be read. */
  boolean isOver() {
    return ended || failure != null;
  }

  /** Uses other buffers from now on. */
  void useBuffersOf(BufferPool pool) {
    in.useBuffersOf(pool);
    out.useBuffersOf(pool);
    if (tls != null) {
      tls.useBuffersOf(pool);
    }
  }

  /** Why the connection failed, or null if it did not. */
  @Nullable
  String failure() {
    return failure;
  }

  /** Received bytes that are not consumed, including an incomplete TLS record. */
  int unreadBytes() {
    return in.size() + (tls == null ? 0 : tls.undecryptedBytes());
  }

  /** The selector reports only a socket with much free space, which a slow link frees late. */
  void retryWrite() {
    transport.writeLater(this);
  }

  int pendingBytes() {
    return out.pendingBytes() + (tls == null ? 0 : tls.unsentBytes());
  }

  /** Whether something could be written, if the socket had room. */
  private boolean hasOutput() {
    return tls == null ? out.pendingBytes() > 0 : tls.hasOutput(out);
  }

  /** When something last came in. */
  long receivedNanos() {
    return receivedNanos;
  }

  /**
   * True if something waits to be written, and for longer than the patience the other side has
   * taken fewer bytes than it must. If it took enough, the time begins anew.
   */
  boolean isStalled(long nowNanos, long patienceNanos, int leastBytes) {
    if (pendingBytes() == 0 || nowNanos - takesSinceNanos <= patienceNanos) {
      return false;
    }
    if (takenBytes < leastBytes) {
      return true;
    }
    takesSinceNanos = nowNanos;
    takenBytes = 0;
    return false;
  }

  /** The other side takes nothing because it still sends. These bytes count as if it took them. */
  void excuse(int receivedBytes) {
    takenBytes += receivedBytes;
  }

  /** Tells the other side that nothing more comes, after everything queued was written. */
  void endOutput() {
    try {
      if (tls != null) {
        tls.sendCloseNotify();
      }
      channel.shutdownOutput();
    } catch (IOException broken) {
      fail(String.valueOf(broken.getMessage()));
    }
  }

  /** Closes at once; nothing is delivered any more. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    leavePlace();
    leaveHandshakes();
    releaseBuffers();
    key.cancel();
    try {
      channel.close();
    } catch (IOException alreadyBroken) {
      // There is nothing left that it could harm.
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Asks the selector for what the role wants now. */
  void updateInterest() {
    if (closed || !key.isValid() || role == null) {
      return;
    }
    int wanted = 0;
    if (failure == null && !channel.isConnected()) {
      wanted = SelectionKey.OP_CONNECT;
    } else if (failure == null) {
      if (!ended && !in.isFull() && role.wantsBytes() && (tls == null || !tls.isComputing())) {
        wanted |= SelectionKey.OP_READ;
      }
      if (hasOutput()) {
        wanted |= SelectionKey.OP_WRITE;
      }
    }
    if (wanted != interest) {
      interest = wanted;
      key.interestOps(wanted);
    }
  }

  /** The other side's address, for logs. */
  String remote() {
    try {
      return String.valueOf(channel.getRemoteAddress()).replaceFirst("^.*/", "");
    } catch (IOException closedAlready) {
      return "unknown";
    }
  }
}
