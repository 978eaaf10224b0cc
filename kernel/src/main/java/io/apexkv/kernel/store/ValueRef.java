package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;

/**
 * A reusable pointer to a stored value, with its key's history: it saves the copy. It points into
 * the engine's memory and so is valid until the next change of any engine on the node.
 */
public final class ValueRef {

  private static final ByteBuffer EMPTY = ByteBuffer.allocate(Items.HEADER_BYTES);

  private ByteBuffer buffer = EMPTY;
  private int item;

  /** Points at an empty value. */
  public ValueRef() {}

  /** The buffer that holds the value; to be read only. */
  public ByteBuffer buffer() {
    return buffer;
  }

  /** Where in the buffer the value begins. */
  public int offset() {
    return Items.valueOffset(buffer, item);
  }

  /** How many bytes long the value is. */
  public int length() {
    return Items.valueLength(buffer, item);
  }

  /** The log index of the entry that created the key. */
  public long created() {
    return Items.created(buffer, item);
  }

  /** The log index of the entry that set the value: the key's version. */
  public long changed() {
    return Items.changed(buffer, item);
  }

  /** The log time from which on the key counts as absent, or {@link Items#NEVER}. */
  public long expiresAtMillis() {
    return Items.expiresAtMillis(buffer, item);
  }

  /** The same as it is stored: in a lease, that is a {@link LeaseEnd}. */
  public long expiryField() {
    return Items.expiryField(buffer, item);
  }

  /** Whether the key is the name of its lease, as GRANT has written it. */
  public boolean isLeaseName() {
    return lease() == changed();
  }

  /** Whether it is that, or was made by the GRANT of its lease and rewritten since. */
  public boolean wasLeaseName() {
    return lease() != Items.NO_LEASE && (isLeaseName() || lease() == created());
  }

  /** The lease that the key belongs to, or {@link Items#NO_LEASE}. */
  public long lease() {
    return Items.lease(buffer, item);
  }

  /** Where in the buffer the key begins. */
  public int keyOffset() {
    return item + Items.HEADER_BYTES;
  }

  /** How many bytes long the key is. */
  public int keyLength() {
    return Items.keyLength(buffer, item);
  }

  /** What its item needs in memory. */
  public int slotBytes() {
    return Items.slotBytes(buffer, item);
  }

  /** Where in the buffer the item begins that the value is in. */
  public int item() {
    return item;
  }

  /** How many bytes long that item is. */
  public int itemBytes() {
    return Items.bytes(buffer, item);
  }

  /** Whether a read has left out all but the {@link Items#VALUE_PREFIX_BYTES} of the value. */
  public boolean isTruncated() {
    return Items.isTruncated(buffer, item);
  }

  /** The length of the stored value, even if this item is truncated. */
  public int fullLength() {
    return isTruncated() ? buffer.getInt(offset() + Items.VALUE_PREFIX_BYTES) : length();
  }

  /** The length of the stored item, even if this item is truncated. */
  public int fullItemBytes() {
    return itemBytes() - length() + fullLength();
  }

  /** The length of the lease and the expiry time, which follow the value. */
  public int trailerBytes() {
    return itemBytes() - Items.bytes(keyLength(), length());
  }

  /** Whether it only says that its key is deleted. Engines give no such item. */
  public boolean isTombstone() {
    return Items.isTombstone(buffer, item);
  }

  /** See {@link HiddenKeys}. */
  public boolean isHidden() {
    return HiddenKeys.isHidden(buffer, keyOffset(), keyLength());
  }

  /** Orders its key and another one, as {@link Bytes#compare} does. */
  public int compareKey(ByteBuffer other, int offset, int length) {
    return Bytes.compare(buffer, keyOffset(), keyLength(), other, offset, length);
  }

  /** Orders it and another item as they expire. */
  public int compareExpiry(ValueRef other) {
    int order = Long.compare(expiresAtMillis(), other.expiresAtMillis());
    return order != 0 ? order : ItemTreap.breakTie(buffer, item, other.buffer, other.item);
  }

  /** Whether it is in a lease, or expires and may be a lock. */
  public boolean isRenewable() {
    return Items.isRenewable(buffer, item);
  }

  /** Points where another one points. */
  public void set(ValueRef other) {
    set(other.buffer, other.item);
  }

  /** Points at the value of an item, as {@link Items} describes it. */
  public void set(ByteBuffer newBuffer, int newItem) {
    buffer = newBuffer;
    item = newItem;
  }
}
