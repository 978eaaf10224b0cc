package io.apexkv.kernel.store.wal;

import static io.apexkv.kernel.store.wal.BatchFormat.*;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.superblock.Life;
import java.nio.ByteBuffer;

/**
 * The state of the log as of the last intact batch read so far, and the records of the next one
 * applied to it. Whatever can't follow from that state is reported: stamps prove only that the
 * bytes are as they were written.
 */
final class LogReplay {

  private final GroupLog[] groups;
  private final RecoverySink sink;
  private final ParkedScan parked;
  private final BatchRef last = new BatchRef();
  private final Directory directory;
  private final LostBatches lost = new LostBatches();
  private final boolean[] headSeen;

  /** By group: the {@link Life} to which the entries so far belong. */
  private final long[] lives;

  LogReplay(int groupCount, RecoverySink sink, ParkedScan parked) {
    this.groups = GroupLog.all(groupCount);
    this.sink = sink;
    this.parked = parked;
    this.directory = new Directory();
    this.headSeen = new boolean[groups.length];
    this.lives = new long[groups.length];
  }

  RecoverySink sink() {
    return sink;
  }

  ParkedScan parked() {
    return parked;
  }

  /** Finds the snapshots and the parked entries among the files, and then goes on. */
  void findSnapshots(ByteBuffer rows, int length, Runnable then) {
    parked.list(rows, length, groups);
    sink.files(
        rows,
        length,
        () -> {
          for (GroupLog group : groups) {
            group.covered(sink.coveredIndex(group.group));
          }
          parked.read(then);
        });
  }

  /** All groups, group 0 first. */
  GroupLog[] groups() {
    return groups;
  }

  /** The last batch applied. */
  BatchRef last() {
    return last;
  }

  /** The runs of entries in it. */
  Directory directory() {
    return directory;
  }

  LostBatches lost() {
    return lost;
  }

  /** A damaged batch follows the last one, and its entries were applied as holes. */
  void lost(BatchRef batch) {
    lost.add(batch);
    last.set(batch.sequence, batch.segment, batch.offset, batch.bytes);
  }

  /** Ends the replay: shows the heads of a log without a batch, parked entries and hard states. */
  void end() {
    for (GroupLog group : groups) {
      int place = place(group);
      // The superblock may have a life that did not reach the log.
      if (group.hasHead() && (!headSeen[place] || group.life > lives[place])) {
        begin(group, 1, 0);
      }
      group.parked.join(group, sink);
    }
    for (GroupLog group : groups) {
      if (group.hasHead()) {
        sink.hardState(group.group, group.term, group.votedFor);
      }
      if (group.life != Life.FIRST) {
        sink.life(group.group, group.life);
      }
      group.unstage();
    }
  }

  /**
   * Applies the intact batch that the reader is at, whose predecessor is the last one.
   *
   * @return what contradicts the state before it, or null
   */
  @Nullable
  String apply(BatchReader batch, long segment, int offset) {
    if (last.sequence != 0 && !batch.repeats(directory)) {
      return "its directory of the batch before is not that batch's";
    }
    directory.clear();
    long position = LogIndex.position(segment, offset);
    int heads = 0;
    batch.rewind();
    while (batch.next()) {
      int partitions = groups.length - 2;
      int place = GroupLog.place(groups, batch.group());
      if (place < 0) {
        return "a record of group " + batch.group() + " of " + partitions;
      }
      GroupLog group = groups[place];
      boolean isHead = batch.type() == GROUP_HEAD;
      boolean isOfMap = group.group == ClusterMap.GROUP;
      if (isHead && (!batch.startsSegment() || place != (isOfMap ? heads : ++heads))) {
        return "the head of group " + group.group + " where none belongs";
      }
      if (!isHead && batch.startsSegment() && heads < partitions) {
        return "a segment's first batch without the heads of all groups";
      }
      if (!isHead && !Config.isPartition(group.group) && !headSeen[place]) {
        if (batch.type() != HARD_STATE) {
          return "a record of group " + group.group + " before its first term";
        }
        headSeen[place] = true; // it began within this segment
        begin(group, 1, 0);
      }
      directory.has(isHead || batch.type() == ENTRIES || batch.type() == FILL);
      String problem =
          switch (batch.type()) {
            case GROUP_HEAD -> head(group, batch);
            case HARD_STATE -> hardState(group, batch);
            case TRUNCATE -> truncate(group, batch);
            case LOG_START -> start(group, batch);
            case FILL -> fill(group, batch, position);
            default -> entries(group, batch, position);
          };
      if (problem != null) {
        return problem;
      }
    }
    last.set(batch.sequence(), segment, offset, batch.bytes());
    return null;
  }

  private @Nullable String head(GroupLog group, BatchReader batch) {
    long lastIndex = batch.number(2);
    long lastTerm = batch.number(3);
    int place = place(group);
    if (!headSeen[place] || batch.life() > lives[place]) {
      headSeen[place] = true;
      lives[place] = batch.life();
      if (batch.segment() == 1 && lastIndex != 0) {
        return "a head that counts entries before the first segment";
      }
      begin(group, lastIndex + 1, lastTerm);
    } else if (lastIndex != group.index.lastIndex() || lastTerm != group.index.lastTerm()) {
      return "the head of group "
          + group.group
          + " ends at index "
          + lastIndex
          + ", but the log before it at "
          + group.index.lastIndex();
    }
    return hardState(group, batch);
  }

  private @Nullable String hardState(GroupLog group, BatchReader batch) {
    if (batch.life() > lives[place(group)]) {
      lives[place(group)] = batch.life();
      begin(group, 1, 0);
    }
    group.life = Math.max(group.life, batch.life());
    boolean merges = group.mergeHardState(batch.number(0), batch.number(1));
    return merges ? null : "two votes of group " + group.group + " in term " + group.term;
  }

  private @Nullable String truncate(GroupLog group, BatchReader batch) {
    long from = batch.number(0);
    long termBefore = batch.number(1);
    if (from < 1 || from > group.index.lastIndex() + 1) {
      return "a truncation from index " + from + ", but the log ends at " + group.index.lastIndex();
    }
    if (from < group.index.firstIndex()) {
      LogHoles holes = group.index.holes();
      begin(group, from, termBefore);
      group.index.holes().inherit(holes, from);
      return null;
    }
    if (termBefore != group.index.termBefore(from)) {
      return "a truncation behind term "
          + termBefore
          + ", but found "
          + group.index.termBefore(from);
    }
    group.index.truncate(from);
    sink.truncate(group.group, from);
    return null;
  }

  private @Nullable String start(GroupLog group, BatchReader batch) {
    if (batch.number(0) < 1) {
      return "a log that begins at index " + batch.number(0);
    }
    begin(group, batch.number(0), batch.number(1));
    return null;
  }

  private @Nullable String fill(GroupLog group, BatchReader batch, long position) {
    long first = batch.firstIndex();
    int at = batch.entriesOffset();
    for (long index = first; index < first + batch.count(); index++) {
      long term = entryTerm(batch.buffer(), at);
      if (index > group.index.lastIndex()
          || (group.index.holds(index) && term != group.index.termBefore(index + 1))) {
        return "a fill of term "
            + term
            + " at index "
            + index
            + ", where the log has no such entry";
      }
      at += (int) entryBytes(batch.buffer(), at);
    }
    group.filled(first, batch.count(), position);
    sink.filled(group.group, first, batch.count(), batch.buffer(), batch.entriesOffset());
    return null;
  }

  private int place(GroupLog group) {
    return GroupLog.place(groups, group.group);
  }

  private void begin(GroupLog group, long firstIndex, long termBefore) {
    group.index = new LogIndex(firstIndex, termBefore);
    sink.start(group.group, firstIndex, termBefore);
  }

  private @Nullable String entries(GroupLog group, BatchReader batch, long position) {
    if (batch.firstIndex() != group.index.lastIndex() + 1) {
      return "entries from index "
          + batch.firstIndex()
          + " of group "
          + group.group
          + ", but the log ends at "
          + group.index.lastIndex();
    }
    int at = batch.entriesOffset();
    for (int i = 0; i < batch.count(); i++) {
      long term = entryTerm(batch.buffer(), at);
      if (term < group.index.lastTerm()
          || !directory.add(group.group, group.index.lastIndex() + 1, term)) {
        return "an entry of term " + term + " after one of term " + group.index.lastTerm();
      }
      directory.has(isPlain(group.group, batch.buffer(), at));
      group.index.append(group.index.lastIndex() + 1, 1, term, position);
      at += (int) entryBytes(batch.buffer(), at);
    }
    sink.entries(
        group.group,
        batch.firstIndex(),
        batch.count(),
        batch.buffer(),
        batch.entriesOffset(),
        batch.entriesBytes());
    return null;
  }
}
