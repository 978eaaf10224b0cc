package io.apexkv.sim.oracle;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.disk.DurableImage;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.world.AlteredItem;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * All checks that watch a world. For each batch they judge first what a node holds, then what it
 * leads, then what it commits. A check that is turned off judges nothing, but still collects the
 * data that other checks need.
 */
public final class Oracles implements WorldObserver {

  private static final int BODY = 64;
  private static final int APPEND_ANSWER = 21;
  private static final int HEARTBEAT_ROW_BYTES = 48;

  private final World world;
  private final int groups;
  private final OneLeaderATerm oneLeader = new OneLeaderATerm();
  private final LeaderLeaseOracle soleLease;
  private final NeverBack neverBack;
  private final LogMatching matching;
  private final CanonicalHistory canonical;
  private final LeaderCompleteness completeness;
  private final StateDigests digests = new StateDigests();
  private final Durability durability;
  private final SnapshotImage snapshots;
  private final SessionsInUse sessions;
  private final ConfigurationChain configurations;
  private final ReplicaLives lives;
  private final EqualMaps maps = new EqualMaps();
  private final CorruptBytes corruptBytes = new CorruptBytes();
  private final SettledPlacement placement = new SettledPlacement();

  /** By node: the version of its map that was judged last. */
  private final long[] mapVersions;

  private final Replica[] replicas;
  private final DurabilityMode mode;
  private boolean mayHaveLostWrites;
  private final List<Runnable> lossListeners = new ArrayList<>();

  /** What is known of one replica of a living process. */
  private static final class Replica {
    LogChain log = new LogChain();
    final TruncatedLogs replaced = new TruncatedLogs();
    LastReplicaState shown = new LastReplicaState();
    long life;
    long id;
    long ledTerm;
    boolean isDown;

    /** It was told to break the rules of Raft in this batch. */
    boolean isRefounded;

    /** The term of a refounding that was not durable at a death. The next process may have it. */
    long unsyncedTerm;

    /** The term in which this process was last told so; 0 if it never was. */
    long refoundedTerm;

    long commit;
    long applied;
  }

  /**
   * @param off names of oracles that don't judge
   */
  public Oracles(World world, Set<String> off) {
    Plan plan = world.plan();
    DurableImage[] images = new DurableImage[world.size()];
    Arrays.setAll(images, index -> world.node(index + 1).disk());
    this.world = world;
    this.groups = plan.cluster().groups();
    mode = plan.cluster().durability();
    sessions = new SessionsInUse(plan, off);
    soleLease = new LeaderLeaseOracle(world);
    neverBack = new NeverBack(images.length, groups);
    matching = new LogMatching(groups);
    canonical = new CanonicalHistory(groups);
    completeness = new LeaderCompleteness(groups);
    durability =
        new Durability(World.CLUSTER, plan.cluster().founders(), groups, images, canonical);
    configurations =
        new ConfigurationChain(groups, Configuration.ofFounders(World.founders(plan.cluster())));
    lives = new ReplicaLives(images.length, groups);
    mapVersions = new long[images.length + 1];
    snapshots =
        new SnapshotImage(
            World.CLUSTER, groups, images, digests, durability, configurations, world::mark);
    replicas = new Replica[images.length * (groups + 1)];
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = new Replica();
    }
    turnOff(off, oneLeader, neverBack, matching, canonical, completeness, digests, soleLease);
    turnOff(off, durability, snapshots, configurations, lives, maps, placement, corruptBytes);
  }

  private static void turnOff(Set<String> names, Oracle... oracles) {
    for (Oracle oracle : oracles) {
      oracle.isOn = !names.contains(oracle.name());
    }
  }

  /** What clients with sessions tell of them. */
  public SessionsInUse sessions() {
    return sessions;
  }

  /** The check that knows which replicas a server must have in the end. */
  public ReplicaLives lives() {
    return lives;
  }

  /** Whether acknowledged writes may be gone, as unsafe durability allows after crashes. */
  public boolean mayHaveLostWrites() {
    return mayHaveLostWrites;
  }

  /** The state of this node may differ by this item, and by nothing else; null: no longer. */
  public void expect(int node, @Nullable AlteredItem altered) {
    digests.expect(node, altered);
  }

  /** Lets one more listener hear of each such loss, before {@link #mayHaveLostWrites} shows it. */
  public void onLoss(Runnable listener) {
    lossListeners.add(listener);
  }

  /** The term that a node would read for an entry, if it searched from a WAL offset; else 0. */
  public long termOnDisk(int node, FileId file, long offset, int group, long index) {
    return durability.firstTermFrom(node, file, offset, group, index);
  }

  /** How many (group, term) had a leader. */
  public long leaderTerms() {
    return oneLeader.terms();
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0 || node.isOutdated()) {
      return; // what it holds is being read, or counts for nothing
    }
    for (int group = subject.firstGroup(); group <= groups; group++) {
      judge(node, subject.replica(group));
    }
    if (subject.mapVersion() != mapVersions[node.id()]) {
      mapVersions[node.id()] = subject.mapVersion();
      if (subject.mapVersion() > 0 && maps.isOn) {
        maps.shows(node.id(), subject.mapVersion(), subject.map());
      }
      if (placement.isOn) {
        placement.shows(subject.mapVersion(), subject.map());
      }
    }
  }

  private void judge(SimNode node, ReplicaView view) {
    int group = view.group();
    Replica replica = replica(node.id(), group);
    if (replica.life != node.lives() || replica.id != view.replica()) {
      beginsAnew(node, view, replica);
    }
    boolean hasChanged = replica.shown.update(view, configurations.count(group));
    if (!hasChanged && !replica.isRefounded) {
      judgeLeader(node, view, replica); // others may have committed what it lacks
      return;
    }
    Configuration before = newest(group, replica.log);
    follow(node, view, replica);
    long commit = view.commitIndex();
    if (replica.isRefounded) {
      refounded(view, replica);
    }
    if (replica.unsyncedTerm != 0) {
      configurations.learns(group, replica.log, replica.unsyncedTerm, view.configuration());
      replica.unsyncedTerm = 0;
    }
    judgeConfiguration(node.id(), view, replica);
    if (neverBack.isOn) {
      neverBack.shows(
          node.id(),
          node.lives(),
          group,
          view.term(),
          view.votedFor(),
          commit,
          view.appliedIndex());
    }
    judgeLeader(node, view, replica);
    if (commit > replica.commit && canonical.isOn) {
      if (canonical.commits(node.id(), group, replica.log, commit, view.term())) {
        completeness.commits(group, view.term());
        if (durability.isOn) {
          durability.committed(
              group, node.id(), mode(group), List.of(before, newest(group, replica.log)));
        }
        if (lives.isOn) {
          lives.commits(group, newest(group, canonical.of(group)));
        }
      }
      replica.commit = commit;
    }
    // A loading replica serves nobody. Its state is compared when the snapshot is loaded.
    if (view.appliedIndex() != replica.applied && !view.isInsideEntry() && !view.isLoading()) {
      replica.applied = view.appliedIndex();
      sessions.open(node.id(), group, view.sessions());
      if (digests.isOn) {
        digests.shows(node.id(), group, replica.applied, view.stateDigest());
      } else if (snapshots.isOn) {
        digests.learns(node.id(), group, replica.applied, view.stateDigest());
      }
    }
  }

  private void judgeLeader(SimNode node, ReplicaView view, Replica replica) {
    if (!view.leads()) {
      return;
    }
    int group = view.group();
    if (soleLease.isOn) {
      soleLease.leads(node, view);
    }
    if (!oneLeader.isOn) {
      oneLeader.records(node.id(), group, view.term()); // a refounding asks who led
    }
    boolean elected = !oneLeader.isOn || oneLeader.leads(node.id(), group, view.term());
    if (mode(group) == DurabilityMode.UNSAFE
        && completeness.lacks(group, view.term(), replica.log, canonical.of(group))) {
      excuseLoss(
          group, replica.log.firstDifference(canonical.of(group)), newest(group, replica.log));
    }
    if (elected && completeness.isOn) {
      completeness.elected(node.id(), group, view.term(), replica.log, canonical.of(group));
    }
  }

  private DurabilityMode mode(int group) {
    return group == ClusterMap.GROUP ? DurabilityMode.DURABLE : mode;
  }

  /** A node has a new process, or has made or dropped a replica. */
  private void beginsAnew(SimNode node, ReplicaView view, Replica replica) {
    int group = view.group();
    if (lives.isOn && replica.id != 0 && replica.id != view.replica()) {
      lives.ends(node.id(), group, replica.id, newest(group, canonical.of(group)));
    }
    if (replica.life != node.lives()) {
      lives.restarts(node.id(), group);
    }
    if (lives.isOn && view.replica() != 0) {
      lives.begins(node.id(), group, view.replica(), durability.ended(node.id(), group));
    }
    neverBack.beginsAnew(node.id(), group);
    replica.life = node.lives();
    replica.isDown = false;
    replica.refoundedTerm = 0; // others have seen it, or the replica would not be dropped
    replica.id = view.replica();
    replica.log = new LogChain();
    replica.shown = new LastReplicaState();
    replica.commit = 0;
    replica.applied = 0;
  }

  /**
   * Its configuration follows no other. Committed entries may be lost, but none that a survivor
   * has.
   */
  private void refounded(ReplicaView view, Replica replica) {
    int group = view.group();
    replica.isRefounded = false;
    if (!canonical.isOn) {
      writesWereLost(); // nobody knows what was committed
    }
    configurations.learns(group, replica.log, view.term(), view.configuration());
    LogChain history = canonical.of(group);
    long index = replica.log.firstDifference(history);
    for (int node = 1; node < mapVersions.length; node++) {
      if (!replica(node, group).isDown && replica(node, group).log.agrees(history, index)) {
        return;
      }
    }
    if (index <= history.last()) {
      snapshots.givesUp(group, index);
      lose(group, index);
    }
  }

  private void judgeConfiguration(int node, ReplicaView view, Replica replica) {
    if (replica.id == 0) {
      return;
    }
    int group = view.group();
    Configuration shown = view.configuration();
    replica.ledTerm = view.leads() ? view.term() : replica.ledTerm;
    boolean isNew = configurations.learns(group, replica.log, replica.ledTerm, shown);
    if (configurations.isOn) {
      if (isNew) {
        configurations.appends(node, group, replica.log, view.commitIndex(), shown);
      }
      Configuration right = newest(group, replica.log);
      if (!view.isStateLost() && replica.shown.isNewPair(right, shown)) {
        configurations.shows(node, group, replica.log, shown);
      }
    }
  }

  private Configuration newest(int group, LogChain log) {
    return configurations.at(group, log, log.last());
  }

  private Replica replica(int node, int group) {
    return replicas[(node - 1) * (groups + 1) + group];
  }

  /**
   * With unsafe durability a leader may lack a committed entry, but only if no voter has it, and no
   * other replica knows it to be committed.
   */
  private void excuseLoss(int group, long index, Configuration configuration) {
    LogChain history = canonical.of(group);
    for (int node = 1; node < mapVersions.length; node++) {
      Replica replica = replica(node, group);
      Configuration.Row row = configuration.onServer(node);
      boolean counts = (row != null && !row.isLearner()) || replica.commit >= index;
      if (counts
          && (replica.log.agrees(history, index)
              || durability.of(node, group).agrees(history, index))) {
        return;
      }
    }
    lose(group, index);
  }

  private void lose(int group, long index) {
    for (long lost = index; lost <= canonical.of(group).last(); lost++) {
      digests.forget(group, lost);
    }
    canonical.lose(group, index);
    writesWereLost();
  }

  private void writesWereLost() {
    lossListeners.forEach(Runnable::run);
    mayHaveLostWrites = true;
    sessions.writesWereLost();
    world.mark(Exemption.LOST_WRITES);
  }

  /** Brings what is known of a log up to date: what changed is at its end. */
  private void follow(SimNode node, ReplicaView view, Replica replica) {
    LogChain log = replica.log;
    long last = view.lastIndex();
    LogChain disk = durability.of(node.id(), view.group());
    if (log.last() == 0 && node.wasDamaged()) {
      disk = replica.replaced.orWritten(disk, last, view.termAt(last));
    }
    long same = Math.min(last, log.last());
    while (same > 0 && !isSame(view, log, disk, same)) {
      same--;
    }
    if (same == last && same == log.last()) {
      return;
    }
    if (same < log.last()) {
      replica.replaced.note(log);
    }
    log.truncate(same + 1);
    for (long index = same + 1; index <= last; index++) {
      long checksum = view.entryChecksum(index);
      long term = view.termAt(index);
      if (checksum >= 0) {
        log.append(term, checksum);
      } else if (index <= disk.last()
          && (term < 0 || disk.term(index) == term)
          && agreesBelow(log, disk)) {
        log.appendFrom(disk);
      } else {
        Oracle broken = index > disk.last() ? durability : matching;
        throw broken.violation(
            "node "
                + node.id()
                + " holds entry "
                + index
                + " of group "
                + view.group()
                + " neither in memory nor on its disk");
      }
      if (matching.isOn) {
        matching.holds(node.id(), view.group(), log, index);
      }
    }
  }

  /** What the replica has forgotten was on its disk, and is held there by a snapshot. */
  private static boolean isSame(ReplicaView view, LogChain log, LogChain disk, long index) {
    long term = view.termAt(index);
    return term < 0 ? disk.agrees(log, index) : log.term(index) == term;
  }

  private static boolean agreesBelow(LogChain log, LogChain disk) {
    return log.hash(log.last()) == disk.hash(log.last());
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    int end = offset + length;
    for (int at = offset; at < end && !node.isOutdated(); at += frames.getInt(at)) {
      if (neverBack.isOn) {
        spoken(node.id(), frames, at);
      }
      if (frames.get(at + 9) == APPEND_ANSWER && frames.get(at + BODY) == 1) {
        int group = frames.getChar(at + 38);
        long index = frames.getLong(at + BODY + 8);
        if (durability.isOn && mode(group) != DurabilityMode.UNSAFE) {
          durability.acknowledges(node.id(), group, index);
        }
        if (canonical.isOn) {
          canonical.acknowledges(node, world.node(peer), group, frames.getLong(at + 56), index);
        }
      }
    }
  }

  private void spoken(int node, ByteBuffer frames, int at) {
    int group = frames.getChar(at + 38);
    long receiver = frames.getLong(at + 48);
    long term = frames.getLong(at + 56);
    switch (frames.get(at + 9)) {
      case 13 -> { // a vote's answer
        neverBack.speaks(node, group, term);
        if (frames.get(at + BODY) == 1) {
          neverBack.grants(node, group, term, receiver);
        }
      }
      case 12 -> { // a candidate votes for itself
        neverBack.speaks(node, group, term);
        neverBack.grants(node, group, term, frames.getLong(at + 40));
      }
      case 20, 21, 22 -> neverBack.speaks(node, group, term);
      case 30, 31 -> {
        int end = at + frames.getInt(at);
        for (int row = at + BODY; row < end; row += HEARTBEAT_ROW_BYTES) {
          neverBack.speaks(node, (int) frames.getLong(row), frames.getLong(row + 24));
        }
      }
      default -> {} // a pre-vote tells a term that may never come
    }
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (node.isOutdated()) {
      return; // the right disk lies in a drawer, and keeps what it has
    }
    if (file.kind() == FileId.Kind.SNAPSHOT && file.id() >>> 8 == Config.LOCAL_GROUP) {
      return;
    }
    if (file.kind() == FileId.Kind.SNAPSHOT && snapshots.isOn) {
      snapshots.followsLog(node.id(), file, node.wasDamaged() || world.plan().changesCluster());
    }
    durability.becameDurable(node.id(), file, offset);
    if (file.kind() == FileId.Kind.SUPERBLOCK && durability.hasForgotten(node.id())) {
      readDisk(node); // it could crash now
    }
    if (file.kind() == FileId.Kind.SNAPSHOT && snapshots.isOn) {
      snapshots.begins(node.id(), file);
    }
    if (file.kind() == FileId.Kind.PARKED && matching.isOn) {
      judgeParked(node.id(), file);
    }
  }

  private void judgeParked(int node, FileId file) {
    int group = (int) ParkedFileImage.group(file);
    ParkedFileImage parked = group > groups ? null : durability.parked(node, file);
    if (parked != null) {
      matching.parks(node, group, durability.of(node, group), parked);
    }
  }

  @Override
  public void synced(SimNode node, FileId file) {
    if (file.kind() == FileId.Kind.WAL && !node.isOutdated()) {
      durability.reread(node.id());
    }
  }

  private void readDisk(SimNode node) {
    if (durability.isOn) {
      durability.crashed(node.id());
    } else {
      durability.reread(node.id());
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.SNAPSHOT_DAMAGED && group != Config.LOCAL_GROUP) {
      snapshots.wasRejected(node.id(), new FileId(FileId.Kind.SNAPSHOT, first));
    }
    if (event == Trace.REFOUNDED) {
      replica(node.id(), (int) group).isRefounded = true;
      replica(node.id(), (int) group).refoundedTerm = first;
      // The survivors may use again the terms that only lost servers have led.
      List<Long> terms = oneLeader.forget((int) group, first, world.administrator()::isLost);
      matching.forget((int) group, terms);
      configurations.forget((int) group, terms);
      completeness.forget((int) group, first);
      sessions.endAll((int) group, world.calendar().latestNanos());
    }
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, SectorRange spot) {
    world.mark(Exemption.CORRUPTED_DISK);
    if (damage.corruption() == CorruptionKind.MISSING
        || damage.corruption() == CorruptionKind.TRUNCATED) {
      snapshots.wasShortened(node.id(), spot.file());
    }
    noteDamage(node);
  }

  private void noteDamage(SimNode node) {
    durability.hasDamage(node.id(), node.disk().damage());
    snapshots.hasDamage(node.id(), node.disk().damage().files());
  }

  @Override
  public void booted(SimNode node) {
    if (corruptBytes.isOn) {
      corruptBytes.watch(node);
    }
    if (durability.isOn && node.wasDamaged() && !node.isOutdated()) {
      durability.boots(node.id(), node.disk().damage());
    }
  }

  @Override
  public void died(SimNode node) {
    for (int group = 0; group <= groups; group++) {
      replica(node.id(), group).isDown = true;
    }
    if (node.isOutdated()) {
      return;
    }
    readDisk(node);
    for (int group = 0; group <= groups; group++) {
      forgetLostRefounding(node.id(), group);
    }
    if (mode == DurabilityMode.UNSAFE && !canonical.isOn) {
      writesWereLost(); // nobody knows what was committed
    }
    if (snapshots.isOn) {
      snapshots.crashed(node.id());
    }
    noteDamage(node);
  }

  /** Nobody has seen a refounding that did not reach the disk, so the next may have its term. */
  private void forgetLostRefounding(int node, int group) {
    Replica replica = replica(node, group);
    LogChain disk = durability.of(node, group);
    if (disk.term(disk.last()) < replica.refoundedTerm) {
      matching.forget(group, List.of(replica.refoundedTerm));
      configurations.forget(group, List.of(replica.refoundedTerm));
      replica.unsyncedTerm = replica.refoundedTerm;
    }
    replica.refoundedTerm = 0;
  }
}
