package io.apexkv.kernel.repair;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.ApplyPosition;
import io.apexkv.kernel.store.lsm.RangePage;
import java.nio.ByteBuffer;

/**
 * The body of RANGE_WANTED and RANGE_PAGE.
 *
 * <pre>
 *   group u64 · index u64 · changes u64 · digest u64 · lowerBytes u16 · upperBytes u16
 *   lower · upper · items
 * </pre>
 *
 * A request has the lowest and highest useful index in place of a position, the digest of the
 * requester's own page, and no items. A response has the responder's position and digest. It omits
 * its items if the digests are equal.
 */
record RangeFrame(long group, long digest, RangePage page) {
  private static final int FIXED_BYTES = 4 * Long.BYTES + 2 * Character.BYTES;

  /** A bound may be the successor of the longest key. */
  private static final int MAX_BOUND_BYTES = Items.MAX_KEY_BYTES + 1;

  static final int MAX_HEAD_BYTES = FIXED_BYTES + 2 * MAX_BOUND_BYTES;

  /** The position of a response that names a range that is corrupt on the responder too. */
  static final ApplyPosition CORRUPT = new ApplyPosition(-1, 0);

  static RangeFrame corrupt(long group, KeySpan span) {
    return new RangeFrame(group, 0, new RangePage(CORRUPT, span, KeySpan.OPEN));
  }

  static RangeFrame withoutItems(long group, ApplyPosition position, RangePage page) {
    return new RangeFrame(group, page.digest(), new RangePage(position, page.span(), KeySpan.OPEN));
  }

  long minIndex() {
    return page.position().index();
  }

  long maxIndex() {
    return page.position().changes();
  }

  /** Sends the frame if there is space. Requests are repeated until they are answered. */
  void send(Outbox outbox, int kind, int node, int peer) {
    ByteBuffer lower = page.span().lower();
    ByteBuffer upper = page.span().upper();
    int bytes = FIXED_BYTES + lower.capacity() + upper.capacity() + page.items().capacity();
    int at = outbox.begin(peer, kind, 0, node, peer, 0, bytes);
    if (at >= 0) {
      ByteBuffer body = outbox.buffer().slice(at, bytes);
      body.putLong(group).putLong(page.position().index()).putLong(page.position().changes());
      body.putLong(digest).putChar((char) lower.capacity()).putChar((char) upper.capacity());
      body.put(lower.duplicate()).put(upper.duplicate()).put(page.items().duplicate());
      outbox.end(bytes);
    }
  }

  /** Returns a copy; null if the body is malformed. */
  static @Nullable RangeFrame decode(ByteBuffer body) {
    if (body.remaining() < FIXED_BYTES) {
      return null;
    }
    long group = body.getLong();
    ApplyPosition position = new ApplyPosition(body.getLong(), body.getLong());
    long digest = body.getLong();
    int lowerBytes = body.getChar();
    int upperBytes = body.getChar();
    if (Math.max(lowerBytes, upperBytes) > MAX_BOUND_BYTES
        || lowerBytes + upperBytes > body.remaining()) {
      return null;
    }
    KeySpan span = new KeySpan(take(body, lowerBytes), take(body, upperBytes), false);
    ByteBuffer items = take(body, body.remaining());
    return span.continuesAfter(span.lower()) && areValid(items, span)
        ? new RangeFrame(group, digest, new RangePage(position, span, items))
        : null;
  }

  private static ByteBuffer take(ByteBuffer body, int bytes) {
    byte[] copy = new byte[bytes];
    body.get(copy);
    return ByteBuffer.wrap(copy);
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
