package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * Everything that can happen to a kernel.
 *
 * <p>Every input carries {@code nowNanos}, a monotonic time that never goes back, sampled by the
 * host <em>after</em> the last byte of every input of the batch was read and never before (lease
 * safety rests on it). A batch is: {@link #time}, any number of other inputs, then one {@link
 * #flush}, in which all effects happen. Buffers are valid only during the call, except that a disk
 * buffer returns to the kernel with its completion. See {@code docs/internals/contract.md}.
 */
public interface Inputs {

  /** The first input: the process runs, its data directory is open. Recovery begins. */
  void booted(long nowNanos, long wallMillis);

  /**
   * Sets the clock for what follows; {@code wallMillis} is Unix time, which may jump either way.
   * Due timers fire in {@link #flush}, after the batch's inputs.
   */
  void time(long nowNanos, long wallMillis);

  /**
   * For so long since the last batch the host could not listen: it was busy, or did not run. That
   * time is no silence of peers or of the disk. A host may leave this out; it comes directly after
   * {@link #time}.
   */
  default void missed(long nowNanos, long missedNanos) {}

  /** A handshake with a peer succeeded, which told its {@link BootId}. Credit starts at 0. */
  void peerUp(long nowNanos, int peer, long bootId);

  /**
   * A peer has made a claim in a handshake, and has proved the cluster key. If there is no {@link
   * HandshakeClaim#rejectionReason}, this comes right after {@link #peerUp}; otherwise no
   * connection follows.
   */
  default void greeted(long nowNanos, HandshakeClaim peer) {}

  /** The connection to a peer is gone; frames given to it may or may not arrive. */
  void peerDown(long nowNanos, int peer);

  /** {@code bytes} more may be sent to this peer. */
  void sendSpace(long nowNanos, int peer, int bytes);

  /**
   * A peer's frame was incomplete for the last {@code nanos}, in which so many bytes arrived. Its
   * later frames wait behind that one, so the link may be slow rather than silent.
   */
  default void receiving(long nowNanos, int peer, int bytes, long nanos) {}

  /** One whole frame from a peer, its length field consistent with {@code length}. */
  void message(long nowNanos, int peer, ByteBuffer buffer, int offset, int length);

  /** A datagram from a peer. */
  void datagram(long nowNanos, int peer, ByteBuffer buffer, int offset, int length);

  /** A client connected; {@code connection} is never reused while this kernel lives. */
  void connectionOpened(long nowNanos, long connection);

  /**
   * The host has found out who the client of a connection is, or the client has logged in anew.
   * Until then it is {@link Principal#UNKNOWN}.
   */
  default void identified(long nowNanos, long connection, Principal who) {}

  /** A client connection is gone. */
  void connectionClosed(long nowNanos, long connection);

  /**
   * Whether the kernel wants the next request of a connection now. If not, a host should let the
   * request wait, and ask again after each flush; else the request may be refused. Asking changes
   * nothing, so it is no input.
   *
   * @param unreadBytes what the client has sent and the kernel has not got yet
   */
  default boolean takesRequest(long connection, int unreadBytes) {
    return true;
  }

  /** One whole client frame (header and payload) of {@code docs/reference/wire-protocol.md}. */
  void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length);

  /**
   * A disk operation ended.
   *
   * @param status one of {@link DiskStatus}; anything but OK means that the operation may have
   *     happened wholly, partly or not at all
   * @param buffer the buffer that was given with the operation, null where none was
   * @param length bytes transferred; for a list the bytes of its rows
   */
  void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length);

  /**
   * So many bytes of the disk were free a moment ago. A host that knows it should tell it before
   * the first {@link #diskDone}, and then several times a second, also if nothing has changed.
   */
  default void diskRoom(long nowNanos, long freeBytes) {}

  /** An order of this node's operator, not of a client. */
  void admin(long nowNanos, AdminOrder order);

  /** Ends the batch: the kernel acts. */
  void flush(long nowNanos);

  /** When the kernel next needs {@link #time}; {@link Long#MAX_VALUE} if it waits for events. */
  long nextDeadlineNanos();

  /** The {@link BootId} that handshakes announce; 0 until recovery has ended. */
  long bootId();

  /** What handshakes claim once there is a {@link #bootId}; null if they claim nothing. */
  default @Nullable HandshakeClaim claim() {
    return null;
  }
}
