package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * The items that have an expiry time, ordered by that time. Those that belong to a lease are also
 * ordered by their lease.
 *
 * <p>The order by time is two trees, and each item is in one. So leases and locks, which are
 * <i>renewable</i>, can be found without a look at millions of other keys.
 */
final class ExpiryOrder {

  private final Slabs slabs;
  private final ItemTreap plain;
  private final ItemTreap renewable;
  private final ItemTreap byLease;
  private long first = Blocks.NONE;
  private long firstMillis = Items.NEVER;
  private long renewables;
  private long renewableBytes;

  ExpiryOrder(Slabs slabs, long secret) {
    this.slabs = slabs;
    plain = new ItemTreap(slabs, secret, Items::expiresAtMillis, 0);
    renewable = new ItemTreap(slabs, secret, Items::expiresAtMillis, 0);
    byLease = new ItemTreap(slabs, secret, Items::lease, ItemTreap.LINK_BYTES);
  }

  long renewables() {
    return renewables;
  }

  long renewableBytes() {
    return renewableBytes;
  }

  /** The address of the item that expires first, or {@link Blocks#NONE}. */
  long first() {
    return first;
  }

  /** When that is; {@link Items#NEVER} if there is none. */
  long firstMillis() {
    return firstMillis;
  }

  /** The address of the item that expires after this one, or {@link Blocks#NONE}. */
  long after(ByteBuffer buffer, int item) {
    return plain.earlier(plain.after(buffer, item), renewable.after(buffer, item));
  }

  /** The address of the first renewable item from an expiry time on, or {@link Blocks#NONE}. */
  long firstRenewable(long fromMillis) {
    return renewable.firstFrom(fromMillis);
  }

  /** The address of the one that expires after this one, or {@link Blocks#NONE}. */
  long nextRenewable(ByteBuffer buffer, int item) {
    return renewable.after(buffer, item);
  }

  /** The address of the first item of a lease, or {@link Blocks#NONE}. */
  long firstOf(long lease) {
    return ifOf(lease, byLease.firstFrom(lease));
  }

  /** The address of the next item of the same lease, or {@link Blocks#NONE}. */
  long nextOfLease(ByteBuffer buffer, int item) {
    return ifOf(Items.lease(buffer, item), byLease.after(buffer, item));
  }

  private long ifOf(long lease, long address) {
    return address != Blocks.NONE && byLease.rankOf(address) == lease ? address : Blocks.NONE;
  }

  /** How many items belong to a lease. */
  int countOf(long lease) {
    return byLease.count(lease);
  }

  /** Takes up an item that is whole, if it has an expiry time. */
  void add(long address) {
    if (Items.expires(slabs.buffer(address), Blocks.offset(address))) {
      count(address, 1);
      byTime(address).add(address);
      findFirst();
      if (isLeased(address)) {
        byLease.add(address);
      }
    }
  }

  /** Forgets an item before it changes or is freed, if it has an expiry time. */
  void remove(long address) {
    if (first != Blocks.NONE && Items.expires(slabs.buffer(address), Blocks.offset(address))) {
      count(address, -1);
      byTime(address).remove(address);
      findFirst();
      if (isLeased(address)) {
        byLease.remove(address);
      }
    }
  }

  /** Gives an item that has an expiry time another one. */
  void replaceExpiry(long address, long expiresAtMillis) {
    byTime(address).remove(address);
    Items.replaceExpiry(slabs.buffer(address), Blocks.offset(address), expiresAtMillis);
    byTime(address).add(address);
    findFirst();
  }

  /** Replaces an item by one of the same length and flags. */
  void overwrite(long address, ByteBuffer buffer, int item) {
    remove(address);
    Bytes.copy(
        buffer, item, slabs.buffer(address), Blocks.offset(address), Items.bytes(buffer, item));
    add(address);
  }

  private void count(long address, int sign) {
    if (Items.isRenewable(slabs.buffer(address), Blocks.offset(address))) {
      renewables += sign;
      renewableBytes += (long) sign * Items.bytes(slabs.buffer(address), Blocks.offset(address));
    }
  }

  private ItemTreap byTime(long address) {
    return Items.isRenewable(slabs.buffer(address), Blocks.offset(address)) ? renewable : plain;
  }

  private boolean isLeased(long address) {
    return Items.isLeased(slabs.buffer(address), Blocks.offset(address));
  }

  private void findFirst() {
    first = plain.earlier(plain.firstFrom(Long.MIN_VALUE), firstRenewable(Long.MIN_VALUE));
    firstMillis = first == Blocks.NONE ? Items.NEVER : plain.rankOf(first);
  }
}
