package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.state.PageDigest;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects diverged replicas of a partition. Each replica, leader or not, sends its digest of a
 * CHECK entry to all others, and checks only itself:
 *
 * <pre>
 *   a majority of the voters has       this replica
 *   its digest                         is correct
 *   another digest                     discards its state, and fetches a peer's
 *   neither, and some digests differ   reports the mismatch, until a whole pass has none
 * </pre>
 *
 * A lost or very late digest is not resent: the next pass covers its page.
 */
public final class ConsistencyChecker implements PeerReceiver, PageDigest.Listener {

  /** DIGEST: group u64, index u64, term u64, digest u64. */
  private static final int BODY_BYTES = 32;

  /** The number of CHECK entries remembered per group. */
  private static final int KEPT_CHECKS = 32;

  /** The digests of one entry, by server. */
  private record Tally(long term, Map<Integer, Long> digests) {}

  private static final class Checks {
    /** By index. */
    final TreeMap<Long, Tally> tallies = new TreeMap<>();

    long lastIndex;
    boolean isLastOfPass;

    /** Whether this replica has seen the current pass from its start, without a mismatch. */
    boolean isPassClean;
  }

  private final int node;
  private final Groups groups;
  private final Outbox outbox;
  private final StateRepair stateRepair;
  private final RepairTracker repairs;
  private final ConsistencyCheckScheduler passes;

  /** By group, from 1. */
  private final Checks[] checks;

  /** Groups whose replica here was outvoted since the last flush. */
  private final ArrayDeque<Integer> outvoted = new ArrayDeque<>();

  public ConsistencyChecker(
      Config config,
      Groups groups,
      Outbox outbox,
      StateRepair stateRepair,
      RepairTracker repairs,
      ConsistencyCheckScheduler passes) {
    node = config.node();
    this.groups = groups;
    this.outbox = outbox;
    this.stateRepair = stateRepair;
    this.repairs = repairs;
    this.passes = passes;
    checks = new Checks[config.groups() + 1];
    for (int group = 0; group < checks.length; group++) {
      checks[group] = new Checks();
    }
  }

  @Override
  public void hashed(long id, PageDigest page) {
    int group = (int) id;
    passes.applied(group, page);
    checks[group].lastIndex = page.index();
    checks[group].isLastOfPass = page.isLast();
    checks[group].isPassClean |= page.isFirst();
    for (Configuration.Row row : groups.group(id).view().configuration().rows()) {
      if (row.server() != node) {
        send(row.server(), id, page);
      }
    }
    count(group, page.index(), page.term(), node, page.digest());
  }

  private void send(int peer, long group, PageDigest page) {
    int body = outbox.begin(peer, PeerFrame.DIGEST, 0, node, peer, 0, BODY_BYTES);
    if (body >= 0) {
      outbox.buffer().putLong(body, group).putLong(body + 8, page.index());
      outbox.buffer().putLong(body + 16, page.term()).putLong(body + 24, page.digest());
      outbox.end(BODY_BYTES);
    }
  }

  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (length != PeerFrame.HEADER_BYTES + BODY_BYTES) {
      return FrameError.BODY;
    }
    int body = offset + PeerFrame.HEADER_BYTES;
    long group = buffer.getLong(body);
    if (group < 1 || group >= checks.length) {
      return FrameError.GROUP;
    }
    long index = buffer.getLong(body + 8);
    count((int) group, index, buffer.getLong(body + 16), peer, buffer.getLong(body + 24));
    return null;
  }

  private void count(int group, long index, long term, int server, long digest) {
    TreeMap<Long, Tally> tallies = checks[group].tallies;
    Tally tally = tallies.get(index);
    if (tally == null || tally.term() < term) {
      tally = new Tally(term, new TreeMap<>());
      tallies.put(index, tally);
    }
    if (tally.term() == term) {
      tally.digests().put(server, digest);
      compareDigests(group, index, tally.digests());
    }
    if (tallies.size() > KEPT_CHECKS) {
      tallies.pollFirstEntry();
    }
    Check.that(tallies.size() <= KEPT_CHECKS, "old digests are dropped", tallies.size());
  }

  private void compareDigests(int group, long index, Map<Integer, Long> digests) {
    Long own = digests.get(node);
    GroupView view = groups.group(group).view();
    if (own == null || view.replica() == 0 || view.isLoading()) {
      return;
    }
    List<Configuration.Row> rows = view.configuration().rows();
    boolean isRight = hasMajority(rows, digests, own);
    boolean differs = false;
    for (long digest : digests.values()) {
      differs |= digest != own;
      if (digest != own && hasMajority(rows, digests, digest)) {
        Check.that(!isRight, "only one digest has a majority", group);
        checks[group].tallies.clear();
        checks[group].isPassClean = false;
        outvoted.add(group);
        return;
      }
    }
    boolean isComplete = haveAllAnswered(rows, digests);
    if (isComplete && differs && !isRight) {
      checks[group].isPassClean = false;
      repairs.stuck(DamagedPart.STATE, group);
    }
    if (index == checks[group].lastIndex) {
      if (isRight && checks[group].isLastOfPass && checks[group].isPassClean) {
        repairs.repaired(DamagedPart.STATE, group);
      }
      if (isComplete) {
        passes.answered(group);
      }
    }
  }

  private static boolean hasMajority(
      List<Configuration.Row> rows, Map<Integer, Long> digests, long digest) {
    int lead = 0;
    for (Configuration.Row row : rows) {
      if (row.votes()) {
        Long theirs = digests.get(row.server());
        lead += theirs != null && theirs == digest ? 1 : -1;
      }
    }
    return lead > 0;
  }

  private boolean haveAllAnswered(List<Configuration.Row> rows, Map<Integer, Long> digests) {
    for (Configuration.Row row : rows) {
      if (!digests.containsKey(row.server()) && outbox.isUp(row.server())) {
        return false;
      }
    }
    return true;
  }

  /** Starts repairing outvoted replicas. Must not run while an entry is being applied. */
  void flush() {
    while (!outvoted.isEmpty()) {
      int group = outvoted.remove();
      if (groups.group(group).view().replica() != 0) {
        repairs.found(DamagedPart.STATE, group, null, 0);
        stateRepair.discardState(DamagedPart.STATE, group, 0);
      }
    }
  }
}
