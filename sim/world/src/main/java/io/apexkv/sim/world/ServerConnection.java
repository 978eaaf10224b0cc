package io.apexkv.sim.world;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.network.ClientConnection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** A client's connection as its server process sees it. */
final class ServerConnection {

  final ClientConnection connection;

  /** Requests that have come and were not delivered to the kernel; the inbox holds a token each. */
  final ArrayDeque<byte[]> requests = new ArrayDeque<>();

  /** Delivered requests without an answer, by sequence. */
  private final LongMap<ByteBuffer> unanswered = new LongMap<>();

  /** The kernel asked not to hear requests for now. */
  boolean paused;

  /** Tokens taken from the inbox while it is paused, or waits for its turn. */
  int heldTokens;

  /** The last login that the kernel knows. */
  @Nullable Principal principal;

  ServerConnection(ClientConnection connection) {
    this.connection = connection;
    principal = connection.principal();
  }

  void delivered(ByteBuffer request) {
    if (isClientFrame(request)) {
      unanswered.put(ClientFrame.sequence(request, 0), request);
    }
  }

  /** The request of an answer; null if it has been answered before. */
  @Nullable
  ByteBuffer takeRequestOf(ByteBuffer answer) {
    return isClientFrame(answer)
            && ClientFrame.command(answer, 0) != ClientAnswer.RECEIPT
            && ClientFrame.command(answer, 0) != ClientAnswer.PROGRESS
        ? unanswered.remove(ClientFrame.sequence(answer, 0))
        : null;
  }

  /** Guest state machines have their own protocols. */
  static boolean isClientFrame(ByteBuffer frame) {
    return frame.capacity() >= ClientFrame.HEADER_BYTES && frame.getInt(0) == ClientFrame.MAGIC;
  }
}
