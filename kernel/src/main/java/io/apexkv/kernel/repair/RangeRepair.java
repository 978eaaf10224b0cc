package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.GapPatch;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.lsm.RangePage;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * Fetches the key ranges of corrupt table blocks from other replicas, and serves their requests. It
 * needs no leader. {@link GapPatch} decides which pages are valid.
 *
 * <p>If an entry needs a corrupt block and all peers have applied that entry, the old items are
 * gone. The replica then fetches a snapshot. It keeps its state meanwhile, because the source of
 * the snapshot may need a range from it.
 */
public final class RangeRepair implements PeerReceiver, LostStateRecovery.Observer {
  private static final int ROUNDS_IN_TIMEOUT = 4;

  /** How long a request or a page counts as evidence of the state of a peer. */
  private static final int HOLD_TIMEOUTS = 32;

  /** How long a blocked replica keeps leading although a peer has applied more. */
  private static final int YIELD_TIMEOUTS = 10;

  /** The progress of a group with corrupt tables. */
  private static final class Watched {
    final GroupRepair repair;
    final Group group;
    final StallDetector stallDetector;
    long progress = -1;
    long progressNanos;
    long term;
    long holdsUntilNanos = Long.MIN_VALUE;
    long blockedIndex = -1;

    Watched(GroupRepair repair, Group group, Timing timing) {
      this.repair = repair;
      this.group = group;
      stallDetector = new StallDetector(timing);
    }
  }

  private final Config config;
  private final Groups groups;
  private final MapService maps;
  private final LsmStore lsm;
  private final Outbox outbox;
  private final StateRepair stateRepair;
  private final Transfers transfers;
  private final RepairTracker repairs;
  private final long timeoutNanos;
  private final TreeMap<Long, Watched> watched = new TreeMap<>();

  private long roundAtNanos = Long.MIN_VALUE;
  private int pagesInFlight;

  public RangeRepair(
      Config config,
      Groups groups,
      MapService maps,
      LsmStore lsm,
      Outbox outbox,
      StateRepair stateRepair,
      Transfers transfers,
      RepairTracker repairs) {
    this.config = config;
    this.groups = groups;
    this.maps = maps;
    this.lsm = lsm;
    this.outbox = outbox;
    this.stateRepair = stateRepair;
    this.transfers = transfers;
    this.repairs = repairs;
    timeoutNanos = config.timing().electionTimeoutNanos();
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  public void flush(long nowNanos) {
    if (watched.isEmpty() && lsm.activeRepairs().isEmpty()) {
      return;
    }
    watched.values().removeIf(this::endIfOver);
    boolean isRound = nowNanos >= roundAtNanos;
    roundAtNanos = isRound ? nowNanos + timeoutNanos / ROUNDS_IN_TIMEOUT : roundAtNanos;
    for (GroupRepair repair : List.copyOf(lsm.activeRepairs())) {
      Watched each =
          watched.computeIfAbsent(
              repair.group(), id -> new Watched(repair, groups.group(id), config.timing()));
      if (!groups.isDropped(each.group) && !each.group.view().isLoading()) {
        if (repair.group() != Config.LOCAL_GROUP) {
          request(nowNanos, each);
        }
        monitor(nowNanos, each, isRound);
      }
    }
  }

  private boolean endIfOver(Watched each) {
    boolean isDropped = groups.isDropped(each.group);
    boolean hasResumed =
        !each.repair.isActive() || each.group.view().appliedIndex() != each.blockedIndex;
    if (!isDropped && each.blockedIndex >= 0 && hasResumed) {
      each.blockedIndex = -1;
      each.group.stateLoss().setBlocked(false);
    }
    return isDropped || !each.repair.isActive();
  }

  private void request(long nowNanos, Watched each) {
    GroupView view = each.group.view();
    List<GapPatch> patches = each.repair.openPatches();
    each.repair.setPeers(peersOf(view));
    // In a new term, disaster recovery may have replaced the entries that a held page reflects.
    if (each.term != view.term() || (each.repair.isBlocked() && nowNanos >= each.holdsUntilNanos)) {
      each.repair.dropHeldPages();
      each.holdsUntilNanos = nowNanos + HOLD_TIMEOUTS * timeoutNanos;
    }
    // A peer drops requests beyond its concurrency limit. In a fixed order, the retries of lost
    // gaps would starve all later gaps.
    Collections.rotate(patches, (int) Mix.mix64(nowNanos));
    for (GapPatch patch : patches) {
      RangePage local = patch.nextRequest(nowNanos, timeoutNanos / ROUNDS_IN_TIMEOUT);
      if (local != null) {
        RangeFrame request =
            new RangeFrame.Request(
                view.group(),
                patch.minPeerIndex(),
                patch.maxPeerIndex(),
                local.digest(),
                local.span());
        for (int peer : outbox.peers()) {
          request.send(outbox, config.node(), peer);
        }
      }
    }
    each.term = view.term();
  }

  /** The other replicas' servers, without those that an operator has declared lost. */
  private List<Integer> peersOf(GroupView view) {
    List<Integer> peers = new ArrayList<>();
    for (Configuration.Row row : view.configuration().rows()) {
      ServerRow server = maps.map().server(row.server());
      boolean isLost =
          server == null ? maps.map().isGone(row.server()) : server.state() == ServerRow.State.LOST;
      if (row.server() != config.node() && !isLost) {
        peers.add(row.server());
      }
    }
    return peers;
  }

  private static boolean isAlone(GroupView view) {
    return view.group() != Config.LOCAL_GROUP && view.configuration().rows().size() == 1;
  }

  private void monitor(long nowNanos, Watched each, boolean isRound) {
    GroupRepair repair = each.repair;
    GroupView view = each.group.view();
    boolean advances = repair.progress() != each.progress || repair.hasLocalWork();
    each.progress = repair.progress();
    each.progressNanos = advances ? nowNanos : each.progressNanos;
    boolean isStarved = nowNanos - each.progressNanos >= timeoutNanos;
    if (isRound && repair.isBlocked()) {
      each.group.visitAgain(); // its applier releases the log reader
      if (isStarved && view.configuration().rows().size() > 1) {
        each.blockedIndex = view.appliedIndex();
        each.group.stateLoss().setBlocked(true);
        stateRepair.requestSnapshotPastNextEntry(view);
      }
    }
    if (isRound
        && nowNanos - each.progressNanos >= YIELD_TIMEOUTS * timeoutNanos
        && each.group.isLeader()
        && repair.isBlockedBehindPeer()) {
      each.group.stateLoss().stepDown(nowNanos); // only the most advanced replica may salvage
    }
    boolean isFetching = repair.isBlocked() && transfers.isFetching(nowNanos);
    boolean isStuck =
        each.stallDetector.isStuck(nowNanos, advances || isFetching || repair.hasHeldPage())
            || (isStarved && isAlone(view) && !repair.openPatches().isEmpty());
    if (repair.isStuck() && !isStuck) {
      repairs.resumed(view.group());
    }
    repair.setStuck(isStuck);
    if (isStuck) {
      repairs.stuck(DamagedPart.TABLE, view.group());
    }
  }

  public long nextDeadlineNanos() {
    return watched.isEmpty() ? TimerQueue.NONE : roundAtNanos;
  }

  /** Takes RANGE_WANTED and RANGE_PAGE. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    RangeFrame frame =
        RangeFrame.decode(
            PeerFrame.kind(buffer, offset),
            buffer.slice(offset + PeerFrame.HEADER_BYTES, length - PeerFrame.HEADER_BYTES));
    if (frame == null) {
      return FrameError.BODY;
    }
    if (groups.isDrained() || frame.group() == Config.LOCAL_GROUP) {
      return null;
    }
    Group group = groups.find(frame.group());
    GroupRepair repair = lsm.repairOf(frame.group());
    if (repair == null
        || group == null
        || group.view().replica() == 0
        || group.view().isStateLost()) {
      if (frame instanceof RangeFrame.Request request) {
        respond(peer, request, RangePage.unavailable(0, request.span()));
      }
    } else if (!group.view().isLoading()) {
      switch (frame) {
        case RangeFrame.Request request -> serve(nowNanos, peer, group, repair, request);
        case RangeFrame.Response response -> receive(peer, repair, response);
      }
    }
    return null;
  }

  private static void receive(int peer, GroupRepair repair, RangeFrame.Response response) {
    RangePage page = response.page();
    if (page.isPartial()) {
      repair.offerPartial(peer, page);
    } else if (response.digest() == page.digest()) {
      repair.openPatches().forEach(patch -> patch.offer(page));
    } else {
      repair
          .openPatches()
          .forEach(patch -> patch.offerDigest(page.position(), page.span(), response.digest()));
    }
  }

  private void serve(
      long nowNanos, int peer, Group group, GroupRepair repair, RangeFrame.Request request) {
    repair.peerRepairsUntil(nowNanos + HOLD_TIMEOUTS * timeoutNanos);
    long index = repair.position().index();
    if (index < request.minIndex() || group.stateLoss().hasDiverged()) {
      respond(peer, request, RangePage.unavailable(index, request.span()));
    } else if (index <= request.maxIndex()
        && config.knobs().allows(Knob.REPAIR_CONCURRENT_PAGES, pagesInFlight)) {
      pagesInFlight++;
      repair.read(
          request.span(),
          page -> {
            pagesInFlight--;
            Check.that(pagesInFlight >= 0, "a page is read once", pagesInFlight);
            if (page != null) {
              respond(peer, request, page);
            }
          });
    }
  }

  /** Checks the pages for peers against the reads of the tables. */
  public void audit() {
    Check.that(pagesInFlight <= lsm.rangeReads(), "each page in flight has a read", pagesInFlight);
  }

  private void respond(int peer, RangeFrame.Request request, RangePage page) {
    boolean isKnown =
        !page.isPartial()
            && page.span().equals(request.span())
            && page.digest() == request.digest();
    RangePage sent =
        isKnown
            ? new RangePage(page.position(), page.span(), KeySpan.OPEN)
            : page.prefix(outbox.room(peer) / 2 - RangeFrame.MAX_HEAD_BYTES);
    long digest = isKnown ? request.digest() : sent.digest();
    new RangeFrame.Response(request.group(), digest, sent).send(outbox, config.node(), peer);
  }
}
