package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.quorum.storage.KeyCursor;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Shelf;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.quorum.storage.StoredKeyIterator;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The frames with which one copy takes from another what it lacks, and the side that answers them.
 * It remembers a question only while that waits for the disk.
 *
 * <pre>
 *   COMPARE          id u64 · step u8 · keyspace u16 · epoch u32 · question
 *   COMPARE_ANSWER   id u64 · isServed u8 · number u64 · rest
 *
 *   step      question                         number                    rest
 *   DIGESTS   none                             the time that is closed   64 digests of partitions
 *   LIST      256 digests of leaves · a key    1 if more keys follow     heads of the next items in
 *                                                                        leaves that differ
 *   FETCH     heads                            bytes of them answered    these items
 * </pre>
 *
 * A copy with {@code DamagedLeaves} appends their bitmap to the digests of its partitions.
 */
final class Comparison {
  static final int DIGESTS = 0;
  static final int LIST = 1;
  static final int FETCH = 2;

  static final int QUESTION_AT = 15;
  static final int NUMBER_AT = 9;
  static final int REST_AT = 17;
  static final int DIGESTS_BYTES = Keyspace.PARTITIONS * Long.BYTES;
  static final int LEAVES_BYTES = StoredKey.LEAVES_OF_PARTITION * Long.BYTES;

  private final Knobs knobs;
  private final Limits limits;
  private final Registers registers;
  private final RowWriter out;

  private final ValueRef item = new ValueRef();

  /** By peer: its walk, and the LIST for which that waits. */
  private final LongMap<StoredKeyIterator> walks = new LongMap<>();

  private final LongMap<ByteBuffer> waiting = new LongMap<>();

  Comparison(Limits limits, Registers registers, RowWriter out, Knobs knobs) {
    this.knobs = knobs;
    this.limits = limits;
    this.registers = registers;
    this.out = out;
  }

  static void putQuestionHead(ByteBuffer buffer, int body, long id, int step, Keyspace keyspace) {
    buffer.putLong(body, id).put(body + 8, (byte) step);
    buffer.putChar(body + 9, (char) keyspace.id()).putInt(body + 11, keyspace.epoch());
  }

  /** Takes COMPARE; false if it is malformed. Without room for the answer there is none. */
  boolean accept(int peer, ByteBuffer buffer, int body, int end) {
    int question = body + QUESTION_AT;
    if (question > end || !isWellFormed(buffer.get(body + 8), buffer, body, end)) {
      return false;
    }
    waiting.remove(peer);
    Shelf shelf = shelf(buffer, body);
    if (shelf == null) {
      answer(peer, buffer, body, () -> -1);
    } else if (buffer.get(body + 8) == DIGESTS) {
      answer(peer, buffer, body, () -> digests(shelf));
    } else if (buffer.get(body + 8) == FETCH) {
      beginFetch(peer, KeySpan.copyOf(buffer, body, end - body));
    } else {
      int key = question + LEAVES_BYTES;
      walkOf(peer).begin();
      walkOf(peer).cursor.moveBehind(buffer, key, end - key);
      waiting.put(peer, KeySpan.copyOf(buffer, body, end - body));
      list(peer);
    }
    return true;
  }

  /** Answers the lists for which a page has come. */
  void flush() {
    for (int i = waiting.first(); i >= 0; i = waiting.next(i)) {
      list((int) waiting.keyAt(i));
    }
  }

  /** Null if a question is not served. */
  private @Nullable Shelf shelf(ByteBuffer buffer, int body) {
    Shelf shelf = registers.served(buffer.getChar(body + 9));
    return shelf != null && shelf.isFenced() && shelf.note().epoch() == buffer.getInt(body + 11)
        ? shelf
        : null;
  }

  private StoredKeyIterator walkOf(int peer) {
    StoredKeyIterator walk = walks.get(peer);
    if (walk == null) {
      walk = new StoredKeyIterator(registers.engine());
      walks.put(peer, walk);
    }
    return walk;
  }

  /**
   * @param step adds the rest, and gives the number; or -1 if it has no room
   */
  private void answer(int peer, ByteBuffer buffer, int body, LongSupplier step) {
    out.begin(peer, PeerFrame.COMPARE_ANSWER);
    int head = out.add(REST_AT);
    if (head >= 0) {
      long number = step.getAsLong();
      out.buffer().putLong(head, buffer.getLong(body)).put(head + 8, (byte) (number < 0 ? 0 : 1));
      out.buffer().putLong(head + NUMBER_AT, number);
    }
    out.end();
  }

  private boolean isWellFormed(int step, ByteBuffer buffer, int body, int end) {
    int question = body + QUESTION_AT;
    int key = question + LEAVES_BYTES;
    return switch (step) {
      case DIGESTS -> question == end;
      case LIST ->
          end - key >= StoredKey.PREFIX_BYTES
              && end - key <= Limits.MAX_KEY_BYTES
              && StoredKey.leaf(buffer, key) < StoredKey.LEAVES;
      case FETCH -> areItems(limits, buffer, question, end, buffer.getChar(body + 9));
      default -> false;
    };
  }

  /** Whether a range has whole operations on the copies of a keyspace. */
  static boolean areItems(Limits limits, ByteBuffer buffer, int from, int end, int keyspace) {
    for (int op = from; op < end; op += RegisterOp.bytes(buffer, op)) {
      if (!RegisterOp.isWhole(buffer, op, end - op, limits.maxValueBytes())
          || RegisterOp.kind(buffer, op).isForStandIn()
          || !RegisterOp.hasKey(buffer, op)
          || StoredKey.keyspace(buffer, RegisterOp.key(op)) != keyspace) {
        return false;
      }
    }
    return true;
  }

  private long digests(Shelf shelf) {
    byte[] bitmap = shelf.damaged.toBitSet().toByteArray();
    int at = out.add(DIGESTS_BYTES + bitmap.length);
    if (at >= 0) {
      out.buffer().put(at + DIGESTS_BYTES, bitmap);
    }
    for (int partition = 0; at >= 0 && partition < Keyspace.PARTITIONS; partition++) {
      out.buffer().putLong(at + partition * Long.BYTES, shelf.digest(partition));
    }
    return at < 0 ? -1 : shelf.note().horizons().closed();
  }

  /** An answer needs a first head, unless it is the last one. */
  private void list(int peer) {
    ByteBuffer asked = Objects.requireNonNull(waiting.get(peer));
    StoredKeyIterator walk = walkOf(peer);
    Shelf shelf = shelf(asked, 0);
    State first = shelf == null ? State.FAILED : seek(shelf, asked, walk);
    if (first != State.WAIT) {
      waiting.remove(peer);
      answer(peer, asked, 0, () -> shelf == null ? -1 : list(shelf, asked, walk, first));
    }
  }

  private long list(Shelf shelf, ByteBuffer asked, StoredKeyIterator walk, State first) {
    State next = first;
    while (next == State.ITEM && add(false)) {
      next = walk.step(item);
      next = next == State.ITEM && !isInLeafOf(walk.cursor) ? seek(shelf, asked, walk) : next;
    }
    return next == State.END ? 0 : out.usedBytes() > REST_AT ? 1 : -1;
  }

  /** Points at the next item in a leaf of the asked partition that differs. */
  private State seek(Shelf shelf, ByteBuffer asked, StoredKeyIterator walk) {
    int key = QUESTION_AT + LEAVES_BYTES;
    int firstLeaf = StoredKey.partition(asked, key) * StoredKey.LEAVES_OF_PARTITION;
    int leaf = StoredKey.leaf(walk.cursor.key(), 0);
    while (leaf < firstLeaf + StoredKey.LEAVES_OF_PARTITION) {
      if (asked.getLong(QUESTION_AT + (leaf - firstLeaf) * Long.BYTES) != shelf.leafDigest(leaf)) {
        State next = walk.first(item);
        if (next != State.ITEM || isInLeafOf(walk.cursor)) {
          return next;
        }
      }
      walk.cursor.moveTo(StoredKey.keyspace(asked, key), StoredKey.COPY, ++leaf);
    }
    return State.END;
  }

  private boolean isInLeafOf(KeyCursor cursor) {
    return KeyCursor.isIn(item, StoredKey.keyspace(cursor.key(), 0), StoredKey.COPY)
        && StoredKey.leaf(item.buffer(), item.keyOffset()) == StoredKey.leaf(cursor.key(), 0);
  }

  /** An answer needs the first item. It ends before any other one that waits for the disk. */
  private void beginFetch(int peer, ByteBuffer asked) {
    int end = asked.capacity();
    if (end == QUESTION_AT || registers.find(asked, QUESTION_AT, true, item) != Presence.UNKNOWN) {
      answer(peer, asked, 0, () -> fetch(asked, QUESTION_AT));
      return;
    }
    registers.read(
        asked,
        QUESTION_AT,
        true,
        found -> answer(peer, asked, 0, () -> fetchBehind(asked, found)),
        () -> answer(peer, asked, 0, () -> -1));
    for (int op = QUESTION_AT; op < end; op += RegisterOp.bytes(asked, op)) {
      registers.find(asked, op, true, item);
    }
  }

  private long fetchBehind(ByteBuffer asked, @Nullable ValueRef first) {
    item.set(first == null ? item : first);
    return shelf(asked, 0) != null && (first == null || add(true))
        ? fetch(asked, QUESTION_AT + RegisterOp.bytes(asked, QUESTION_AT))
        : -1;
  }

  private long fetch(ByteBuffer asked, int from) {
    int op = from;
    for (; op < asked.capacity(); op += RegisterOp.bytes(asked, op)) {
      Presence presence = registers.find(asked, op, true, item);
      if (presence == Presence.PRESENT ? !add(true) : presence == Presence.UNKNOWN) {
        break;
      }
    }
    return op == QUESTION_AT ? -1 : op - QUESTION_AT;
  }

  /** Adds the item to the answer, unless that is full. */
  private boolean add(boolean withValue) {
    int bytes = out.usedBytes() - REST_AT;
    boolean isFull =
        withValue
            ? !knobs.allows(Knob.ANTI_ENTROPY_FETCH_BYTES, bytes)
            : !knobs.allows(Knob.ANTI_ENTROPY_LIST_BYTES, bytes) || bytes >= limits.appendBytes();
    int op = isFull ? RowWriter.NO_ROOM : out.add(RegisterOp.bytes(item, withValue));
    if (op >= 0) {
      RegisterOp.putItem(out.buffer(), op, RegisterOp.Kind.REPAIR, 0, item, withValue);
    }
    return op >= 0;
  }
}
