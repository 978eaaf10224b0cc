package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * The log of one group, as far as this replica knows it. Five indexes move over it:
 *
 * <pre>
 * applied ≤ commit ≤ last        what the service has applied; what is known to be committed
 * durable ≤ staged ≤ last        what is on disk; what is on disk or in the batch under way
 * </pre>
 *
 * <p>The log may begin at any index. What stood before is forgotten: it was applied and durable, so
 * a snapshot holds its effect.
 *
 * <p>A follower may know an entry to be committed before its own disk has it, so commit and durable
 * are not ordered. The entries themselves are in an {@link EntryTail}, or only on disk.
 */
public final class RaftLog {

  /** No truncation is to be staged. */
  private static final long NOTHING = 0;

  private final long group;
  private final EntryTail tail;
  private final TailIndex index;
  private final DurabilityMode durability;
  private final TermRuns terms = new TermRuns();
  private final Configurations configurations = new Configurations();
  private final RaftLogHoles holes = new RaftLogHoles();
  private final Crc crc = new Crc();

  private long firstIndex = 1;
  private long lastIndex;
  private long stagedIndex;
  private long durableIndex;
  private long commitIndex;
  private long appliedIndex;

  /** The highest commit index that this replica has sent as a leader. */
  private long toldIndex;

  private boolean withholdsCommit;

  /** Of the snapshot that this boot began with: the entries up to it need not be applied. */
  private long snapshotIndex;

  /** Of the snapshot that a restore has written, if this replica has it; else -1. */
  private long restoredIndex = -1;

  /** No JUMP stands behind this index. */
  private long lastJumpIndex;

  /** No entry after this one has the flag {@link EntryCodec#NEEDS_SYNC}. */
  private long lastSyncIndex;

  private long lastCheckIndex;
  private long firstCheckIndex = Long.MAX_VALUE;

  /** Entries at and above this index that the disk has are void, which it is still to be told. */
  private long voidFrom = NOTHING;

  /** All that the disk has of the log is void, which it is still to be told. */
  private boolean startOwed;

  /** Until the disk has that, a boot finds the old log. */
  private boolean isStartDurable = true;

  /** At least the log time of the last entry, and at most that of any entry ever in this log. */
  private long lastLogTimeMillis;

  /** At a boot: the latest log time of the fills for entries that may turn out to be parked. */
  private long parkedFillMillis;

  public RaftLog(long group, EntryTail tail, DurabilityMode durability) {
    this.durability = durability;
    this.group = group;
    this.tail = tail;
    index = new TailIndex(tail);
  }

  public Configurations configurations() {
    return configurations;
  }

  public RaftLogHoles holes() {
    return holes;
  }

  public long firstIndex() {
    return firstIndex;
  }

  public long lastIndex() {
    return lastIndex;
  }

  public long lastTerm() {
    return terms.lastTerm();
  }

  public long stagedIndex() {
    return stagedIndex;
  }

  public long durableIndex() {
    return durableIndex;
  }

  boolean awaitsSync() {
    return lastSyncIndex > durableIndex;
  }

  /**
   * The last index that this replica holds: it may acknowledge it, or count it as a leader.
   *
   * <p>Even where memory counts, the first entry of a term must be on disk. It commits entries of
   * older terms. If a crash took it and left those, they could be overwritten (figure 8 again),
   * though a replica has applied them. So must a configuration, because the next one relies on it,
   * and a step of two-phase commit, because other groups do.
   */
  public long heldIndex() {
    boolean memoryCounts =
        durability == DurabilityMode.UNSAFE
            && !awaitsSync()
            && termAt(durableIndex()) == lastTerm()
            && configurations().newest().index() <= durableIndex();
    return Math.min(memoryCounts ? lastIndex() : durableIndex(), holes.intactTo());
  }

  public long commitIndex() {
    return commitIndex;
  }

  /** Sets whether followers hear of a commit only when this leader has applied the entry. */
  public void setWithholdsCommit(boolean withholds) {
    withholdsCommit = withholds;
  }

  /** The commit index for a message to a follower. It counts as told from now on. */
  public long tellCommit(boolean mayWithhold) {
    toldIndex = Math.max(toldIndex, withholdsCommit && mayWithhold ? appliedIndex : commitIndex);
    return Math.min(toldIndex, commitIndex);
  }

  /** Whether no follower has heard of a commit that this replica has not applied. */
  public boolean hasToldOnlyApplied() {
    return toldIndex <= appliedIndex;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  public long lastLogTimeMillis() {
    return lastLogTimeMillis;
  }

  /** The log time of an entry; 0 if it has left memory, unless it is the last one. */
  public long logTimeMillisAt(long entryIndex) {
    if (!index.holds(entryIndex)) {
      return entryIndex == lastIndex ? lastLogTimeMillis : 0;
    }
    long position = index.position(entryIndex);
    return EntryCodec.logTimeMillis(tail.buffer(position), tail.offset(position));
  }

  /** The term at an index, also of the one before the first; -1 outside. */
  public long termAt(long entryIndex) {
    return terms.termAt(entryIndex);
  }

  /**
   * Whether this log agrees with a leader that has an entry of this index and term. Where this log
   * is forgotten it does: that was committed, so every leader has it (Leader Completeness; Raft,
   * figure 3). Where it is {@linkplain #doubtBeginning lost}, nobody knows.
   */
  public boolean matches(long entryIndex, long term) {
    return entryIndex < Math.min(firstIndex - 1, commitIndex + 1)
        || terms.termAt(entryIndex) == term;
  }

  /**
   * The last index at or before {@code bound} with a term at most {@code term}. Where the log is
   * forgotten every index counts as such.
   */
  public long lastIndexAtMost(long bound, long term) {
    return terms.lastIndexAtMost(bound, term);
  }

  /** Bytes from an entry to the end of the log; {@link Long#MAX_VALUE} if it has left memory. */
  public long bytesFrom(long entryIndex) {
    boolean known = entryIndex > lastIndex || index.holds(entryIndex);
    return known ? index.bytesFrom(entryIndex) : Long.MAX_VALUE;
  }

  /** Bytes of the entries that no log batch has taken. */
  public long unstagedBytes() {
    return bytesFrom(stagedIndex + 1);
  }

  /** Bytes of the entries that are not known to be committed. */
  public long uncommittedBytes() {
    return index.bytesFrom(commitIndex + 1);
  }

  /**
   * Bytes of the entries up to an index that are not applied, or more if the first of them has left
   * memory; {@link Long#MAX_VALUE} while the state before the log is not loaded.
   */
  public long unappliedBytes(long toIndex) {
    if (toIndex <= appliedIndex) {
      return 0;
    }
    return appliedIndex + 1 < firstIndex
        ? Long.MAX_VALUE
        : index.bytesBetween(appliedIndex + 1, toIndex + 1);
  }

  /** The next entry is applied, and had so many bytes. */
  public void applied(long entryIndex, int bytes) {
    index.applied(entryIndex, bytes);
    appliedTo(entryIndex);
  }

  // Growing and shrinking.

  /** Appends a new entry; false if memory has no room. */
  public boolean append(long term, long logTimeMillis, Proposal proposal) {
    return append(term, logTimeMillis, proposal, 0);
  }

  /** The same with {@linkplain EntryCodec#flags flags}. */
  public boolean append(long term, long logTimeMillis, Proposal proposal, int flags) {
    int payloadBytes = proposal.payloadBytes();
    long position = tail.reserve(EntryCodec.HEADER_BYTES + payloadBytes);
    if (position == EntryTail.NO_ROOM) {
      return false;
    }
    ByteBuffer buffer = tail.buffer(position);
    int at = tail.offset(position);
    EntryCodec.putHeader(buffer, at, payloadBytes, proposal.kind(), term, logTimeMillis);
    EntryCodec.putFlags(buffer, at, flags);
    proposal.putPayload(buffer, at + EntryCodec.HEADER_BYTES);
    added(position, buffer, at);
    return true;
  }

  /** Whether memory has room for an entry of so many bytes. */
  public boolean hasRoom(int bytes) {
    return tail.hasRoom(bytes);
  }

  /**
   * Appends the first entry of a leader's term; false likewise. Directly behind a restored snapshot
   * it is a jump, so every log that goes on from there has one before all that clients can see.
   */
  public boolean beginTerm(
      long term, long logTimeMillis, long wallMillis, int flags, Proposal noop) {
    Proposal first = owesJump() ? Proposal.jump(wallMillis, Long.MAX_VALUE) : noop;
    return append(term, logTimeMillis, first, flags);
  }

  /** Whether it ends with a restored snapshot. */
  public boolean owesJump() {
    return lastIndex == restoredIndex;
  }

  /** Whether it may have a JUMP that is not applied yet. */
  public boolean hasUnappliedJump() {
    return lastJumpIndex > appliedIndex;
  }

  /** Each CHECK below this index was in the log before this process started. */
  public long firstCheckIndex() {
    return firstCheckIndex;
  }

  /** The newest CHECK that it got in this process; 0 if none, or if that was dropped. */
  public long lastCheckIndex() {
    return lastCheckIndex;
  }

  /** Appends an encoded entry; false if memory has no room. */
  public boolean appendEncoded(ByteBuffer source, int offset) {
    int bytes = EntryCodec.bytes(source, offset);
    long position = tail.reserve(bytes);
    if (position == EntryTail.NO_ROOM) {
      return false;
    }
    ByteBuffer buffer = tail.buffer(position);
    int at = tail.offset(position);
    Bytes.copy(source, offset, buffer, at, bytes);
    added(position, buffer, at);
    return true;
  }

  /**
   * Drops the entries at and above an index, none of which is committed.
   *
   * <p>The index of what is staged falls too: a batch under way then no longer counts for the
   * entries that come in place of the dropped ones.
   */
  public void truncateFrom(long fromIndex) {
    Check.that(fromIndex > commitIndex, "no committed entry is ever dropped", fromIndex);
    Check.that(fromIndex <= lastIndex, "what is dropped is in the log", fromIndex);
    if (fromIndex <= stagedIndex) {
      voidFrom = voidFrom == NOTHING ? fromIndex : Math.min(voidFrom, fromIndex);
    }
    stagedIndex = Math.min(stagedIndex, fromIndex - 1);
    durableIndex = Math.min(durableIndex, fromIndex - 1);
    holes.close(fromIndex, lastIndex);
    lastIndex = fromIndex - 1;
    lastCheckIndex = lastCheckIndex > lastIndex ? 0 : lastCheckIndex;
    lastJumpIndex = Math.min(lastJumpIndex, lastIndex);
    lastSyncIndex = Math.min(lastSyncIndex, lastIndex);
    terms.truncateFrom(fromIndex);
    index.truncateFrom(fromIndex);
    configurations.truncateFrom(fromIndex);
    // If the last entry has left memory, its time stays an upper bound.
    if (index.holds(lastIndex)) {
      long position = index.position(lastIndex);
      lastLogTimeMillis = EntryCodec.logTimeMillis(tail.buffer(position), tail.offset(position));
    }
  }

  /**
   * Forgets the entries up to an index, which a durable snapshot covers. An index before the log
   * changes nothing.
   *
   * <p>A snapshot does not wait for a full log, so it may cover entries in whose place the disk
   * still has dropped ones. Once the disk forgets one of those, it can't be cut there any more. It
   * is told instead that the log begins behind the snapshot.
   *
   * @param term of that entry, as the disk has it
   */
  public void forgetTo(long toIndex, long term) {
    if (toIndex < firstIndex) {
      return;
    }
    Check.that(toIndex <= commitIndex, "what is forgotten was committed", toIndex);
    if (startOwed || (voidFrom != NOTHING && toIndex >= voidFrom)) {
      stagedIndex = toIndex;
      durableIndex = toIndex;
      oweStart();
    } else {
      Check.that(toIndex <= durableIndex, "what is forgotten was durable", toIndex);
      Check.that(terms.termAt(toIndex) == term, "a snapshot ends with an entry of the log", term);
    }
    terms.forgetTo(toIndex);
    index.forgetTo(toIndex);
    configurations.forgetTo(toIndex);
    firstIndex = toIndex + 1;
  }

  /**
   * Gives up all entries: a durable snapshot holds the effect of those up to an index, and the log
   * begins behind it.
   *
   * @param logTime of the entry at that index, in milliseconds
   */
  public void beginBehind(long coveredIndex, long term, long logTime) {
    Check.that(coveredIndex > commitIndex, "committed entries are not given up", coveredIndex);
    recoverStart(coveredIndex + 1, term);
    covers(logTime);
    oweStart();
  }

  private void oweStart() {
    voidFrom = NOTHING;
    startOwed = true;
    isStartDurable = false;
  }

  /** Log time has come so far, though the entry that says so may be forgotten. */
  public void covers(long logTime) {
    lastLogTimeMillis = Math.max(lastLogTimeMillis, logTime);
  }

  // Commit and apply.

  /** The commit index stays before the first hole, so nothing behind that is applied. */
  public void commitTo(long toIndex) {
    Check.that(toIndex >= commitIndex, "the commit index never goes back", toIndex);
    Check.that(toIndex <= lastIndex, "what is committed is in the log", toIndex);
    commitIndex = Math.min(toIndex, holes.intactTo());
  }

  /**
   * A durable snapshot ends with this entry of the log. Nobody needs the holes up to there any
   * more, and the log begins behind them, so that nobody reads them.
   */
  public void commitToSnapshot(long toIndex) {
    long lastHole = holes.lastAtMost(toIndex);
    holes.close(1, toIndex);
    commitTo(Math.max(commitIndex, toIndex));
    forgetTo(lastHole, termAt(lastHole));
  }

  public void appliedTo(long toIndex) {
    Check.that(toIndex >= appliedIndex, "entries are applied once", toIndex);
    Check.that(toIndex <= commitIndex, "only committed entries are applied", toIndex);
    appliedIndex = toIndex;
  }

  // The disk.

  /** Whether the disk is still to be told that the log begins behind a snapshot. */
  public boolean owesStart() {
    return startOwed;
  }

  public boolean hasUnstaged() {
    return stagedIndex < lastIndex || voidFrom != NOTHING || startOwed;
  }

  /** Stages what the disk does not have yet; false if the batch was full before the end. */
  public boolean stage(LogSink sink) {
    if (startOwed) {
      if (!sink.start(group, firstIndex - 1, terms.termAt(firstIndex - 1))) {
        return false;
      }
      startOwed = false;
    }
    if (voidFrom != NOTHING) {
      if (!sink.truncate(group, voidFrom)) {
        return false;
      }
      voidFrom = NOTHING;
    }
    while (stagedIndex < lastIndex) {
      long first = stagedIndex + 1;
      long position = index.position(first);
      int length = index.bytes(first);
      int count = 1;
      while (first + count <= lastIndex && follows(position, length, first + count)) {
        length += index.bytes(first + count);
        count++;
      }
      int taken =
          sink.entries(group, first, count, tail.buffer(position), tail.offset(position), length);
      stagedIndex += taken;
      if (taken < count) {
        return false;
      }
    }
    return true;
  }

  /** The batch under way is durable. */
  public void durable() {
    durableIndex = stagedIndex;
    isStartDurable = !startOwed;
  }

  /** Whether a boot would find that the log begins where it does. */
  public boolean isStartDurable() {
    return isStartDurable;
  }

  /** The disk has these entries again, which were holes. */
  public void filled(long first, int count, ByteBuffer buffer, int offset) {
    int at = offset;
    for (long entryIndex = first; entryIndex < first + count; entryIndex++) {
      if (holes.has(entryIndex)) {
        covers(EntryCodec.logTimeMillis(buffer, at));
      } else if (entryIndex < firstIndex) {
        parkedFillMillis = Math.max(parkedFillMillis, EntryCodec.logTimeMillis(buffer, at));
      }
      at += EntryCodec.bytes(buffer, at);
    }
    holes.close(first, first + count - 1);
  }

  /** The lowest position in the tail that is not durable yet. */
  public long lowestPinned() {
    return durableIndex < lastIndex ? index.position(durableIndex + 1) : EntryTail.NEVER;
  }

  // Access to entries.

  /** Whether an entry is in memory. */
  public boolean isInTail(long entryIndex) {
    return index.holds(entryIndex);
  }

  /** Points to an entry; false if it is not in memory. */
  public boolean entry(long entryIndex, EntryRef out) {
    if (!index.holds(entryIndex)) {
      return false;
    }
    long position = index.position(entryIndex);
    out.set(tail.buffer(position), tail.offset(position));
    return true;
  }

  /** The CRC32C of an entry, header and payload; -1 if it is not in memory. */
  public long entryChecksum(long entryIndex) {
    if (!index.holds(entryIndex)) {
      return -1;
    }
    long position = index.position(entryIndex);
    int checksum = crc.of(tail.buffer(position), tail.offset(position), index.bytes(entryIndex));
    return checksum & 0xFFFF_FFFFL;
  }

  /** The bytes of an entry that is in memory. */
  public int entryBytes(long entryIndex) {
    return index.bytes(entryIndex);
  }

  /** Copies {@code count} entries, which are in memory; returns the bytes copied. */
  public int copyEntries(long first, int count, ByteBuffer target, int offset) {
    int copied = 0;
    for (long entryIndex = first; entryIndex < first + count; entryIndex++) {
      long position = index.position(entryIndex);
      int bytes = index.bytes(entryIndex);
      Bytes.copy(tail.buffer(position), tail.offset(position), target, offset + copied, bytes);
      copied += bytes;
    }
    return copied;
  }

  // Recovery.

  /**
   * The log begins here and is empty. If it does not begin with the first entry of all, the state
   * before is yet to be loaded.
   */
  public void recoverStart(long first, long termBeforeFirst) {
    terms.reset(first, termBeforeFirst);
    index.reset(first);
    firstIndex = first;
    lastIndex = first - 1;
    stagedIndex = lastIndex;
    durableIndex = lastIndex;
    commitIndex = lastIndex;
    holes.close(1, Long.MAX_VALUE);
    lastJumpIndex = 0;
    lastSyncIndex = 0;
    lastCheckIndex = 0;
    lastLogTimeMillis = 0;
    configurations.clear();
  }

  /** No snapshot has what stood before the log, so none proves that it was committed. */
  public void doubtBeginning() {
    commitIndex = 0;
  }

  /** The log begins earlier: parked entries of one term stand there, committed or not. */
  public void recoverParked(long first, long termBeforeFirst) {
    terms.prepend(first, termBeforeFirst);
    firstIndex = first;
    commitIndex = first - 1;
  }

  /** Those of one file have so many bytes, and this log time at most. */
  public void recoverParkedFile(long bytes, long logTime) {
    index.prepend(firstIndex, bytes);
    if (lastLogTimeMillis == 0) {
      covers(Math.max(logTime, parkedFillMillis));
    }
  }

  /** One of them, at offset 0, is a jump or a configuration. The last one comes first. */
  public void recoverParkedEntry(long entryIndex, ByteBuffer entry) {
    if (EntryCodec.kind(entry, 0) == EntryCodec.JUMP) {
      lastJumpIndex = Math.max(lastJumpIndex, entryIndex);
    } else {
      configurations.prepended(configuration(entryIndex, entry, 0));
    }
  }

  /** The state after an entry will be loaded; to be told before the entries come. */
  public void expectSnapshot(long lastCoveredIndex) {
    snapshotIndex = lastCoveredIndex;
  }

  /** A restore has written the snapshot at this index. */
  public void restoredAt(long index) {
    restoredIndex = index;
  }

  /** Everything up to the end came from the disk. */
  public void recoveredToEnd() {
    firstCheckIndex = Long.MAX_VALUE;
    voidFrom = NOTHING;
    stagedIndex = lastIndex;
    durableIndex = lastIndex;
  }

  /** Checks the terms and configurations against the entries in memory. */
  public void audit() {
    EntryRef entry = new EntryRef();
    for (long at = lastIndex; entry(at, entry); at--) {
      Check.that(
          EntryCodec.term(entry.buffer(), entry.offset()) == termAt(at),
          "an entry has the term of its run",
          at);
      Check.that(
          (EntryCodec.kind(entry.buffer(), entry.offset()) == EntryCodec.CONFIGURATION)
              == (configurations.at(at).index() == at),
          "the known configurations are those in the log",
          at);
    }
  }

  private boolean follows(long position, int length, long next) {
    long nextPosition = index.position(next);
    return nextPosition == position + length && tail.sameChunk(position, nextPosition);
  }

  private void added(long position, ByteBuffer buffer, int at) {
    long term = EntryCodec.term(buffer, at);
    long logTimeMillis = EntryCodec.logTimeMillis(buffer, at);
    int bytes = EntryCodec.bytes(buffer, at);
    lastIndex++;
    terms.append(term);
    index.append(position, bytes, Math.max(appliedIndex, snapshotIndex));
    if (EntryCodec.kind(buffer, at) == EntryCodec.PLACEHOLDER) {
      holes.open(lastIndex, lastIndex);
      index.leaveAll(Math.max(appliedIndex, snapshotIndex)); // its entry will be on disk only
      return;
    }
    lastLogTimeMillis = logTimeMillis;
    if (EntryCodec.kind(buffer, at) == EntryCodec.JUMP) {
      lastJumpIndex = lastIndex;
    } else if (EntryCodec.kind(buffer, at) == EntryCodec.CHECK) {
      lastCheckIndex = lastIndex;
      firstCheckIndex = Math.min(firstCheckIndex, lastIndex);
    } else if (EntryCodec.kind(buffer, at) == EntryCodec.CONFIGURATION) {
      configurations.appended(configuration(lastIndex, buffer, at));
    } else if ((EntryCodec.flags(buffer, at) & EntryCodec.NEEDS_SYNC) != 0) {
      lastSyncIndex = lastIndex;
    }
  }

  private static Configuration configuration(long entryIndex, ByteBuffer buffer, int at) {
    Configuration configuration = EntryCodec.configuration(entryIndex, buffer, at);
    if (configuration == null) {
      throw new InvariantViolation("a configuration in the log is well formed: " + entryIndex);
    }
    return configuration;
  }
}
