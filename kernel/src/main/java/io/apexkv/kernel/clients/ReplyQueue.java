package io.apexkv.kernel.clients;

import io.apexkv.kernel.Host;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Answers and orders for client connections, kept until the flush that gives them to the host: one
 * chunk of frames (more if a batch of inputs alone fills it), and a row for each.
 */
public final class ReplyQueue {

  private static final int FRAME = 0;
  private static final int PAUSE = 1;
  private static final int RESUME = 2;
  private static final int CLOSE = 3;
  private static final int NEXT_CHUNK = 4;

  private final Memory memory;
  private final int mostChunks;

  /** Chunks that were filled before {@link #chunk}; only inputs fill more than one. */
  private final ArrayDeque<ByteBuffer> filled = new ArrayDeque<>();

  private ByteBuffer chunk;
  private final LongQueue rows = new LongQueue();
  private @Nullable Host flushing;
  private int used;

  /**
   * @param mostChunks of memory, of which it holds one for good
   */
  public ReplyQueue(Memory memory, int mostChunks) {
    this.memory = memory;
    this.mostChunks = mostChunks;
    ByteBuffer taken = memory.take();
    if (taken == null) {
      throw new IllegalArgumentException("replies need a chunk of memory");
    }
    chunk = taken;
  }

  /** The buffer to encode a frame into, at {@link #offset}, once {@link #hasRoom}. */
  public ByteBuffer buffer() {
    return chunk;
  }

  public int offset() {
    return used;
  }

  /** Makes room for a frame, if it can be: during a flush always, else while there are chunks. */
  public boolean hasRoom(int frameBytes) {
    if (used + frameBytes <= chunk.capacity()) {
      return true;
    }
    if (frameBytes > chunk.capacity()) {
      return false;
    }
    if (flushing != null) {
      emit(flushing);
      return true;
    }
    ByteBuffer next = filled.size() + 1 < mostChunks ? memory.take() : null;
    if (next == null) {
      return false;
    }
    row(NEXT_CHUNK, 0, 0);
    filled.addLast(chunk);
    chunk = next;
    used = 0;
    return true;
  }

  /** Whether the inputs of this batch have filled a chunk already. */
  boolean hasSpilled() {
    return !filled.isEmpty();
  }

  /** Queues the frame that was encoded at {@link #offset}. */
  public void add(long connection, int frameBytes) {
    row(FRAME, connection, frameBytes);
    used += frameBytes;
  }

  void pause(long connection) {
    row(PAUSE, connection, 0);
  }

  void resume(long connection) {
    row(RESUME, connection, 0);
  }

  void close(long connection) {
    row(CLOSE, connection, 0);
  }

  /**
   * From here to {@link #endFlush}, a full chunk is given to the host at once; and so is what fills
   * more than one already, since entries that are applied may need the memory.
   */
  public void beginFlush(Host host) {
    flushing = host;
    if (!filled.isEmpty()) {
      emit(host);
    }
  }

  public void endFlush(Host host) {
    emit(host);
    flushing = null;
  }

  private void row(int kind, long connection, int frameBytes) {
    rows.addLast(kind);
    rows.addLast(connection);
    rows.addLast(frameBytes);
  }

  private void emit(Host host) {
    int offset = 0;
    ByteBuffer current = filled.isEmpty() ? chunk : filled.getFirst();
    while (!rows.isEmpty()) {
      int kind = (int) rows.removeFirst();
      long connection = rows.removeFirst();
      int frameBytes = (int) rows.removeFirst();
      switch (kind) {
        case FRAME -> {
          host.reply(connection, current, offset, frameBytes);
          offset += frameBytes;
        }
        case PAUSE -> host.pauseReading(connection);
        case RESUME -> host.resumeReading(connection);
        case CLOSE -> host.closeConnection(connection);
        default -> {
          memory.give(filled.removeFirst());
          current = filled.isEmpty() ? chunk : filled.getFirst();
          offset = 0;
        }
      }
    }
    Check.that(filled.isEmpty() && offset == used, "the host gets every queued byte", offset);
    used = 0;
  }
}
