package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;

/**
 * Encodes the storage key of an MVCC item: the prefix of {@link RevisionKeys}, area u8, keyspace
 * u32, and then:
 *
 * <pre>
 *   area      rest of the key       value
 *   HEADS     key                   see {@link VersionWriter}
 *   CHANGES   change id             version · key · a short value
 *   VALUES    change id · part u8   a part of a longer value
 *   MEMBERS   lease u64 · key
 *   LEASES    lease u64             see {@link LeaseRecord}
 *   EXPIRIES  time u64 · lease u64
 *   METADATA                        see {@link KeyspaceMetadata}
 * </pre>
 *
 * <p>The last three areas stay in memory. The user key always comes last, so it needs no escaping.
 */
final class MvccKey {

  static final int HEADS = 1;
  static final int CHANGES = 2;
  static final int VALUES = 3;
  static final int MEMBERS = 4;
  static final int LEASES = RevisionKeys.FIRST_RESIDENT_AREA;
  static final int EXPIRIES = LEASES + 1;
  static final int METADATA = LEASES + 2;

  static final int KEYSPACE_AT = RevisionKeys.PREFIX_BYTES + 1;
  static final int REST_AT = KEYSPACE_AT + Integer.BYTES;

  private final ByteBuffer buffer =
      ByteBuffer.allocate(Items.MAX_KEY_BYTES).put(RevisionKeys.prefix());

  /** The lowest key that a keyspace has in an area. */
  MvccKey first(int area, int keyspace) {
    buffer.position(RevisionKeys.PREFIX_BYTES).put((byte) area).putInt(keyspace);
    return this;
  }

  MvccKey head(int keyspace, ByteRange key) {
    return first(HEADS, keyspace).add(key);
  }

  /** The exclusive upper bound of the heads in a clause's range. */
  MvccKey endOfHeads(int keyspace, RevisionClause keys) {
    return keys.isEndless() ? first(HEADS, keyspace).prefixEnd() : head(keyspace, keys.end());
  }

  MvccKey change(int keyspace, ChangeId changeId) {
    changeId.write(first(CHANGES, keyspace).buffer);
    return this;
  }

  MvccKey value(int keyspace, ChangeId changeId, int part) {
    changeId.write(first(VALUES, keyspace).buffer);
    buffer.put((byte) part);
    return this;
  }

  /** The key of the item that holds a part of a version's value. */
  MvccKey part(int keyspace, VersionHeader version, int part) {
    return version.isInline ? change(keyspace, version.id) : value(keyspace, version.id, part);
  }

  MvccKey member(int keyspace, long lease, ByteRange key) {
    return first(MEMBERS, keyspace).add(lease).add(key);
  }

  MvccKey lease(int keyspace, long lease) {
    return first(LEASES, keyspace).add(lease);
  }

  MvccKey expiry(int keyspace, long millis, long lease) {
    return first(EXPIRIES, keyspace).add(millis).add(lease);
  }

  MvccKey add(long number) {
    buffer.putLong(number);
    return this;
  }

  private MvccKey add(ByteRange bytes) {
    Bytes.copy(bytes.buffer(), bytes.offset(), buffer, length(), bytes.length());
    buffer.position(length() + bytes.length());
    return this;
  }

  /** Advances to the lowest key above all keys with this prefix. */
  MvccKey prefixEnd() {
    while (buffer.get(length() - 1) == (byte) 0xFF) {
      buffer.position(length() - 1);
    }
    buffer.put(length() - 1, (byte) (buffer.get(length() - 1) + 1));
    return this;
  }

  /** Advances to the next possible key. */
  MvccKey successor() {
    buffer.put((byte) 0);
    return this;
  }

  /** Copies the key into a buffer of its size. */
  ByteBuffer copy() {
    return KeySpan.copyOf(buffer, 0, length());
  }

  /** Orders this key and a {@link #copy}. */
  int compare(ByteBuffer copy) {
    return Bytes.compare(buffer, 0, length(), copy, 0, copy.capacity());
  }

  /** Copies an encoded key. */
  MvccKey set(ByteBuffer source, int offset, int length) {
    Bytes.copy(source, offset, buffer, 0, length);
    buffer.position(length);
    return this;
  }

  MvccKey set(ValueRef item) {
    return set(item.buffer(), item.keyOffset(), item.keyLength());
  }

  MvccKey set(MvccKey other) {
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

  /** Looks up this key, which must be in memory or pinned; false if it is absent. */
  boolean get(Engine engine, ValueRef item) {
    return engine.get(hash(engine), buffer, 0, length(), item);
  }

  /** Finds the first resident item at or after this key that shares a prefix with it. */
  boolean seek(Engine engine, int sharedBytes, ValueRef item) {
    return ResidentKeys.seek(engine, buffer, length(), item)
        && item.keyLength() >= sharedBytes
        && Bytes.equal(buffer, 0, item.buffer(), item.keyOffset(), sharedBytes);
  }

  /** Points at the user key within this head key or member key. */
  ByteRange userKey(ByteRange key) {
    int bytes = area() == MEMBERS ? REST_AT + Long.BYTES : REST_AT;
    return key.set(buffer, bytes, length() - bytes);
  }

  /** Points at the user key of a head. */
  static ByteRange keyOfHead(ValueRef head, ByteRange key) {
    return key.set(head.buffer(), head.keyOffset() + REST_AT, head.keyLength() - REST_AT);
  }

  /** Points at the user key of a lease member. */
  static ByteRange keyOfMember(ValueRef member, ByteRange key) {
    int bytes = REST_AT + Long.BYTES;
    return key.set(member.buffer(), member.keyOffset() + bytes, member.keyLength() - bytes);
  }

  /** A u64 field of a lease key or expiry key, counted from 0. */
  static long numberOf(ValueRef item, int which) {
    return item.buffer().getLong(item.keyOffset() + REST_AT + which * Long.BYTES);
  }
}
