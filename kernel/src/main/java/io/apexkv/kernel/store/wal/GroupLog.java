package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import java.util.ArrayList;
import java.util.List;

/**
 * What the log knows of one group: what a GROUP_HEAD says, where its entries are, and how far the
 * batch that is being staged goes beyond that.
 */
final class GroupLog {

  final long group;

  /** Where the durable entries are. A staged truncation has been applied, staged entries not. */
  LogIndex index = new LogIndex(1, 0);

  final ParkedChain parked = new ParkedChain();

  /** Hard state and last entry as of the last durable batch: the next head, if one is due. */
  long term;

  long votedFor;
  long life;
  long lastIndex;
  long lastTerm;

  /** The same after the batch being staged or under way. */
  long stagedTerm;

  long stagedVotedFor;
  long stagedLife;
  long stagedLastIndex;

  /** The holes that this batch fills: so many from an index on. */
  long fillIndex;

  int fillCount;

  /** A durable snapshot holds the effect of all entries up to this one. */
  private long coveredIndex;

  GroupLog(long group) {
    this.group = group;
  }

  /** The logs of a node, ascending: of group 0, of so many partitions, and of the local group. */
  static GroupLog[] all(int partitions) {
    GroupLog[] groups = new GroupLog[partitions + 2];
    for (int place = 0; place < groups.length; place++) {
      groups[place] = new GroupLog(place > partitions ? Config.LOCAL_GROUP : place);
    }
    return groups;
  }

  /** Where a group stands among {@link #all}; -1 if the node can have no such group. */
  static int place(GroupLog[] groups, long group) {
    if (group == Config.LOCAL_GROUP) {
      return groups.length - 1;
    }
    return group >= 0 && group < groups.length - 1 ? (int) group : -1;
  }

  /** The log of a group among {@link #all}. */
  static GroupLog of(GroupLog[] groups, long group) {
    int place = place(groups, group);
    Check.that(place >= 0, "the group exists", group);
    return groups[place];
  }

  /** Notes where the entries of a durable batch are. */
  static void index(GroupLog[] groups, Directory batch, long position) {
    for (int row = 0; row < batch.rows(); row++) {
      GroupLog log = of(groups, batch.group(row));
      log.index.append(batch.firstIndex(row), batch.count(row), batch.term(row), position);
    }
  }

  /** How many entries {@link #all} have. */
  static long entries(GroupLog[] groups) {
    long entries = 0;
    for (GroupLog log : groups) {
      entries += log.index.lastIndex() - log.index.firstIndex() + 1;
    }
    return entries;
  }

  /** How many of {@link #all} have a head. */
  static int heads(GroupLog[] groups) {
    int partitions = groups.length - 2;
    return partitions + (groups[0].hasHead() ? 1 : 0) + (groups[partitions + 1].hasHead() ? 1 : 0);
  }

  /**
   * Whether segments begin with a head of this group: of all but partitions after their first term.
   */
  boolean hasHead() {
    return Config.isPartition(group) || term > 0;
  }

  /** Stages a later {@code Life}, in which the log is empty. */
  void beginLife(long laterLife) {
    stagedLife = laterLife;
    coveredIndex = 0;
    beginBehind(0, 0);
  }

  /** Stages that all entries are void, and that the log begins behind this one. */
  void beginBehind(long entry, long entryTerm) {
    stagedLastIndex = entry;
    index = new LogIndex(entry + 1, entryTerm);
    parked.truncate(1);
  }

  /** Stages that the entries from this index on are void. */
  void truncate(long fromIndex) {
    stagedLastIndex = fromIndex - 1;
    index.truncate(fromIndex);
    parked.truncate(fromIndex);
  }

  /**
   * Forgets the entries that earlier segments have, unless they are parked and not covered.
   *
   * @return whether the log begins later now
   */
  boolean forgetBefore(long segment) {
    long lastGone = index.lastIndexBefore(segment);
    Check.that(lastGone < firstPinning(), "only covered or parked entries leave the log", lastGone);
    parked.forgetTo(coveredIndex);
    index.holes().forgetBefore(segment);
    return index.forgetBefore(segment, parked.isEmpty() ? Long.MAX_VALUE : coveredIndex + 1);
  }

  /** A snapshot of this entry is durable. */
  void covered(long snapshotIndex) {
    coveredIndex = Math.max(coveredIndex, snapshotIndex);
  }

  /** The snapshot that covered the entries behind this one is lost. */
  void uncovered(long lastCoveredIndex) {
    coveredIndex = Math.min(coveredIndex, lastCoveredIndex);
    parked.needFrom(firstUncovered());
  }

  /** Whether a snapshot holds the effect of all entries up to this one. */
  boolean covers(long lastIndex) {
    return lastIndex <= coveredIndex;
  }

  /** Whether entries before the log's first one are in no snapshot that counts. */
  boolean hasGap() {
    return !covers(index.firstIndex() - 1);
  }

  /** The first entry of the log that no snapshot covers, or the next to come. */
  long firstUncovered() {
    return Math.max(coveredIndex + 1, index.firstIndex());
  }

  /** The same for an entry that is not parked either, and so keeps its segment in the log. */
  long firstPinning() {
    return Math.max(firstUncovered(), parked.lastIndex() + 1);
  }

  /**
   * Where the first entry is that is neither covered nor parked; {@link Long#MAX_VALUE} if there is
   * none.
   */
  long oldestNeededSegment() {
    long oldest = segmentBehind(coveredIndex);
    ParkedFileIndex filled = outdatedRun();
    return filled == null ? oldest : Math.min(oldest, LogIndex.segmentOf(oldestFillOf(filled)));
  }

  /**
   * The parked file whose hole has the oldest fill in the shared log; null if none has a fill. The
   * fills of a damaged file are not needed: a boot would find a gap in its place, with or without
   * them.
   */
  @Nullable
  ParkedFileIndex outdatedRun() {
    ParkedFileIndex filled = null;
    long oldest = Long.MAX_VALUE;
    for (int place = 0; place < parked.runs().size(); place++) {
      ParkedFileIndex run = parked.runs().get(place);
      long position = oldestFillOf(run);
      if (position < oldest && !run.isDamaged()) {
        filled = run;
        oldest = position;
      }
    }
    return filled;
  }

  /** The position of that fill. */
  long oldestFillOf(ParkedFileIndex run) {
    return index.holes().oldestFillOf(run.placeholders(), coveredIndex);
  }

  /** The segment of {@link #positionBehind}; {@link Long#MAX_VALUE} if there is none. */
  long segmentBehind(long entry) {
    long position = positionBehind(entry);
    return position < 0 ? Long.MAX_VALUE : LogIndex.segmentOf(position);
  }

  /** Where to look for the first entry behind one that is not parked; -1 if there is none. */
  long positionBehind(long entry) {
    long before = Math.max(Math.min(entry, index.lastIndex()), parked.lastIndex());
    long first = Math.max(before + 1, index.firstIndex());
    return index.isLogged(first) ? index.positionOf(index.markOf(first)) : -1;
  }

  /** Takes a hard state unless the known one is newer. False if the two contradict each other. */
  boolean mergeHardState(long otherTerm, long otherVote) {
    if (otherTerm > term || (otherTerm == term && votedFor == 0)) {
      term = otherTerm;
      votedFor = otherVote;
      return true;
    }
    return otherTerm < term || otherVote == 0 || otherVote == votedFor;
  }

  /** A FILL record at a position has these entries. They may be parked or forgotten. */
  void filled(long firstIndex, int count, long position) {
    index.holes().filled(firstIndex, firstIndex + count - 1, position);
  }

  /** The staged batch is durable at a position, and its entries are in the index. */
  void becameDurable(long position) {
    if (fillCount > 0) {
      filled(fillIndex, fillCount, position);
      fillCount = 0;
    }
    voteBecameDurable();
    life = stagedLife;
    lastIndex = index.lastIndex();
    lastTerm = index.lastTerm();
    Check.that(lastIndex == stagedLastIndex, "a batch's directory has each staged entry", group);
  }

  void voteBecameDurable() {
    term = stagedTerm;
    votedFor = stagedVotedFor;
  }

  /** Nothing is staged beyond what is durable. */
  void unstage() {
    stagedTerm = term;
    stagedVotedFor = votedFor;
    stagedLife = life;
    lastIndex = index.lastIndex();
    lastTerm = index.lastTerm();
    stagedLastIndex = lastIndex;
  }

  /** A superblock with the hard states that are staged. Its clocks stay. */
  static Superblock withHardStates(Superblock content, GroupLog[] groups) {
    LongLongMap clocks = new LongLongMap(Superblock.HardState.NO_CLOCK);
    for (Superblock.HardState row : content.hardStates()) {
      if (row.clockMillis() != Superblock.HardState.NO_CLOCK) {
        clocks.put(row.group(), row.clockMillis());
      }
    }
    List<Superblock.HardState> rows = new ArrayList<>(groups.length);
    for (GroupLog group : groups) {
      if (group.hasHead() || group.stagedTerm > 0) {
        rows.add(
            new Superblock.HardState(
                group.group,
                group.stagedTerm,
                group.stagedVotedFor,
                group.stagedLife,
                clocks.get(group.group)));
      }
    }
    return content.withHardStates(rows);
  }

  /** Checks the index against the parked files, and against the bounds of the shared log. */
  void audit(long firstPosition, long lastPosition) {
    index.audit(firstPosition, lastPosition);
    long needed = firstPinning();
    Check.that(needed > index.lastIndex() || index.isLogged(needed), "no entry is lost", needed);
    Check.that(index.lastIndex() <= stagedLastIndex, "the index has no void entry", group);
    Check.that(
        !index.holds(index.lastIndex()) || index.lastTerm() <= stagedTerm,
        "the term precedes its entries");
    long lastParked = 0;
    for (ParkedFileIndex run : parked.runs()) {
      Check.that(run.firstIndex() > lastParked, "parked files do not overlap", lastParked);
      lastParked = run.lastIndex();
    }
    Check.that(lastParked <= index.lastIndex(), "a parked entry is in the log", lastParked);
  }

  /** Where a read of an entry begins; -1 unless the shared log has it in its usual place. */
  long searchPosition(long entry) {
    return index.holes().positionOf(entry) == LogHoles.USUAL && index.isLogged(entry)
        ? index.positionOf(index.markOf(entry))
        : -1;
  }
}
