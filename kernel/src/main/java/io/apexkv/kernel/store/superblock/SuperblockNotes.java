package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.store.io.Sectors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** What a running node notes in its superblock, so that a later boot can tell what was lost. */
public final class SuperblockNotes {

  private final SuperblockStore store;
  private long logPosition;

  /** The version of the superblock with which the log ends; 0 while it goes on. */
  private long closingVersion;

  /** The version of the superblock with the last {@link #mapCommitIndex}. */
  private long mapCommitVersion;

  /** The version of the superblock that a batch of the log waits for. */
  private long awaitedVersion;

  /** The version of the superblock with the last change of {@link #hasLostCopies}. */
  private long copiesVersion;

  /** The version of the superblock that ends the doubt from damage. */
  private long healedVersion;

  /** The last argument of {@link #saveFence}. */
  private long minUsersIndex;

  /** The version of the superblock from which a restart respects that minimum. */
  private long fenceVersion;

  public SuperblockNotes(SuperblockStore store) {
    this.store = store;
  }

  /**
   * How far the log is durable, in blocks of 4,096 bytes since the directory was formatted. It
   * never goes back on a sound disk, and skips ahead when a boot finds a {@code LogLoss}. The batch
   * that a boot writes does not move it, because that could hide the loss of another one.
   */
  public long logPosition() {
    return logPosition;
  }

  public void logReached(long writtenBytes) {
    logPosition = writtenBytes / Sectors.BLOCK_BYTES + store.current().logNotes().skippedBlocks();
  }

  /** What this node has heard of each voter. */
  public List<Superblock.Voter> voters() {
    return store.current().voters();
  }

  /** Saves what this node has heard of each voter, if that is news. */
  public void heard(List<Superblock.Voter> voters) {
    Superblock next = own().putInto(store.current().withVoters(voters));
    if (!next.voters().equals(voters())) {
      store.write(next);
    }
  }

  /** What the directory notes of itself. */
  public BootRecord own() {
    return BootRecord.of(store.current());
  }

  /** The identity of the cluster, as far as this directory knows it. */
  public ClusterIdentity identity() {
    return descent().identity();
  }

  /** Saves the identity, so that this node knows its cluster before it has read the map. */
  public void belongsTo(ClusterIdentity identity) {
    store.write(store.current().with(identity));
  }

  /** The last starts of this directory since it has known the identity. */
  public RecentBoots boots() {
    return descent().boots();
  }

  /** Adds this start to them. It is saved with the next change. */
  public void booted(long bootId) {
    store.amend(store.current().with(descent().with(boots().with(bootId, logPosition))));
  }

  /** The version up to which a partition's log is noted to be committed; 0 if none is. */
  public long committedVersion(long group) {
    List<Long> versions = descent().committedVersions();
    return group < 1 || group > versions.size() ? 0 : versions.get((int) group - 1);
  }

  /** Raises these versions to what is known of each partition. They are saved likewise. */
  public void committed(LongUnaryOperator versionOfGroup) {
    List<Long> versions = new ArrayList<>();
    for (int group = 1; group <= store.current().groups(); group++) {
      versions.add(Math.max(committedVersion(group), versionOfGroup.applyAsLong(group)));
    }
    store.amend(store.current().with(descent().withCommittedVersions(versions)));
  }

  private DirectoryLineage descent() {
    return store.current().descent();
  }

  /** The log of group 0 was known to be committed up to this entry. */
  public long mapCommitIndex() {
    return store.current().mapCommitIndex();
  }

  /** The term of that entry; 0 if it is not known. */
  public long mapCommitTerm() {
    return store.current().logNotes().mapCommitTerm();
  }

  /** Saves both, so that this node has the map after a boot, even if group 0 has no leader. */
  public void mapCommitted(long index, long term) {
    if (index > mapCommitIndex()) {
      LogMetadata notes = store.current().logNotes().withMapCommitTerm(Math.max(0, term));
      mapCommitVersion = store.write(store.current().withMapCommitIndex(index).with(notes));
    }
  }

  /** Saves that group 0 has users. */
  public void hasUsers() {
    if (!store.current().has(Superblock.HAS_USERS)) {
      mapCommitVersion = store.write(store.current().with(Superblock.HAS_USERS));
    }
  }

  public boolean isAccessRestricted() {
    return store.current().has(Superblock.ACCESS_RESTRICTED);
  }

  public boolean isAccessOpen() {
    return store.current().has(Superblock.ACCESS_OPEN);
  }

  /** Saves whether the loss of the user table would give nobody a permission. */
  public void opensAccess(boolean isOpen) {
    if (isOpen != isAccessOpen()) {
      mapCommitVersion = writeFlag(Superblock.ACCESS_OPEN, isOpen);
    }
  }

  /** See {@link LogMetadata#restrictionIndex}. */
  public long restrictionIndex() {
    return store.current().logNotes().restrictionIndex();
  }

  /**
   * Saves whether anonymous clients are restricted at an index of group 0, so that no lost entry
   * can open this node. A new index alone is written with the commit index that follows it.
   */
  public void restrictsAccess(boolean isRestricted, long index) {
    long stored = isRestricted ? index : 0;
    if (stored != restrictionIndex()) {
      store.amend(store.current().with(store.current().logNotes().withRestrictionIndex(stored)));
    }
    if (isRestricted != isAccessRestricted()) {
      mapCommitVersion = writeFlag(Superblock.ACCESS_RESTRICTED, isRestricted);
    }
  }

  /** See {@link LogMetadata#fenceIndex}. */
  public long fenceIndex() {
    return store.current().logNotes().fenceIndex();
  }

  /** Saves the peers' minimum index of the users, unless a restart would reach it anyway. */
  public void saveFence(long minIndex) {
    long index = minIndex > mapCommitIndex() ? minIndex : 0;
    if (index != fenceIndex() && !isClosing()) {
      boolean isRaised = index > fenceIndex();
      long version =
          store.write(store.current().with(store.current().logNotes().withFenceIndex(index)));
      fenceVersion = isRaised ? version : fenceVersion;
    }
    if (minIndex > minUsersIndex && index == 0) {
      fenceVersion = Math.max(fenceVersion, mapCommitVersion);
    }
    minUsersIndex = minIndex;
  }

  /** Whether new data must wait, because a restart would find it without the fence. */
  public boolean isSavingFence() {
    return store.durableVersion() < fenceVersion;
  }

  /** Whether {@link #mapCommitIndex} and {@link #hasUsers} are on disk. */
  public boolean isMapCommitDurable() {
    return store.durableVersion() >= mapCommitVersion;
  }

  /**
   * A map, an entry or a snapshot of this level has come: older programs must not read this
   * directory any more.
   *
   * @return whether the disk says so already; only then may other files hold data of that level
   */
  public boolean riseTo(int level) {
    if (level > level()) {
      store.write(store.current().raisedTo(level));
    }
    return durableLevel() >= level;
  }

  /** The directory's {@link Superblock#level}, which may not be durable yet. */
  public int level() {
    return store.current().level();
  }

  /** The highest level whose formats may be written: older programs refuse the directory. */
  public int durableLevel() {
    return store.durableLevel();
  }

  /** The rows of the groups, for their clocks. */
  public List<Superblock.HardState> hardStates() {
    return store.current().hardStates();
  }

  /**
   * Saves these rows with other clocks.
   *
   * @param holdsLog whether later batches of the log count only when this is durable
   */
  public void clocks(List<Superblock.HardState> rows, boolean holdsLog) {
    if (!isClosing()) {
      long version = store.write(store.current().withHardStates(rows));
      awaitedVersion = holdsLog ? version : awaitedVersion;
    }
  }

  /** The last durable batch of the log; 0 if the superblock names it. */
  public long unnotedBatch() {
    return store.unnotedBatch();
  }

  /** Saves which batch is durable. The log does not wait for that. */
  public void noteLastBatch() {
    store.writeAgain();
  }

  /** Saves which batch is durable. Later ones count only when that is on disk. */
  public void saveLogEnd() {
    awaitedVersion = store.writeAgain();
  }

  public long awaitedVersion() {
    return awaitedVersion;
  }

  /** Another node has refused this directory as an older copy, in some boot. */
  public void refused(long bootId) {
    if (!store.current().has(Superblock.REFUSED)) {
      Superblock marked = store.current().with(Superblock.REFUSED);
      store.write(new BootRecord(own().firstBootId(), bootId).putInto(marked));
    }
  }

  /** Whether the log may lack entries that this node had acknowledged before it was booted. */
  public boolean isInDoubt() {
    return store.current().has(Superblock.IN_DOUBT);
  }

  /** All groups have these entries again. */
  public void endDoubt() {
    store.write(store.current().without(Superblock.IN_DOUBT).with(endedDoubts().withoutCrash()));
  }

  /** The groups that have their entries back, although the node is in doubt or damaged. */
  public RecoveredGroups endedDoubts() {
    return store.current().endedDoubts();
  }

  /** Adds some that are in no doubt now. The log must have all that was staged. */
  public void endDoubts(List<Long> groups) {
    RecoveredGroups ended =
        endedDoubts().plus(wasCut() ? groups : List.of(), isInDoubt() ? groups : List.of());
    if (!ended.equals(endedDoubts())) {
      store.write(store.current().with(ended));
    }
  }

  /** Whether this server's first replica of a group began with the snapshot of a restore. */
  public boolean wasRestored(long group) {
    return store.current().wasRestored(group);
  }

  /** Whether the local group may lack writes that it had acknowledged. */
  public boolean hasLostCopies() {
    return store.current().has(Superblock.LOST_COPIES);
  }

  /** Saves that, or its end. Returns whether the disk says so already. */
  public boolean saveLostCopies(boolean areLost) {
    if (areLost != hasLostCopies()) {
      copiesVersion = writeFlag(Superblock.LOST_COPIES, areLost);
    }
    return store.durableVersion() >= copiesVersion;
  }

  /** Returns the version of the superblock that has the change. */
  private long writeFlag(int flag, boolean isSet) {
    Superblock now = store.current();
    return store.write(isSet ? now.with(flag) : now.without(flag));
  }

  /** Whether the log was cut after damage, and some group may still lack entries. */
  public boolean wasCut() {
    return store.current().has(Superblock.DAMAGED);
  }

  /** All groups have those entries again, on disk. Returns whether the superblock says so yet. */
  public boolean endDamage() {
    if (wasCut()) {
      Superblock healed = store.current().without(Superblock.DAMAGED);
      healedVersion = store.write(healed.with(endedDoubts().withoutDamage()));
    }
    return store.durableVersion() >= healedVersion;
  }

  /**
   * Ends the log, which must be idle and have every entry. The superblock says where it ends, so
   * the next boot notices if the end is missing.
   */
  public void close() {
    closingVersion = store.write(store.current().without(Superblock.RUNS_UNSAFE));
  }

  /** Reads the files of the superblock, and writes anew what is damaged. */
  public void check(Runnable then) {
    store.check(then);
  }

  public boolean isClosing() {
    return closingVersion != 0;
  }

  /** Whether that is durable. */
  public boolean isClosed() {
    return isClosing() && store.durableVersion() >= closingVersion;
  }
}
