package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A walk through the keys of all groups, page by page. Each page is a linearizable read. The walk
 * as a whole is not: it finds each key once that is there all the time. A quorum keyspace counts as
 * one partition, whose pages are quorum reads. An atomic walk shows one moment instead.
 */
final class KeyWalk {

  /** What a walk holds, at most: the key at which it goes on. */
  private static final int HEAP_BYTES = Limits.MAX_KEY_BYTES;

  private final Conversation talk;
  private final KeyPattern pattern;
  private int partition;

  /** Of an atomic walk: its continuation. */
  private byte[] from = new byte[0];

  /** The group that was asked last. */
  private long group;

  // Of the last page of an atomic walk.
  private long lastGroup;
  private long lastIndex;

  private long seenKeys;

  KeyWalk(Conversation talk, KeyPattern pattern) {
    talk.hold(HEAP_BYTES + pattern.heapBytes());
    this.talk = talk;
    this.pattern = pattern;
  }

  /** A walk through all keys. */
  KeyWalk(Conversation talk) {
    this(talk, KeyPattern.beginningWith(new byte[0]));
  }

  /**
   * Goes on at a cursor.
   *
   * @throws RedisError if it is another user's
   */
  void goOnAt(ScanCursors.Cursor cursor) {
    if (cursor.user() != user()) {
      throw KeyListing.unknownCursor();
    }
    partition = cursor.partition();
    from = cursor.from();
  }

  /** A new cursor for the rest of the walk, which has not ended. */
  ScanCursors.Cursor pause(long previous) {
    return talk.port.cursors.add(previous, user(), partition, from);
  }

  private int user() {
    return talk.sink().badge().principal(true).user();
  }

  boolean hasEnded() {
    return partition >= (talk.isInQuorumKeyspace() ? 1 : talk.port.placement.partitions());
  }

  /** The keys with the pattern's prefix so far, matching or not. */
  long seenKeys() {
    return seenKeys;
  }

  /**
   * Asks for the next page. Its answer must be {@linkplain #read read} before the next call.
   *
   * @param mostKeys at least 1; a page has at most {@link ScanRange#MOST_KEYS}
   */
  void ask(long mostKeys) {
    int limit = (int) Math.min(mostKeys, ScanRange.MOST_KEYS);
    group = talk.isInQuorumKeyspace() ? 0 : talk.port.placement.groupAt(partition);
    talk.port.frame.scan(group, limit, pattern.prefix(), from);
    talk.request();
  }

  long group() {
    return group;
  }

  /** Like {@link #ask}, for an atomic walk. Its answer is for {@link #readAtomic}. */
  void askAtomic() {
    group =
        from.length == 0
            ? talk.port.placement.groupsOfPrefix(ByteBuffer.wrap(pattern.prefix())).getFirst()
            : ByteBuffer.wrap(from).getLong();
    talk.port.frame.scanAtomic(group, pattern.prefix(), from);
    talk.request();
  }

  /**
   * Moves behind an atomic walk's page, and adds its matching rows to a list.
   *
   * @return whether the group's log has grown since the last page
   */
  boolean readAtomic(AnswerReader page, ListedKeys list) {
    ByteBuffer buffer = page.buffer();
    boolean hasWriters = group == lastGroup && buffer.getLong(page.payload()) > lastIndex;
    lastGroup = group;
    lastIndex = buffer.getLong(page.payload());
    int options = buffer.get(page.payload() + Long.BYTES);
    if ((options & ScanRange.RESTART) != 0) {
      list.clear();
    }
    int at = page.payload() + ScanRange.PAGE_HEAD_BYTES;
    List<byte[]> keys = new ArrayList<>();
    for (int left = buffer.getInt(at - Integer.BYTES); left > 0; left--) {
      int ttlAt = at + Integer.BYTES + buffer.getInt(at);
      boolean matches = pattern.matches(buffer, at + Integer.BYTES, buffer.getInt(at));
      if (matches && (options & ScanRange.CHANGES) != 0) {
        list.change(group, string(buffer, at), buffer.getLong(ttlAt) != ScanRange.REMOVED);
      } else if (matches) {
        keys.add(string(buffer, at));
      }
      at = ttlAt + Long.BYTES;
    }
    list.add(group, keys);
    from = string(buffer, at);
    partition = from.length == 0 ? talk.port.placement.partitions() : 0;
    return hasWriters;
  }

  /** Moves behind a page, and returns its matching keys. */
  List<byte[]> read(AnswerReader page) {
    ByteBuffer buffer = page.buffer();
    int at = page.payload() + ScanRange.PAGE_HEAD_BYTES;
    int count = buffer.getInt(at - Integer.BYTES);
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int length = buffer.getInt(at);
      if (pattern.matches(buffer, at + Integer.BYTES, length)) {
        keys.add(string(buffer, at));
      }
      at += Integer.BYTES + length;
    }
    seenKeys += count;
    from = string(buffer, at);
    partition += from.length == 0 ? 1 : 0;
    return keys;
  }

  private static byte[] string(ByteBuffer buffer, int at) {
    byte[] bytes = new byte[buffer.getInt(at)];
    buffer.get(at + Integer.BYTES, bytes);
    return bytes;
  }
}
