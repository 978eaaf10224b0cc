package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Recount;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.ApplyPosition;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.lsm.RangePage;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Patches the gaps of the local group with the newest writes of <em>all</em> other servers. These
 * include the N − min(R, W) + 1 copies that a {@link QuorumRebuild} needs. Unlike a rebuild, it
 * lets the server supply its other keys to peers, so all servers can repair at once.
 *
 * <ol>
 *   <li>The server stops acknowledging, and obtains {@linkplain EpochAdvancer new epochs}.
 *   <li>A first round of pages proves that all servers have that map. So no coordinator still
 *       counts an acknowledgement for a lost write, and no more tombstones are forgotten.
 *   <li>Each further round yields one page of a patch.
 *   <li>After the rewrite, a scan recomputes the summaries.
 * </ol>
 *
 * In its frames, the position is the version of the map and the number of the round.
 */
public final class QuorumRangeRepair {
  private final Config config;
  private final Lifecycle life;
  private final Groups groups;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final EpochAdvancer epochs;
  private final Outbox outbox;

  /** When a peer returns, the patch gets its chance before a rebuild. */
  private final StallDetector rebuildDelay;

  /** Null unless the server is patching. */
  private @Nullable GroupRepair repair;

  private boolean hasEpochs;
  private boolean isFenced;
  private @Nullable Recount recount;
  private boolean hasMore;

  // The current round.
  private long rounds;
  private @Nullable RangePage request;
  private final TreeMap<Integer, RangePage> responses = new TreeMap<>();

  public QuorumRangeRepair(
      Config config,
      Lifecycle life,
      Groups groups,
      MapService maps,
      KeyspaceService keyspaces,
      EpochAdvancer epochs,
      Outbox outbox) {
    this.config = config;
    this.life = life;
    this.groups = groups;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.epochs = epochs;
    this.outbox = outbox;
    rebuildDelay = new StallDetector(config.timing());
  }

  private QuorumNode node() {
    return Objects.requireNonNull(keyspaces.node());
  }

  private boolean hasMap() {
    return maps.version() > 0 && !maps.isReplaying();
  }

  /** Whether the gaps must be left to a rebuild, which needs fewer servers. */
  boolean needsRebuild(long nowNanos, boolean isStuck) {
    boolean prefersRebuild = isStuck && hasMap() && node().canRefill(Integer.MAX_VALUE);
    return !node().patching().isComplete()
        || rebuildDelay.isStuck(nowNanos, !prefersRebuild)
        || (hasMap() && node().isAnyBeyondRefill(Integer.MAX_VALUE));
  }

  /** Advances the first patch of a repair. */
  void fetch(long nowNanos, long retryNanos, GroupRepair of) {
    if (repair == null && mayBegin(of)) {
      repair = of;
      hasEpochs = false;
      isFenced = false;
      epochs.forget();
      node().patching().begin();
    }
    hasEpochs = repair != null && (hasEpochs || epochs.await(nowNanos, life.bootId()));
    RangePage local =
        hasEpochs ? of.openPatches().getFirst().nextRequest(nowNanos, retryNanos) : null;
    if (local == null) {
      return;
    }
    if (request == null
        || request.position().index() != maps.version()
        || !request.span().equals(local.span())) {
      request =
          new RangePage(
              new ApplyPosition(maps.version(), life.bootId() + ++rounds),
              local.span(),
              local.items());
      responses.clear();
    }
    RangeFrame frame = RangeFrame.withoutItems(Config.LOCAL_GROUP, request.position(), request);
    awaited().forEach(peer -> frame.send(outbox, PeerFrame.RANGE_WANTED, config.node(), peer));
  }

  /** While a server is away, this server had better serve its other keys. */
  private boolean mayBegin(GroupRepair of) {
    return hasMap()
        && (of.isBlocked() || (hasReplayed() && outbox.connected().containsAll(awaited())));
  }

  private boolean hasReplayed() {
    return groups.group(Config.LOCAL_GROUP).leadsUpToDate();
  }

  private List<Integer> awaited() {
    List<Integer> servers = new ArrayList<>();
    maps.map().servers().forEach(row -> servers.add(row.id()));
    servers.removeIf(id -> id == config.node() || responses.containsKey(id));
    return servers;
  }

  /** Whether this server can answer a request. */
  boolean serves(RangeFrame wanted) {
    return hasMap()
        && wanted.page().position().index() == maps.version()
        && hasReplayed()
        && node().patching().isComplete();
  }

  void accept(int peer, RangeFrame response) {
    RangePage page = response.page();
    if (repair == null
        || request == null
        || !page.position().equals(request.position())
        || page.position().index() != maps.version()
        || !awaited().contains(peer)) {
      return;
    }
    responses.put(peer, response.digest() == page.digest() ? page : request);
    if (awaited().isEmpty()) {
      if (isFenced) {
        RangePage merged = merge(request, repair.position());
        repair.openPatches().forEach(patch -> patch.offer(merged));
      }
      isFenced = true;
      request = null;
      responses.clear();
    }
  }

  private RangePage merge(RangePage local, ApplyPosition position) {
    KeySpan span = local.span();
    List<ValueRef> items = new ArrayList<>();
    for (RangePage page : responses.values()) {
      span = span.clip(page.span().upper());
      items.addAll(page.list());
    }
    items.removeIf(span::endsBefore);
    return new RangePage(position, span, node().patching().merge(items, local.list()));
  }

  /** Recounts once all tables are rewritten. */
  void flush() {
    hasMore = false;
    if (repair == null) {
      return;
    }
    if (groups.group(Config.LOCAL_GROUP).view().isLoading()) {
      end();
    } else if (repair.isActive()) {
      recount = null;
    } else {
      recount = recount == null ? node().patching().recount() : recount;
      if (recount.resume(config.knobs().get(Knob.COMPACTION_BYTES))) {
        end();
      } else {
        hasMore = recount.suspend() == Engine.READY;
      }
    }
  }

  private void end() {
    repair = null;
    recount = null;
    request = null;
    responses.clear();
    node().patching().end();
  }

  boolean hasMore() {
    return hasMore;
  }
}
