package io.apexkv.server.backup;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.backup.PartitionSplit.Router;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongToIntFunction;

/**
 * Keeps the leases of one partition whole in a {@link PartitionSplit}. A lease's home is the child
 * that gets its name. Its keys in other children join proxies, and each child gets the {@link
 * LeaseLink}s that its keys need. A lease without a name has no home, so it must not be divided.
 *
 * <p>The partition is read twice, with a hash table that is in a temporary file if it is large. A
 * slot is {@code lease · child · nameHash · proxy}. With the child {@link #HOME} it describes a
 * lease; with any other it records that this child has the link.
 */
final class DividedLeases implements AutoCloseable {

  /** For a table of 24 MiB. */
  static final int MAX_KEYS_IN_MEMORY = 1 << 18;

  private static final int HOME = -1;

  /** In place of a child: the lease has no name, and the next field is its first key's child. */
  private static final int NAMELESS = -2;

  // The fields of a slot.
  private static final int CHILD = 1;
  private static final int NAME_HASH = 2;
  private static final int PROXY = 3;
  private static final int FIELDS = 4;

  private final Arena arena = Arena.ofConfined();
  private final ValueRef item = new ValueRef();
  private final SnapshotHeader parent;
  private final LongToIntFunction childOfHash;
  private final MemorySegment table;
  private final long slots;

  private boolean dividesNameless;

  /** Each leased item takes at most two slots. */
  DividedLeases(
      SnapshotHeader parent, LongToIntFunction childOfHash, long leasedItems, int maxKeysInMemory)
      throws IOException {
    this.parent = parent;
    this.childOfHash = childOfHash;
    slots = 3 * leasedItems + 1;
    long bytes = slots * FIELDS * Long.BYTES;
    table =
        leasedItems <= maxKeysInMemory
            ? arena.allocate(bytes, Long.BYTES)
            : FileWrites.mapTemporary(Path.of(System.getProperty("java.io.tmpdir")), bytes, arena);
  }

  /** An expired lease may still have items, but they count as absent and are never renewed. */
  static boolean isInLiveLease(SnapshotHeader group, ByteBuffer item) {
    return Items.lease(item, 0) != Items.NO_LEASE
        && Items.expiresAtMillis(item, 0) > group.logTimeMillis();
  }

  /** The first pass. A link overrides a name, because proxies in other partitions have its id. */
  void index(ByteBuffer leased) {
    item.set(leased, 0);
    long lease = item.lease();
    long slot = slotOf(lease, HOME);
    if (LeaseLink.isLink(item)) {
      LeaseLink link = LeaseLink.of(item);
      put(slot, lease, HOME, link.nameHash(), link.proxy());
    } else if (isFree(slot) && item.wasLeaseName()) {
      long hash = Placement.hash(leased, item.keyOffset(), item.keyLength());
      put(slot, lease, HOME, hash, LeaseLink.proxyOf(parent.group(), lease));
    }
  }

  /** The second pass, for a link. That of a proxy follows its keys instead. */
  void routeLink(ByteBuffer link, Router router) throws IOException {
    item.set(link, 0);
    int home = childOfHash.applyAsInt(LeaseLink.of(item).nameHash());
    if (!LeaseLink.isProxy(item.lease())) {
      addLink(home, item.lease(), item.expiryField(), LeaseLink.of(item), router);
    }
  }

  /** The second pass, for a client's key. */
  void route(int child, ByteBuffer leased, Router router) throws IOException {
    item.set(leased, 0);
    long lease = item.lease();
    long slot = slotOf(lease, HOME);
    if (isFree(slot)) {
      noteNameless(lease, child);
      router.route(child, leased);
      return;
    }
    long millis = LeaseEnd.timeToLiveMillis(item.expiryField());
    LeaseLink link =
        new LeaseLink(
            get(slot, PROXY),
            get(slot, NAME_HASH),
            millis > 0 ? millis : item.expiresAtMillis() - parent.logTimeMillis());
    int home = childOfHash.applyAsInt(link.nameHash());
    if (!LeaseLink.isProxy(lease) && home == child) {
      router.route(child, leased);
    } else if (LeaseLink.isProxy(lease)) {
      addLink(child, lease, item.expiryField(), link, router);
      router.route(child, leased);
    } else {
      addLink(home, lease, item.expiryField(), link, router);
      addLink(child, link.proxy(), link.proxyEnd(), link, router);
      ByteBuffer adopted = KeySpan.copyOf(leased, 0, leased.capacity());
      link.adopt(adopted);
      router.route(child, adopted);
    }
  }

  private void noteNameless(long lease, int child) {
    long slot = slotOf(lease, NAMELESS);
    if (isFree(slot)) {
      put(slot, lease, NAMELESS, child, 0);
    }
    dividesNameless |= get(slot, NAME_HASH) != child;
  }

  /** Whether a renewal through one key of a lease would miss others, which would then expire. */
  boolean dividesNameless() {
    return dividesNameless;
  }

  private void addLink(int child, long lease, long end, LeaseLink link, Router router)
      throws IOException {
    long slot = slotOf(lease, child);
    if (isFree(slot)) {
      put(slot, lease, child, 0, 0);
      router.route(child, link.item(lease, end, parent.version()));
    }
  }

  /** Linear probing. The table is full only if the file has changed, which fails its checksum. */
  private long slotOf(long lease, int child) {
    long slot = Math.floorMod(Mix.mix64(Mix.mix64(lease) + child), slots);
    for (long left = slots; left > 0 && !isFree(slot); left--, slot = (slot + 1) % slots) {
      if (get(slot, 0) == lease && get(slot, CHILD) == child) {
        break;
      }
    }
    return slot;
  }

  private boolean isFree(long slot) {
    return get(slot, 0) == Items.NO_LEASE;
  }

  private long get(long slot, int field) {
    return table.getAtIndex(ValueLayout.JAVA_LONG, slot * FIELDS + field);
  }

  private void put(long slot, long... fields) {
    MemorySegment.copy(fields, 0, table, ValueLayout.JAVA_LONG, slot * FIELDS * Long.BYTES, FIELDS);
  }

  @Override
  public void close() {
    arena.close();
  }
}
