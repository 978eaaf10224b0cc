package io.apexkv.kernel.repair;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.RangePage;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** The bodies of RANGE_WANTED and RANGE_PAGE; see {@code docs/reference/peer-protocol.md}. */
sealed interface RangeFrame {
  /** A bound may be the successor of the longest key. */
  int MAX_BOUND_BYTES = Items.MAX_KEY_BYTES + 1;

  int MAX_HEAD_BYTES = 5 * Long.BYTES + 3 * (Character.BYTES + MAX_BOUND_BYTES);

  /**
   * Requests the first page of a range from the replicas whose applied index is within bounds.
   *
   * @param digest of the requester's own page
   */
  record Request(long group, long minIndex, long maxIndex, long digest, KeySpan span)
      implements RangeFrame {
    @Override
    public int bytes() {
      return 4 * Long.BYTES + keyBytes(span.lower()) + keyBytes(span.upper());
    }

    @Override
    public void encode(ByteBuffer body) {
      body.putLong(group).putLong(minIndex).putLong(maxIndex).putLong(digest);
      putKeys(body, span.lower(), span.upper());
    }
  }

  /** A page with its digest. It omits the items if the request had that digest. */
  record Response(long group, long digest, RangePage page) implements RangeFrame {
    @Override
    public int bytes() {
      return 5 * Long.BYTES
          + keyBytes(page.span().lower())
          + keyBytes(page.span().upper())
          + keyBytes(page.gapEnd())
          + page.items().capacity();
    }

    @Override
    public void encode(ByteBuffer body) {
      body.putLong(group).putLong(digest);
      body.putLong(page.position().index()).putLong(page.position().changes());
      body.putLong(page.completeAfter());
      putKeys(body, page.gapEnd(), page.span().lower(), page.span().upper());
      body.put(page.items().duplicate());
    }
  }

  long group();

  int bytes();

  void encode(ByteBuffer body);

  /** Sends the frame if there is space. Requests are repeated until they are answered. */
  default void send(Outbox outbox, int node, int peer) {
    int kind = this instanceof Request ? PeerFrame.RANGE_WANTED : PeerFrame.RANGE_PAGE;
    int at = outbox.begin(peer, kind, 0, node, peer, 0, bytes());
    if (at >= 0) {
      encode(outbox.buffer().slice(at, bytes()));
      outbox.end(bytes());
    }
  }

  /** Returns a copy; null if the body is malformed. */
  static @Nullable RangeFrame decode(int kind, ByteBuffer body) {
    try {
      return kind == PeerFrame.RANGE_WANTED ? decodeRequest(body) : decodeResponse(body);
    } catch (BufferUnderflowException truncated) {
      return null;
    }
  }

  private static @Nullable Request decodeRequest(ByteBuffer body) {
    Request request =
        new Request(body.getLong(), body.getLong(), body.getLong(), body.getLong(), getSpan(body));
    return isValid(request.span()) && !body.hasRemaining() ? request : null;
  }

  private static @Nullable Response decodeResponse(ByteBuffer body) {
    long group = body.getLong();
    long digest = body.getLong();
    ApplyPosition position = new ApplyPosition(body.getLong(), body.getLong());
    long completeAfter = body.getLong();
    ByteBuffer gapEnd = take(body, body.getChar());
    KeySpan span = getSpan(body);
    ByteBuffer items = take(body, body.remaining());
    return gapEnd.capacity() <= MAX_BOUND_BYTES && isValid(span) && areValid(items, span)
        ? new Response(group, digest, new RangePage(position, span, items, completeAfter, gapEnd))
        : null;
  }

  private static int keyBytes(ByteBuffer key) {
    return Character.BYTES + key.capacity();
  }

  private static void putKeys(ByteBuffer body, ByteBuffer... keys) {
    for (ByteBuffer key : keys) {
      body.putChar((char) key.capacity()).put(key.duplicate());
    }
  }

  private static KeySpan getSpan(ByteBuffer body) {
    return new KeySpan(take(body, body.getChar()), take(body, body.getChar()), false);
  }

  private static ByteBuffer take(ByteBuffer body, int bytes) {
    byte[] copy = new byte[bytes];
    body.get(copy);
    return ByteBuffer.wrap(copy);
  }

  private static boolean isValid(KeySpan span) {
    return Math.max(span.lower().capacity(), span.upper().capacity()) <= MAX_BOUND_BYTES
        && span.continuesAfter(span.lower());
  }

  private static boolean areValid(ByteBuffer items, KeySpan span) {
    for (int at = 0; at < items.capacity(); at += Items.bytes(items, at)) {
      int left = items.capacity() - at;
      if (left < Items.HEADER_BYTES
          || Items.hasUnknownFlags(items, at)
          || Items.isRow(items, at)
          || Items.keyLength(items, at) > Items.MAX_KEY_BYTES
          || Integer.compareUnsigned(Items.valueLength(items, at), left) > 0
          || Items.bytes(items, at) > left
          || !span.contains(items, at + Items.HEADER_BYTES, Items.keyLength(items, at))) {
        return false;
      }
    }
    return true;
  }
}
