package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * The frames with which one copy takes from another what it lacks, and the side that answers them.
 * It remembers nothing between two questions.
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

  /** A list ends with the head that reaches so many bytes, and a fetch with that item. */
  static final int LIST_BYTES = 32 << 10;

  private static final int FETCH_BYTES = 256 << 10;

  private final Limits limits;
  private final Registers registers;
  private final RowWriter out;
  private final KeyCursor cursor = new KeyCursor();
  private final ValueRef item = new ValueRef();

  Comparison(Limits limits, Registers registers, RowWriter out) {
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
    out.begin(peer, PeerFrame.COMPARE_ANSWER);
    int head = out.add(REST_AT);
    if (head >= 0) {
      int keyspace = buffer.getChar(body + 9);
      Shelf shelf = registers.served(keyspace);
      long number = -1;
      if (shelf != null && shelf.note.epoch() == buffer.getInt(body + 11)) {
        number =
            switch (buffer.get(body + 8)) {
              case DIGESTS -> digests(shelf);
              case LIST -> list(shelf, buffer, question, end);
              default -> fetch(buffer, question, end);
            };
      }
      out.buffer().putLong(head, buffer.getLong(body)).put(head + 8, (byte) (number < 0 ? 0 : 1));
      out.buffer().putLong(head + NUMBER_AT, number);
    }
    out.end();
    return true;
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

  // Each step returns its number, or -1 if it has no room.

  private long digests(Shelf shelf) {
    int at = out.add(DIGESTS_BYTES);
    for (int partition = 0; at >= 0 && partition < Keyspace.PARTITIONS; partition++) {
      out.buffer().putLong(at + partition * Long.BYTES, shelf.digest(partition));
    }
    return at < 0 ? -1 : shelf.note.horizons().closed();
  }

  private long list(Shelf shelf, ByteBuffer buffer, int digests, int end) {
    int key = digests + LEAVES_BYTES;
    int keyspace = StoredKey.keyspace(buffer, key);
    int leaf = StoredKey.leaf(buffer, key);
    cursor.moveBehind(buffer, key, end - key);
    do {
      long asked = buffer.getLong(digests + leaf % StoredKey.LEAVES_OF_PARTITION * Long.BYTES);
      if (asked != shelf.leafDigest(leaf) && !listLeaf(keyspace, leaf)) {
        return out.usedBytes() > REST_AT ? 1 : -1;
      }
      cursor.moveTo(keyspace, StoredKey.COPY, ++leaf);
    } while (leaf % StoredKey.LEAVES_OF_PARTITION != 0);
    return 0;
  }

  /** False if the answer is full before the leaf's end. */
  private boolean listLeaf(int keyspace, int leaf) {
    Engine engine = registers.engine();
    boolean hasItem = cursor.first(engine, item);
    while (hasItem
        && KeyCursor.isIn(item, keyspace, StoredKey.COPY)
        && StoredKey.leaf(item.buffer(), item.keyOffset()) == leaf) {
      if (!add(false, Math.min(LIST_BYTES, limits.appendBytes()))) {
        return false;
      }
      hasItem = engine.step(false, item);
    }
    return true;
  }

  private long fetch(ByteBuffer buffer, int heads, int end) {
    int op = heads;
    while (op < end && (!registers.find(buffer, op, item) || add(true, FETCH_BYTES))) {
      op += RegisterOp.bytes(buffer, op);
    }
    return op == heads ? -1 : op - heads;
  }

  /** Adds the item to the answer, unless that has so many bytes, or no room. */
  private boolean add(boolean withValue, int fullBytes) {
    boolean isFull = out.usedBytes() - REST_AT >= fullBytes;
    int op = isFull ? RowWriter.NO_ROOM : out.add(RegisterOp.bytes(item, withValue));
    if (op >= 0) {
      RegisterOp.putItem(out.buffer(), op, RegisterOp.Kind.REPAIR, 0, item, withValue);
    }
    return op >= 0;
  }
}
