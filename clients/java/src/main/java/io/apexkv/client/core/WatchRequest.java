package io.apexkv.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What to watch, and from when. Default: from now, without previous values. It is immutable, so
 * each method returns a new one. Strings are UTF-8.
 */
public final class WatchRequest {
  private static final int USUAL_WINDOW_BYTES = 256 << 10;
  private static final int LEAST_WINDOW_BYTES = 64;
  private static final long NO_VERSION = -1;

  /** With whom a group takes turns for long changes. */
  private enum Turns {
    NONE,
    OWN,
    SHARED
  }

  private final byte[] key;
  private final int options;
  private final long version;
  private final @Nullable WatchPosition position;
  private final int windowBytes;
  private final Turns turns;

  /** Of a lock waiter, or 0. */
  private final long token;

  private WatchRequest(
      byte[] key,
      int options,
      long version,
      @Nullable WatchPosition position,
      int windowBytes,
      Turns turns,
      long token) {
    this.key = key;
    this.options = options;
    this.version = version;
    this.position = position;
    this.windowBytes = windowBytes;
    this.turns = turns;
    this.token = token;
  }

  /** Watches one key of 1 to 4,096 bytes. */
  public static WatchRequest key(byte[] key) {
    ClientRequest.checkKey(key);
    return new WatchRequest(key.clone(), 0, NO_VERSION, null, USUAL_WINDOW_BYTES, Turns.NONE, 0);
  }

  /** See {@link #key(byte[])}. */
  public static WatchRequest key(String key) {
    return key(key.getBytes(UTF_8));
  }

  /** Watches all keys that begin with a prefix of 0 to 4,096 bytes, in all groups. */
  public static WatchRequest prefix(byte[] prefix) {
    if (prefix.length > Operation.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a prefix has at most 4096 bytes, this one has " + prefix.length);
    }
    return new WatchRequest(
        prefix.clone(), WatchFrames.PREFIX, NO_VERSION, null, USUAL_WINDOW_BYTES, Turns.NONE, 0);
  }

  /** See {@link #prefix(byte[])}. */
  public static WatchRequest prefix(String prefix) {
    return prefix(prefix.getBytes(UTF_8));
  }

  /**
   * Watches a lock for one of its waiters. Nodes may omit each change after which that ticket still
   * waits behind one that lives until the waiter's next renewal.
   */
  public static WatchRequest ticket(String lock, long token) {
    return new WatchRequest(
        key(lock).key, 0, NO_VERSION, null, USUAL_WINDOW_BYTES, Turns.NONE, token);
  }

  /** Each event also has the value that the key had before. */
  public WatchRequest withPrevious() {
    return new WatchRequest(
        key, options | WatchFrames.PREVIOUS, version, position, windowBytes, turns, token);
  }

  /**
   * Begins with the first change whose version is higher. If the key still has this version, the
   * watch needs no history, however old the version is.
   *
   * @param version 0 or more
   * @throws IllegalArgumentException also for a prefix that may have keys in several groups
   */
  public WatchRequest after(long version) {
    if (version < 0) {
      throw new IllegalArgumentException("a version is 0 or more, this one is " + version);
    }
    if (!isInOneGroup()) {
      throw new IllegalArgumentException(
          "each group counts its own versions, so a prefix without a part in braces needs a"
              + " position such as 1:57,2:13");
    }
    return new WatchRequest(key, options, version, null, windowBytes, turns, token);
  }

  /** Goes on where an earlier watch of the same key or prefix was. */
  public WatchRequest after(WatchPosition position) {
    return new WatchRequest(key, options, NO_VERSION, position, windowBytes, turns, token);
  }

  /**
   * Sets how many bytes of changes a node may send ahead of the reader, for each group: 64 to 16
   * MiB. Longer changes come in pieces. Default: 256 KiB.
   */
  public WatchRequest withWindow(int bytes) {
    if (bytes < LEAST_WINDOW_BYTES || bytes > WatchFrames.MOST_CREDIT_BYTES) {
      throw new IllegalArgumentException("a window is 64 bytes to 16 MiB, this one is " + bytes);
    }
    return new WatchRequest(key, options, version, position, bytes, turns, token);
  }

  /**
   * Receives a change that is longer than two windows from only one group at a time. So a watch of
   * many groups holds one long change, and not one for each group. Default: all groups at once.
   */
  public WatchRequest withLongChangesInTurn() {
    return new WatchRequest(key, options, version, position, windowBytes, Turns.OWN, token);
  }

  /**
   * The same, and all such watches of a client hold only eight long changes together. So their
   * number does not decide how much memory they may need. A reader holds a change until it asks for
   * the next one. One that stops reading delays the long changes of the others.
   */
  public WatchRequest withLongChangesInSharedTurns() {
    return new WatchRequest(key, options, version, position, windowBytes, Turns.SHARED, token);
  }

  boolean isTicket() {
    return token != 0;
  }

  boolean sharesTurns() {
    return turns == Turns.SHARED;
  }

  boolean takesTurns() {
    return turns != Turns.NONE;
  }

  int windowBytes() {
    return windowBytes;
  }

  boolean wantsPrevious() {
    return (options & WatchFrames.PREVIOUS) != 0;
  }

  /** False if its position is of another cluster. */
  boolean fits(ToldIdentity cluster) {
    int named = position == null ? 0 : position.cluster();
    return named == 0 || named == cluster.digest() || named == cluster.digestOfId();
  }

  boolean isFromNow() {
    return version == NO_VERSION && position == null;
  }

  /** Where it begins in a group; null if it is from now, or if its position lacks the group. */
  WatchPosition.@Nullable Place start(long group) {
    if (position != null) {
      return position.place(group);
    }
    return version == NO_VERSION ? null : new WatchPosition.Place(version, 0);
  }

  /** The groups that can have its keys, ascending. */
  List<Long> groups(Placement placement) {
    return (options & WatchFrames.PREFIX) == 0
        ? List.of(placement.groupOf(ByteBuffer.wrap(key), 0, key.length))
        : placement.groupsOfPrefix(ByteBuffer.wrap(key));
  }

  private boolean isInOneGroup() {
    return (options & WatchFrames.PREFIX) == 0
        || Placement.hasTag(ByteBuffer.wrap(key), 0, key.length);
  }

  /** A WATCH, without its header. */
  ByteBuffer frame(long group, long after, boolean isFromNow, int creditBytes) {
    int payload = ClientFrame.HEADER_BYTES;
    int keyEnd = payload + WatchFrames.KEY + key.length;
    ByteBuffer frame =
        isTicket()
            ? ByteBuffer.allocate(keyEnd + Long.BYTES).putLong(keyEnd, token)
            : ByteBuffer.allocate(keyEnd);
    int moreOptions =
        (isFromNow ? WatchFrames.FROM_NOW : 0) | (isTicket() ? WatchFrames.TICKET : 0);
    return frame
        .putLong(payload + WatchFrames.GROUP, group)
        .putLong(payload + WatchFrames.AFTER, after)
        .putInt(payload + WatchFrames.CREDIT, creditBytes)
        .put(payload + WatchFrames.OPTIONS, (byte) (options | moreOptions))
        .putInt(payload + WatchFrames.KEY_LENGTH, key.length)
        .put(payload + WatchFrames.KEY, key);
  }
}
