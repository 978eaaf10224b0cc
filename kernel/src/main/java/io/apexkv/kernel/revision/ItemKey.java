package io.apexkv.kernel.revision;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;

/**
 * Writes the key of one item: the prefix of {@link RevisionKeys}, area u8, keyspace u32, and then:
 *
 * <pre>
 *   area      rest of the key     value
 *   HEADS     key                 see {@link KeyWriter}
 *   CHANGES   place               version · key · a short value
 *   VALUES    place · part u8     a part of a longer value
 *   MEMBERS   lease u64 · key
 *   LEASES    lease u64           see {@link StoredLease}
 *   ENDS      time u64 · lease u64
 *   LEDGERS                       see {@link Ledger}
 * </pre>
 *
 * <p>The last three areas stay in memory. A user's key always comes last, so it needs no escaping.
 */
final class ItemKey {

  static final int HEADS = 1;
  static final int CHANGES = 2;
  static final int VALUES = 3;
  static final int MEMBERS = 4;
  static final int LEASES = RevisionKeys.FIRST_RESIDENT_AREA;
  static final int ENDS = LEASES + 1;
  static final int LEDGERS = LEASES + 2;

  static final int KEYSPACE_AT = RevisionKeys.PREFIX_BYTES + 1;
  static final int REST_AT = KEYSPACE_AT + Integer.BYTES;

  private final ByteBuffer buffer =
      ByteBuffer.allocate(Items.MAX_KEY_BYTES).put(RevisionKeys.prefix());

  /** The lowest key that a keyspace has in an area. */
  ItemKey first(int area, int keyspace) {
    buffer.position(RevisionKeys.PREFIX_BYTES).put((byte) area).putInt(keyspace);
    return this;
  }

  ItemKey head(int keyspace, ByteRange key) {
    return first(HEADS, keyspace).add(key);
  }

  ItemKey change(int keyspace, VersionPlace place) {
    place.write(first(CHANGES, keyspace).buffer);
    return this;
  }

  ItemKey value(int keyspace, VersionPlace place, int part) {
    place.write(first(VALUES, keyspace).buffer);
    buffer.put((byte) part);
    return this;
  }

  /** That of the item with a part of a version's value. */
  ItemKey part(int keyspace, StoredVersion version, int part) {
    return version.isInline
        ? change(keyspace, version.place)
        : value(keyspace, version.place, part);
  }

  ItemKey member(int keyspace, long lease, ByteRange key) {
    return first(MEMBERS, keyspace).add(lease).add(key);
  }

  ItemKey lease(int keyspace, long lease) {
    return first(LEASES, keyspace).add(lease);
  }

  ItemKey end(int keyspace, long millis, long lease) {
    return first(ENDS, keyspace).add(millis).add(lease);
  }

  ItemKey add(long number) {
    buffer.putLong(number);
    return this;
  }

  private ItemKey add(ByteRange bytes) {
    Bytes.copy(bytes.buffer(), bytes.offset(), buffer, length(), bytes.length());
    buffer.position(length() + bytes.length());
    return this;
  }

  /** Becomes the lowest key behind all that begin with it. */
  ItemKey behind() {
    while (buffer.get(length() - 1) == (byte) 0xFF) {
      buffer.position(length() - 1);
    }
    buffer.put(length() - 1, (byte) (buffer.get(length() - 1) + 1));
    return this;
  }

  /** Becomes a copy of a whole key. */
  ItemKey set(ByteBuffer source, int offset, int length) {
    Bytes.copy(source, offset, buffer, 0, length);
    buffer.position(length);
    return this;
  }

  ItemKey set(ValueRef item) {
    return set(item.buffer(), item.keyOffset(), item.keyLength());
  }

  ItemKey set(ItemKey other) {
    return set(other.buffer, 0, other.length());
  }

  /** Has the key from offset 0. */
  ByteBuffer buffer() {
    return buffer;
  }

  int length() {
    return buffer.position();
  }

  int area() {
    return buffer.get(RevisionKeys.PREFIX_BYTES);
  }

  long hash(Engine engine) {
    return engine.hash(buffer, 0, length());
  }

  /** Points at its item, which is in memory or pinned; false if there is none. */
  boolean get(Engine engine, ValueRef item) {
    return engine.get(hash(engine), buffer, 0, length(), item);
  }

  /** Points at the first item in memory from this key on, if so many of their bytes are equal. */
  boolean seek(Engine engine, int sharedBytes, ValueRef item) {
    return engine.firstFrom(buffer, 0, length(), item)
        && item.keyLength() >= sharedBytes
        && Bytes.equal(buffer, 0, item.buffer(), item.keyOffset(), sharedBytes);
  }

  /** Points at the user's key in this one, which lies among heads or members. */
  ByteRange usersKey(ByteRange key) {
    int bytes = area() == MEMBERS ? REST_AT + Long.BYTES : REST_AT;
    return key.set(buffer, bytes, length() - bytes);
  }

  /** Points at the user's key in that of a head. */
  static ByteRange keyOfHead(ValueRef head, ByteRange key) {
    return key.set(head.buffer(), head.keyOffset() + REST_AT, head.keyLength() - REST_AT);
  }

  /** The same for a member. */
  static ByteRange keyOfMember(ValueRef member, ByteRange key) {
    int bytes = REST_AT + Long.BYTES;
    return key.set(member.buffer(), member.keyOffset() + bytes, member.keyLength() - bytes);
  }

  /** One of the numbers in the key of a lease or an end, from 0. */
  static long numberOf(ValueRef item, int which) {
    return item.buffer().getLong(item.keyOffset() + REST_AT + which * Long.BYTES);
  }
}
