package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The start of a RELAY frame's body. A handshake claim or a whole peer frame may follow.
 *
 * @param targetToken the target's random id of the tunnel; 0 in OPEN
 * @param sent how many ordered frames the origin has sent in the tunnel, including this one
 * @param received how many ordered frames the origin has received in the tunnel
 */
public record RelayHeader(
    int type,
    int origin,
    int target,
    long originToken,
    long targetToken,
    long sent,
    long received) {

  public static final int BYTES = 44;

  /** Probes the direct link. */
  public static final int PING = 1;

  public static final int PONG = 2;

  /** Proposes a tunnel, with the origin's claim. */
  public static final int OPEN = 3;

  /** Answers OPEN, with the origin's claim. */
  public static final int ACCEPT = 4;

  /** Carries one peer frame, or nothing as a keepalive. */
  public static final int DATA = 5;

  /** The origin sends no more DATA, because the direct link works again. */
  public static final int FIN = 6;

  /** As {@code received} of a PING: frames of its target are arriving slowly. */
  public static final long CONGESTED = -1;

  /** As {@code received} of a PING: its origin is a relay, and another of its links is slow. */
  public static final long RELAY_CONGESTED = -2;

  public static RelayHeader read(ByteBuffer buffer, int body) {
    ByteBuffer in = buffer.slice(body, BYTES);
    return new RelayHeader(
        in.getInt(),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong());
  }

  public void put(ByteBuffer buffer, int body) {
    ByteBuffer out = buffer.slice(body, BYTES).putInt(type).putInt(origin).putInt(target);
    out.putLong(originToken).putLong(targetToken).putLong(sent).putLong(received);
  }
}
