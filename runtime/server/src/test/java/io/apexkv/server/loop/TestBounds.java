package io.apexkv.server.loop;

import io.apexkv.server.net.NetBounds;

/** Copies connection bounds, with other values for those that a real node never changes. */
final class TestBounds {

  private final NetBounds from;
  private int connections;
  private long bufferBytes;
  private int pauseBytes;
  private int closeBytes;
  private int batchRequests;
  private long patienceNanos;
  private long handshakeNanos;
  private long silenceNanos;

  TestBounds(NetBounds from) {
    this.from = from;
    connections = from.connections();
    bufferBytes = from.clientBufferBytes();
    pauseBytes = from.backlogPauseBytes();
    closeBytes = from.backlogCloseBytes();
    batchRequests = from.batchRequests();
    patienceNanos = from.patienceNanos();
    handshakeNanos = from.handshakeNanos();
    silenceNanos = from.peerSilenceNanos();
  }

  NetBounds withPatience(long patience, long handshake, long silence) {
    patienceNanos = patience;
    handshakeNanos = handshake;
    silenceNanos = silence;
    return build();
  }

  NetBounds withClientBuffers(long bytes) {
    bufferBytes = bytes;
    return build();
  }

  NetBounds withClients(int count, int pause, int close) {
    connections = count;
    pauseBytes = pause;
    closeBytes = close;
    return build();
  }

  NetBounds withBatch(int requests) {
    batchRequests = requests;
    return build();
  }

  private NetBounds build() {
    return new NetBounds(
        connections,
        from.standing(),
        bufferBytes,
        pauseBytes,
        closeBytes,
        batchRequests,
        from.peerCreditBytes(),
        patienceNanos,
        handshakeNanos,
        from.idleNanos(),
        silenceNanos,
        from.dialLeastNanos(),
        from.dialMostNanos());
  }
}
