package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;

/**
 * The value of a <i>link</i>: the hidden key of a lease that is used across partitions.
 *
 * <p>In the lease's home partition, the link is one of the lease's keys, so it exists exactly as
 * long as the lease. In each other partition, the keys belong to a <i>proxy lease</i>, which has no
 * deadline and a link of its own. A link's key has the id of its lease, and is never flushed.
 *
 * @param proxy the id of the lease's proxies: {@code one u1 · group - 1 u10 · the lease's id u53}.
 *     It is negative, so it is no version, and the group makes it unique in the cluster.
 * @param nameHash the placement hash of the lease's name. It also finds the home after a restore
 *     into more partitions.
 */
public record LeaseLink(long proxy, long nameHash, long timeToLiveMillis) {

  /** The size of the value. */
  public static final int BYTES = 3 * Long.BYTES;

  private static final int ID_BITS = 53;

  /** The id for the proxies of a group's lease. */
  public static long proxyOf(long group, long lease) {
    return Long.MIN_VALUE | (group - 1) << ID_BITS | lease;
  }

  public static boolean isProxy(long lease) {
    return lease < 0;
  }

  /** The id that a proxy's lease has at its home. */
  public static long leaseOf(long proxy) {
    return proxy & ((1L << ID_BITS) - 1);
  }

  /** Points {@code item} at a lease's link; false unless the lease has one and lives. */
  public static boolean find(Engine engine, long lease, long nowMillis, ValueRef item) {
    ByteBuffer key = HiddenKeys.link(lease);
    return engine.get(engine.hash(key, 0, HiddenKeys.BYTES), key, 0, HiddenKeys.BYTES, item)
        && item.expiresAtMillis() > nowMillis;
  }

  /** The time to live of a proxy's lease, at its home; 0 if the lease has ended. */
  public static long poll(Engine home, long proxy, long nowMillis, ValueRef item) {
    return find(home, leaseOf(proxy), nowMillis, item) ? of(item).timeToLiveMillis : 0;
  }

  /** Points {@code item} at the link of the lowest proxy from an id on; false if there is none. */
  public static boolean seekProxy(Engine engine, long from, ValueRef item) {
    MemoryEngine memtable = engine.memtable();
    ByteBuffer last = HiddenKeys.link(-1);
    boolean hasItem =
        isProxy(from) && memtable.firstFrom(HiddenKeys.link(from), 0, HiddenKeys.BYTES, item);
    for (;
        hasItem && item.compareKey(last, 0, HiddenKeys.BYTES) <= 0;
        hasItem = memtable.step(false, item)) {
      if (isLink(item)) {
        return true;
      }
    }
    return false;
  }

  /** Checks that each resident key of a proxy will end: its link exists. */
  public static void audit(Engine engine) {
    ValueRef item = new ValueRef();
    ValueRef link = new ValueRef();
    boolean hasItem = engine.memtable().firstRenewable(LeaseEnd.PROXY_MILLIS, item);
    for (; hasItem; hasItem = engine.memtable().nextRenewable(item)) {
      Check.that(
          !isProxy(item.lease())
              || (find(engine, item.lease(), 0, link) && link.expiryField() == item.expiryField()),
          "a proxy's keys end with its link",
          item.lease());
    }
  }

  public static boolean isLink(ValueRef item) {
    return HiddenKeys.isLink(item.buffer(), item.keyOffset(), item.keyLength());
  }

  /** Decodes a stored link. Its time to live is that of the lease's last renewal. */
  public static LeaseLink of(ValueRef item) {
    LeaseLink link = decode(item.buffer(), item.offset());
    long millis = LeaseEnd.timeToLiveMillis(item.expiryField());
    return millis == 0 ? link : link.withTimeToLive(millis);
  }

  public LeaseLink withTimeToLive(long millis) {
    return new LeaseLink(proxy, nameHash, millis);
  }

  public static LeaseLink decode(ByteBuffer buffer, int offset) {
    ByteBuffer in = buffer.slice(offset, BYTES);
    return new LeaseLink(in.getLong(), in.getLong(), in.getLong());
  }

  public ByteBuffer encode() {
    return ByteBuffer.allocate(BYTES).putLong(proxy).putLong(nameHash).putLong(timeToLiveMillis);
  }

  /** The {@link LeaseEnd} of a proxy. */
  public long proxyEnd() {
    return LeaseEnd.ofProxy(proxy, timeToLiveMillis);
  }

  /** Moves a leased item, which fills a buffer, into the proxy. */
  public void adopt(ByteBuffer item) {
    Items.replaceLease(item, 0, proxy);
    Items.replaceExpiry(item, 0, proxyEnd());
  }

  /** The item of this link in a lease, which has a {@link LeaseEnd}. It fills its buffer. */
  public ByteBuffer item(long lease, long end, long version) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(HiddenKeys.BYTES, BYTES) + 2 * Long.BYTES);
    Items.begin(item, 0, HiddenKeys.link(lease), 0, HiddenKeys.BYTES, BYTES);
    Items.setHistory(item, 0, version, version);
    Items.setLease(item, 0, lease, end);
    return item.put(Items.valueOffset(item, 0), encode(), 0, BYTES);
  }
}
