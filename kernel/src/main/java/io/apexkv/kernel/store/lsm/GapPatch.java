package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reconstructs the items of one gap in a corrupt table, page by page. It compares each page of a
 * peer with the <em>local page</em>: what this replica would hold without the table. A differing
 * item goes into the patch, and a key that only the local page has gets a tombstone.
 *
 * <p>A peer with an overlapping gap sends a partial page. That page suffices if the peer's gap
 * holds only older writes than this gap. Otherwise a key may have been in both gaps, and partial
 * pages only limit the loss of {@link #giveUp}.
 */
public final class GapPatch {
  private static final int MAX_DOUBLINGS = 3;

  private final LsmEngine engine;
  private final long run;
  private final SalvageIterator.Gap gap;

  /** The items in key order. Each buffer is full. */
  private final List<ByteBuffer> pages = new ArrayList<>();

  private long bytes;

  /** The keys that are left; null when the patch is complete. */
  private @Nullable KeySpan rest;

  private @Nullable RangePage local;
  private boolean isReading;

  /** The page of a peer that is ahead. It becomes valid when this replica has caught up. */
  private @Nullable RangePage held;

  /** By peer: the partial pages that begin at the next key. */
  private final TreeMap<Integer, RangePage> partial = new TreeMap<>();

  /** When to request the local page's range from the peers, or to retry a failed local read. */
  private long dueNanos = Long.MIN_VALUE;

  private int retries;

  private boolean omitsExpiringItems;

  GapPatch(LsmEngine engine, long run, SalvageIterator.Gap gap) {
    this.engine = engine;
    this.run = run;
    this.gap = gap;
    rest = gap.span();
  }

  SalvageIterator.Gap gap() {
    return gap;
  }

  public @Nullable KeySpan rest() {
    return rest;
  }

  List<ByteBuffer> pages() {
    return pages;
  }

  long bytes() {
    return bytes;
  }

  /** See {@link #isRedundant}. */
  boolean omitsExpiringItems() {
    return omitsExpiringItems;
  }

  /** Whether its requests have gone unanswered for so long that other gaps should go first. */
  boolean isBackedOff() {
    return retries == MAX_DOUBLINGS;
  }

  /** While a page is held, only a peer that is not ahead can do better. */
  public long maxPeerIndex() {
    return held == null
        ? Long.MAX_VALUE
        : Math.min(engine.position().index(), held.position().index());
  }

  /** The lowest applied index at which a peer's page can be valid. */
  public long minPeerIndex() {
    return minPeerPosition().index();
  }

  private ApplyPosition minPeerPosition() {
    return engine.history().minPeerPosition(engine.versions().current(), run);
  }

  /** The local page, if its range must be requested now; else null. */
  public @Nullable RangePage nextRequest(long nowNanos, long retryNanos) {
    if (nowNanos < dueNanos) {
      return null;
    }
    if (local == null) {
      readLocal();
    }
    long backoffNanos = retryNanos << retries;
    if (isBackedOff()) {
      // Jitter, so that this gap does not always find the peer busy with the same other gaps.
      backoffNanos -= Streams.below(Mix.mix64(nowNanos), backoffNanos / 2 + 1);
    }
    dueNanos = nowNanos + backoffNanos;
    retries = Math.min(retries + 1, MAX_DOUBLINGS);
    return local;
  }

  private void readLocal() {
    if (rest != null && !isReading) {
      isReading = true;
      engine
          .repair()
          .read(
              rest,
              otherRuns(),
              page -> {
                isReading = false;
                local = page;
                dueNanos = page == null ? dueNanos : Long.MIN_VALUE;
              });
    }
  }

  /** Newer runs only keep the patch small, so they can be left out if they are corrupt too. */
  LsmVersion otherRuns() {
    LsmVersion current = engine.versions().current();
    List<SortedRun> runs = new ArrayList<>(current.runs());
    runs.subList(0, current.positionOf(run) + 1).removeIf(engine.versions()::isDamaged);
    return new LsmVersion(runs);
  }

  /** Takes a peer's response that its items in a range have this digest. */
  public void offerDigest(ApplyPosition position, KeySpan span, long digest) {
    if (local != null && local.span().equals(span) && local.digest() == digest) {
      offer(new RangePage(position, span, local.items()));
    }
  }

  /** Takes a peer's page, if it begins at the next key and is recent enough. */
  public void offer(RangePage page) {
    if (local != null
        && local.span().lower().equals(page.span().lower())
        && !minPeerPosition().isAfter(page.position())
        && (held == null || held.position().isAfter(page.position()))) {
      held = page;
    }
  }

  void offerPartial(int peer, RangePage page) {
    if (local == null || !local.span().lower().equals(page.span().lower())) {
      return;
    }
    boolean isOld = minPeerPosition().isAfter(page.position());
    RangePage last = partial.get(peer);
    if (isOld && last != null && page.position().index() > last.position().index()) {
      engine.repair().progressed(); // the peer is catching up
    }
    partial.put(peer, isOld ? RangePage.unavailable(page.position().index(), page.span()) : page);
    if (page.completeAfter() <= engine.history().startOf(run)) {
      offer(overlay(page.position(), page.span(), List.of(local, page)));
    }
  }

  /** The live items of some pages. A later page overrides an earlier page. */
  private static RangePage overlay(ApplyPosition position, KeySpan span, List<RangePage> layers) {
    TreeMap<ByteBuffer, ValueRef> merged = new TreeMap<>(KeySpan::compare);
    layers.forEach(page -> page.list().forEach(item -> merged.put(KeySpan.keyOf(item), item)));
    GrowingBuffer items = new GrowingBuffer();
    merged.values().removeIf(ValueRef::isTombstone);
    merged.values().forEach(items::add);
    return new RangePage(position, span, items.buffer().slice(0, items.length()));
  }

  /** Whether one of these peers has not responded to the request for the next page. */
  boolean awaitsAnyOf(List<Integer> peers) {
    return local != null && !partial.keySet().containsAll(peers);
  }

  boolean isBehindAnyOf(List<Integer> peers) {
    long index = held == null ? 0 : held.position().index();
    for (int peer : peers) {
      RangePage page = partial.get(peer);
      index = Math.max(index, page == null ? 0 : page.position().index());
    }
    return index > engine.position().index();
  }

  /** Leaves the keys from a bound on to a new patch; null if the bound is not inside the rest. */
  @Nullable
  GapPatch split(ByteBuffer bound) {
    if (rest == null || KeySpan.compare(bound, rest.lower()) <= 0 || !rest.continuesAfter(bound)) {
      return null;
    }
    GapPatch upper = new GapPatch(engine, run, gap);
    upper.rest = rest.from(bound);
    rest = rest.until(bound);
    return upper;
  }

  /** Adds a copy of the next items, which are in key order. */
  void append(GrowingBuffer items) {
    if (items.length() > 0) {
      pages.add(KeySpan.copyOf(items.buffer(), 0, items.length()));
      bytes += items.length();
    }
  }

  void complete() {
    rest = null;
  }

  /** Discards the items of an interrupted {@link GapDrop}. */
  void clear() {
    pages.clear();
    bytes = 0;
  }

  void dropHeldPage() {
    partial.values().removeIf(page -> page.position().isAfter(engine.position()));
    held = null;
  }

  /** Whether only the application of further entries is needed for the next page. */
  boolean hasHeldPage() {
    return held != null;
  }

  /**
   * Keeps only the keys of the next page that some peer can read, as far as it is in a range.
   *
   * @param policy may also keep older values; null to hide them all
   */
  void giveUp(KeySpan range, @Nullable SalvagePolicy policy) {
    if (local == null
        || rest == null
        || !range.contains(rest.lower(), 0, rest.lower().capacity())) {
      return;
    }
    List<RangePage> sources = new ArrayList<>(partial.values());
    if (held != null) {
      sources.add(held);
    }
    if (sources.removeIf(page -> page.position().isAfter(engine.position()))
        && !engine.repair().isBlocked()) {
      return; // this replica catches up
    }
    KeySpan span = range.from(rest.lower());
    ApplyPosition oldest = engine.position();
    for (RangePage page : sources) {
      span = span.clip(page.span().upper());
      oldest =
          page.items().capacity() > 0 && oldest.isAfter(page.position()) ? page.position() : oldest;
    }
    if (policy != null && !sources.contains(held)) { // no peer has the whole page
      sources.addFirst(keptBy(policy, local, span));
      oldest = oldest.isAfter(local.position()) ? local.position() : oldest;
    }
    held = overlay(oldest, span, sources);
  }

  private RangePage keptBy(SalvagePolicy policy, RangePage page, KeySpan span) {
    GrowingBuffer kept = new GrowingBuffer();
    for (ValueRef item : page.list()) {
      if (!policy.hides(item)) {
        kept.add(item);
      } else if (!span.endsBefore(item)
          && gap.mayContain(item.buffer(), item.keyOffset(), item.keyLength())
          && engine.mayWait(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength())) {
        policy.removed(item); // an upper bound, because the item may be from a newer run
      }
    }
    return new RangePage(page.position(), span, kept.buffer().slice(0, kept.length()));
  }

  /** Adds the held page to the patch if it is valid by now; returns whether it was. */
  boolean advance() {
    if (rest == null
        || held == null
        || local == null
        || held.position().isAfter(engine.position())) {
      return false;
    }
    KeySpan span = rest.clip(local.span().upper()).clip(held.span().upper());
    addDifferences(span, local, held);
    // The patch may hold any item for a shadowed key, so its tombstone must never be evicted.
    engine.memtable().clearUnflushed(span);
    rest = span.equals(rest) ? null : rest.from(span.upper());
    local = null;
    held = null;
    partial.clear();
    dueNanos = Long.MIN_VALUE;
    retries = 0;
    return true;
  }

  private void addDifferences(KeySpan span, RangePage ours, RangePage theirs) {
    TreeMap<ByteBuffer, ValueRef> stale = new TreeMap<>(KeySpan::compare);
    ours.list().forEach(item -> stale.put(KeySpan.keyOf(item), item));
    TreeMap<ByteBuffer, ValueRef> changes = new TreeMap<>(KeySpan::compare);
    Set<Long> deleted = engine.history().evictedAfter(theirs.position().index());
    for (ValueRef item : theirs.list()) {
      ByteBuffer key = KeySpan.keyOf(item);
      if (!deleted.contains(engine.fingerprint(item)) && !isRedundant(item, stale.remove(key))) {
        changes.put(key, item);
      }
    }
    stale.forEach((key, item) -> changes.put(key, new TombstoneEncoder().of(item)));
    GrowingBuffer items = new GrowingBuffer();
    for (ValueRef item : changes.values()) {
      if (!span.endsBefore(item)
          && gap.mayContain(item.buffer(), item.keyOffset(), item.keyLength())) {
        items.add(item);
      }
    }
    append(items);
  }

  /**
   * Whether another run has the item. An expiring item is copied anyway: if its expiry time was
   * changed and changed back, the other run's index entry was skipped as stale. Without a Bloom
   * filter, that could copy the whole range. So a large patch omits the item, and the {@link
   * TableRewrite} rewinds the expiry indexes.
   */
  private boolean isRedundant(ValueRef item, @Nullable ValueRef other) {
    boolean expires = item.expiresAtMillis() != Items.NEVER;
    boolean isRedundant =
        other != null
            && (!expires
                || (gap.section() == null
                    && !engine.knobs().allows(Knob.REPAIR_UNFILTERED_BYTES, bytes)))
            && item.itemBytes() == other.itemBytes()
            && Bytes.equal(
                item.buffer(), item.item(), other.buffer(), other.item(), item.itemBytes());
    omitsExpiringItems |= isRedundant && expires;
    return isRedundant;
  }
}
