package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ChangeRow;
import io.apexkv.kernel.wire.LockQueue;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;

/**
 * One watch: how far it has sent its changes. It holds none of them, so a slow reader costs no
 * memory.
 *
 * <pre>
 *   state     in which queue      leaves it by
 *   ready     the node's          {@link #read}: to idle, to starved, or to the end of this queue
 *   idle      its topic's         a change of the topic: to ready
 *   starved   none                {@link #grant}: to ready
 * </pre>
 *
 * <p>A watch follows the chain of its topic. If it begins in the past, it first follows the chain
 * of its group and skips other keys, but only up to the moment at which it was made. So that work
 * has an end, however fast others write.
 */
public final class WatchCursor {
  /** To look at a change takes about as long as to copy so many bytes. */
  private static final int LOOK_BYTES = 64;

  /** Why a watch can send nothing more. */
  public enum End {
    /** The history has lost a change that it needs. */
    HISTORY_GONE,
    /** The replica was dropped or replaced by a snapshot, or its versions may jump. */
    REPLACED
  }

  /**
   * Where the changes go.
   *
   * @param connection of a client, or minus the node id of a peer
   * @param sequence of the client's WATCH, or the id of the peer's feed
   * @param token of a lock waiter, which gets no change that {@link LockQueue#keepsWaiting}; or 0
   */
  public record Reader(long connection, long sequence, boolean wantsPrevious, long token) {}

  final Topic topic;
  final long serial;
  private final Reader reader;
  private final GroupHistory history;

  @Nullable CursorList list;
  @Nullable WatchCursor before;
  @Nullable WatchCursor behind;

  /** All changes up to this version were sent or are not wanted. It only grows. */
  private long complete;

  /** What it sends or skips next. If the ring does not hold that, it looks for its place anew. */
  private long link = ChangeRing.NONE;

  /** Of the change of that link. */
  private int sentBytes;

  /** Until it has left the chain of its group: where that of its topic goes on after madeAt. */
  private Topic.@Nullable NextLink ownChain;

  /** The last entry that was applied when it was made. */
  private long madeAt;

  private int creditBytes;
  private int workBytes;
  private @Nullable End end;

  WatchCursor(GroupHistory history, Topic topic, long serial, Reader reader, long after) {
    this.history = history;
    this.topic = topic;
    this.serial = serial;
    this.reader = reader;
    complete = after;
  }

  /** Where its changes go. */
  public Reader reader() {
    return reader;
  }

  /** What it reads. */
  public GroupHistory history() {
    return history;
  }

  /** The length of its key or prefix. */
  private int keyLength() {
    return topic.text.capacity();
  }

  /** Null while it can go on. */
  public @Nullable End end() {
    return end;
  }

  /** The version up to which all its changes were read. */
  public long complete() {
    if (list == topic.idle) {
      complete = Math.max(complete, history.applied());
    }
    return complete;
  }

  /** Lets it read more bytes; credit above {@link WatchFrames#MOST_CREDIT_BYTES} is lost. */
  public void grant(int bytes) {
    creditBytes = Math.min(creditBytes + bytes, WatchFrames.MOST_CREDIT_BYTES);
    if (list == null) {
      history.ready.behind.addLast(this);
    }
  }

  /** Takes back the credit that it has not used. */
  public void withdrawCredit() {
    creditBytes = 0;
  }

  void beginInThePast() {
    ownChain = topic.nextLink();
    madeAt = history.applied();
  }

  /** It was idle, and its topic has a change. */
  void wake(long changeLink, long version) {
    Check.that(link == ChangeRing.NONE && end == null, "an idle watch has sent everything");
    complete = Math.max(complete, version - 1);
    ownChain = null;
    link = changeLink;
    history.ready.woken.addLast(this);
  }

  void replace() {
    end = End.REPLACED;
    history.ready.behind.addLast(this);
  }

  /**
   * Copies the next bytes of its changes, within its credit. They may end inside of a change.
   *
   * @param mostBytes to copy; it also skips only about so much
   * @return how many it has copied
   */
  public int read(ByteBuffer target, int offset, int mostBytes) {
    workBytes = 0;
    if (end != null || !findPlace()) {
      return 0;
    }
    int roomBytes = Math.min(mostBytes, creditBytes);
    int copiedBytes = 0;
    while (link != ChangeRing.NONE && workBytes < mostBytes) {
      long change = history.ring.change(link);
      ByteBuffer buffer = history.ring.buffer(change);
      int row = history.ring.offset(change);
      if (changesChain(ChangeRow.version(buffer, row))) {
        continue;
      }
      if (wants(buffer, row)) {
        int leftBytes = ChangeRow.bytes(buffer, row, reader.wantsPrevious) - sentBytes;
        int bytes = Math.min(leftBytes, roomBytes - copiedBytes);
        Bytes.copy(buffer, row + sentBytes, target, offset + copiedBytes, bytes);
        copiedBytes += bytes;
        if (bytes < leftBytes) {
          sentBytes += bytes;
          break;
        }
      }
      sentBytes = 0;
      link = history.ring.next(link);
    }
    creditBytes -= copiedBytes;
    queueAgain();
    return copiedBytes;
  }

  /** What the last {@link #read} did besides copying, in bytes that would take as long. */
  public int workBytes() {
    return workBytes;
  }

  /**
   * False if the history is gone. If its link is lost but nothing above {@link #complete} is, it
   * was still skipping old changes, and has sent nothing of the next version.
   */
  private boolean findPlace() {
    if (isHeld(link)) {
      return true;
    }
    if (history.floor() > complete) {
      end = End.HISTORY_GONE;
      return false;
    }
    Check.that(sentBytes == 0, "a watch finds its place anew only between two changes");
    link = history.linkBefore(complete);
    return true;
  }

  private boolean isHeld(long someLink) {
    return history.ring.holds(someLink) && history.ring.holds(history.ring.change(someLink));
  }

  /** Moves to the chain of its topic, if that has all from this version on. */
  private boolean changesChain(long version) {
    Topic.NextLink own = ownChain;
    if (own == null || version <= madeAt) {
      return false;
    }
    ownChain = null;
    if (own.hasCome && !isHeld(own.link)) {
      return false;
    }
    link = own.hasCome ? own.link : ChangeRing.NONE;
    return true;
  }

  private boolean wants(ByteBuffer buffer, int row) {
    long version = ChangeRow.version(buffer, row);
    workBytes += LOOK_BYTES + keyLength();
    complete = Math.max(complete, version - 1); // the entry may have more changes
    return version > complete
        && buffer.get(row + ChangeRow.KIND) != ChangeRow.RETIMED
        && topic.matches(buffer, row + ChangeRow.KEY, ChangeRow.keyLength(buffer, row))
        && (reader.token == 0 || wakesWaiter(buffer, row));
  }

  /** Otherwise each release would wake every waiter of a lock, and send each the whole queue. */
  private boolean wakesWaiter(ByteBuffer buffer, int row) {
    int value = row + ChangeRow.KEY + ChangeRow.keyLength(buffer, row) + Integer.BYTES;
    int length = buffer.getInt(value - Integer.BYTES);
    workBytes += length / 4; // it reads the tickets up to its own
    return !LockQueue.keepsWaiting(buffer, value, length, reader.token);
  }

  private void queueAgain() {
    if (link == ChangeRing.NONE) {
      topic.idle.addLast(this);
    } else if (creditBytes > 0) {
      history.ready.behind.addLast(this);
    } else {
      CursorList.remove(this);
    }
  }

  void audit() {
    Check.that(list != null || creditBytes <= 0, "a watch with credit is in a queue", creditBytes);
    Check.that(
        list == null || equals(before == null ? list.first() : before.behind),
        "a queue leads to each of its watches");
  }
}
