package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.access.FairShareTracker;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;

/**
 * The received part of a request's body, or the unsent part of a response. Only this buffer waits
 * for a slow client, so the client holds no {@link Quota} and almost no heap. Only its connection's
 * thread may use it.
 */
final class BodyBuffer extends OutputStream {

  /** The first piece is on the heap, and not counted. */
  private static final int HEAP_BYTES = 2 << 10;

  private static final int PIECE_BYTES = 16 << 10;

  /** With more buffers in use, sockets get small arrays, because a blocked call keeps its array. */
  private static final int MAX_FAST_BUFFERS = 512;

  /** The off-heap memory of all buffers. */
  static final class Budget {
    private final FairShareTracker<BodyBuffer> holders = new FairShareTracker<>();
    private long freeBytes;

    Budget(long bytes) {
      freeBytes = bytes;
    }

    /** Over budget, the caller with the most bytes loses its buffer that is stuck longest. */
    private synchronized void charge(BodyBuffer buffer, int bytes) {
      if (buffer.isEvicted) {
        return;
      }
      buffer.chargedBytes += bytes;
      freeBytes -= bytes;
      holders.remove(buffer);
      if (buffer.chargedBytes > 0) {
        holders.add(buffer.connection.caller(), buffer, (int) (buffer.chargedBytes / PIECE_BYTES));
      }
      while (freeBytes < 0) {
        BodyBuffer victim = Objects.requireNonNull(holders.oldestOfLargest());
        holders.remove(victim);
        freeBytes += victim.chargedBytes;
        victim.isEvicted = true;
        victim.connection.abort(); // its thread frees the memory
      }
    }

    private synchronized int arrayBytes(BodyBuffer buffer) {
      return holders.size() < MAX_FAST_BUFFERS && holders.has(buffer) ? PIECE_BYTES : HEAP_BYTES;
    }
  }

  /** It is filled up to its position. */
  private record Piece(ByteBuffer bytes, @Nullable Arena arena) {}

  private final HttpConnection connection;
  private final Budget budget;
  private final ArrayDeque<Piece> pieces = new ArrayDeque<>(1);
  private int size;

  // Guarded by the budget.
  private long chargedBytes;
  private boolean isEvicted;

  BodyBuffer(HttpConnection connection, Budget budget) {
    this.connection = connection;
    this.budget = budget;
  }

  int size() {
    return size;
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // removeFirst() closes the arena
  public void write(byte[] source, int offset, int length) {
    for (int done = 0, count; done < length; done += count) {
      if (pieces.isEmpty()) {
        pieces.add(new Piece(ByteBuffer.allocate(HEAP_BYTES), null));
      } else if (!pieces.getLast().bytes.hasRemaining()) {
        Arena arena = Arena.ofConfined();
        pieces.add(new Piece(arena.allocate(PIECE_BYTES).asByteBuffer(), arena));
        charge(PIECE_BYTES);
      }
      count = Math.min(length - done, pieces.getLast().bytes.remaining());
      pieces.getLast().bytes.put(source, offset + done, count);
    }
    size += length;
  }

  /** Appends a stream, up to its end or until the buffer has more than {@code maxBytes}. */
  void receive(InputStream in, int maxBytes) throws IOException {
    for (int count = 0; count >= 0 && size <= maxBytes; ) {
      byte[] array = new byte[budget.arrayBytes(this)];
      count = in.read(array);
      write(array, 0, Math.max(0, count));
    }
  }

  /** Sends all bytes to the client. */
  void send() throws IOException {
    for (; !pieces.isEmpty(); removeFirst()) {
      ByteBuffer piece = pieces.getFirst().bytes.duplicate().flip();
      while (piece.hasRemaining()) {
        byte[] array = new byte[Math.min(piece.remaining(), budget.arrayBytes(this))];
        piece.get(array);
        connection.write(array);
      }
    }
  }

  /** Moves all bytes to the heap. */
  byte[] take() {
    ByteBuffer all = ByteBuffer.allocate(size);
    for (; !pieces.isEmpty(); removeFirst()) {
      all.put(pieces.getFirst().bytes.duplicate().flip());
    }
    return all.array();
  }

  void clear() {
    while (!pieces.isEmpty()) {
      removeFirst();
    }
  }

  private void removeFirst() {
    Piece first = pieces.removeFirst();
    size -= first.bytes.position();
    if (first.arena != null) {
      first.arena.close();
      charge(-PIECE_BYTES);
    }
  }

  private void charge(int bytes) {
    budget.charge(this, bytes);
    connection.madeProgress();
  }
}
