package io.apexkv.server.net;

/**
 * The bounds of a node's connections: sizes in bytes, times in nanoseconds.
 *
 * @param connections most client connections at a time; one more is told BUSY and closed
 * @param standing additional connections, for those that have not yet said what they are, or are
 *     told why they are closed
 * @param clientBufferBytes all buffers of clients' connections together
 * @param backlogPauseBytes answers waiting for one client beyond which its requests wait; for a
 *     protocol whose clients read late, a quarter of the next bound
 * @param backlogCloseBytes answers waiting for one client beyond which it is closed as too slow
 * @param batchRequests most requests of clients that the kernel gets before it is flushed: answers
 *     that it has at once take heap until then
 * @param peerCreditBytes what the kernel may have unsent to one peer; at least one largest frame
 * @param patienceNanos how long a connection may be in the middle of something without progress: a
 *     partial frame, answers that it does not read, a close that it does not finish
 * @param handshakeNanos how long another server may take to greet, and how long a new connection
 *     may stay silent when all clients' places are taken
 * @param idleNanos a client that is idle for longer loses its place if another one needs it
 * @param peerSilenceNanos a peer that gets frames but sends nothing for this long is taken for dead
 * @param dialLeastNanos wait before the first attempt to dial again; doubles with each
 * @param dialMostNanos the longest wait between attempts
 */
public record NetBounds(
    int connections,
    int standing,
    long clientBufferBytes,
    int backlogPauseBytes,
    int backlogCloseBytes,
    int batchRequests,
    int peerCreditBytes,
    long patienceNanos,
    long handshakeNanos,
    long idleNanos,
    long peerSilenceNanos,
    long dialLeastNanos,
    long dialMostNanos) {

  private static final long SECOND = 1_000_000_000L;

  /** A server's bounds. */
  public static final NetBounds DEFAULT =
      new NetBounds(
          10_000,
          256,
          512L << 20,
          1 << 20,
          64 << 20,
          1 << 16,
          8 << 20,
          30 * SECOND,
          5 * SECOND,
          60 * SECOND,
          10 * SECOND,
          SECOND / 50,
          SECOND / 2);

  public NetBounds {
    if (backlogCloseBytes < backlogPauseBytes || peerCreditBytes < 4 << 20) {
      throw new IllegalArgumentException(
          "a client is paused before it is closed, and a peer's credit covers a frame of 4 MiB");
    }
  }

  /** Bytes of requests that are read ahead from a client that does not take its answers. */
  int readAheadBytes() {
    return (int) Math.min(clientBufferBytes / 2, 1 << 30);
  }

  /** How often connections are looked at for what lasts too long. */
  long sweepNanos() {
    return Math.min(Math.min(patienceNanos, handshakeNanos), peerSilenceNanos) / 4;
  }

  /** These bounds with room for other numbers of connections. */
  public NetBounds withPlaces(int mostConnections, int mostStanding) {
    return new NetBounds(
        mostConnections,
        mostStanding,
        clientBufferBytes,
        backlogPauseBytes,
        backlogCloseBytes,
        batchRequests,
        peerCreditBytes,
        patienceNanos,
        handshakeNanos,
        idleNanos,
        peerSilenceNanos,
        dialLeastNanos,
        dialMostNanos);
  }
}
