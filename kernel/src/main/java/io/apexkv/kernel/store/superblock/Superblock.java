package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.ClusterLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One copy of the superblock: whose directory this is, how often it was booted, which segments
 * exist, and the hard state (Raft, figure 2: currentTerm and votedFor) of every group. A pure
 * codec: bytes to values and back.
 *
 * @param sequence of this copy, from 1; it is in slot {@code sequence mod 2}
 * @param bootCounter how often a kernel has recovered from this directory
 * @param flags {@link #RUNS_UNSAFE}, {@link #IN_DOUBT}, {@link #REFUSED}, {@link #JOINED} and
 *     {@link #AT_LEVEL_2}
 * @param log its segments and their files
 * @param durableSequence the last batch of the log known durable when this was written, 0 if none
 * @param mapCommitIndex the log of group 0 is durable and committed up to here
 * @param voters the servers that this one began with, ascending, and behind them those that came
 *     later; empty before the first boot
 * @param hardStates ascending by group; a group without a row has term 0 and no vote
 */
public record Superblock(
    long sequence,
    ClusterId cluster,
    long node,
    long bootCounter,
    int flags,
    int partitions,
    int groups,
    LogFiles log,
    long durableSequence,
    long mapCommitIndex,
    List<Voter> voters,
    List<HardState> hardStates,
    LogMetadata logNotes,
    DirectoryLineage descent) {

  /**
   * A member of the cluster.
   *
   * @param heardBootId which start of it this node has heard last ({@link BootId}), 0 if none
   * @param heardPosition how far its log was durable then: see {@link SuperblockNotes#logPosition}
   * @param cameLater whether it is not one of {@link io.apexkv.kernel.Config#members}
   * @param isGone whether it has left the cluster
   */
  public record Voter(
      long node, long heardBootId, long heardPosition, boolean cameLater, boolean isGone) {

    /** One of the servers that this one began with. */
    public Voter(long node, long heardBootId, long heardPosition) {
      this(node, heardBootId, heardPosition, false, false);
    }
  }

  /**
   * Term, vote and {@link Life} of one group; {@code votedFor} is 0 for none.
   *
   * @param clockMillis log time less this node's wall clock, or {@link #NO_CLOCK}; from level 2 on
   */
  public record HardState(long group, long term, long votedFor, long life, long clockMillis) {

    /** The lowest number of the 48 bits that a clock has. */
    public static final long NO_CLOCK = -(1L << 47);

    /** Without a clock. */
    public HardState(long group, long term, long votedFor, long life) {
      this(group, term, votedFor, life, NO_CLOCK);
    }

    /** The same with another clock. */
    public HardState withClock(long millis) {
      return new HardState(group, term, votedFor, life, millis);
    }

    /** Of the replica that the server began with. */
    public HardState(long group, long term, long votedFor) {
      this(group, term, votedFor, Life.FIRST);
    }
  }

  /** The first file of the superblock. The stamps of both have this one's id. */
  public static final FileId FILE = new FileId(FileId.Kind.SUPERBLOCK, 0);

  /** The file that gets the same bytes, from level 2 on. */
  public static final FileId SECOND_FILE = new FileId(FileId.Kind.SUPERBLOCK, 1);

  /** Both. */
  public static final List<FileId> FILES = List.of(FILE, SECOND_FILE);

  /** Size of each of its two slots. */
  public static final int SLOT_BYTES = 65_536;

  /** Size of each file. */
  public static final int FILE_BYTES = 2 * SLOT_BYTES;

  /** A flag: the node was started with unsafe durability, and has not stopped cleanly since. */
  public static final int RUNS_UNSAFE = 1;

  /** A flag: the log may lack entries that the node had acknowledged before this boot. */
  public static final int IN_DOUBT = 2;

  /** A flag: another node has refused this directory as an older copy. No node starts with it. */
  public static final int REFUSED = 4;

  /** A flag: this server came after the cluster was founded. */
  public static final int JOINED = 8;

  /** A flag: the cluster has reached level 2, so the files may hold what that level adds. */
  public static final int AT_LEVEL_2 = 16;

  /** A flag: the files may also hold what level 3 adds. Implies {@link #AT_LEVEL_2}. */
  private static final int AT_LEVEL_3 = 256;

  /** A flag: the same for level 4. Implies {@link #AT_LEVEL_3}. */
  private static final int AT_LEVEL_4 = 32_768;

  /** A flag among the parts: the same for level 5. Implies {@link #AT_LEVEL_4}. */
  private static final int AT_LEVEL_5 = 262_144;

  /** A flag: the last boot has kept the directory's bits in its id. A release clears it. */
  static final int KEEPS_BITS = 32;

  /** A flag: the local group may lack writes that it had acknowledged, until it is refilled. */
  public static final int LOST_COPIES = 512;

  /** A flag: a restore has written a snapshot of each partition, so no log has its beginning. */
  private static final int RESTORED = 1024;

  /** A flag: the same holds for group 0 and the local group. */
  private static final int RESTORED_KEYSPACES = 2048;

  /** A flag: group 0 has a table of users. No client is served before that is read. */
  public static final int HAS_USERS = 8192;

  /**
   * A flag: that table restricts anonymous clients. It is stored among the parts. A release clears
   * it.
   */
  public static final int ACCESS_RESTRICTED = 65_536;

  /** A flag of level 4, also among the parts: that table has no login and restricts nobody. */
  static final int ACCESS_OPEN = 131_072;

  private static final int ACCESS = ACCESS_RESTRICTED | ACCESS_OPEN;

  /**
   * A flag among the parts: this founder's cluster began with this version's default policy. A
   * release clears it.
   */
  public static final int NEW_CLUSTER = 524_288;

  private static final int AMONG_PARTS = ACCESS | AT_LEVEL_5 | NEW_CLUSTER;

  /** A flag: a restore has written a snapshot of group 0 with that table. */
  private static final int RESTORED_USERS = 16_384;

  /** A flag: no file of the log has a sector of zeros, but by damage. A release clears it. */
  public static final int HAS_BLANKS = 4096;

  /** A flag: the second file was there when this copy was written. */
  static final int IN_TWO_FILES = 128;

  /** A flag: damage has cost the log its end, and not all replicas have their entries back. */
  public static final int DAMAGED = 64;

  static final int MAGIC = 0x41505853; // "APXS"

  /** The version of the disk format in a cluster that was never changed. */
  public static final int VERSION = 2;

  /** The version from the first change of the cluster on. */
  public static final int VERSION_WITH_MAP = 3;

  /** The version from the first quorum keyspace on. */
  public static final int VERSION_WITH_LOCAL_GROUP = 4;

  /** The version from level 2 of the cluster on. */
  public static final int VERSION_AT_LEVEL_2 = 5;

  /** The version from level 3 on. */
  public static final int VERSION_AT_LEVEL_3 = 6;

  /** The version from level 4 on. */
  public static final int VERSION_AT_LEVEL_4 = 7;

  /** The version from level 5 on, and the newest that this program reads. */
  public static final int NEWEST_VERSION = 8;

  /** Magic number, version and length: what a copy has in every version. */
  static final int VERSIONED_BYTES = 12;

  static final int HEADER_BYTES = 104;
  private static final int VOTER_BYTES = 24;
  private static final int ROW_BYTES = 32;
  private static final int GROUP_BITS = 16;
  private static final int FILE_ID_BYTES = 4;
  private static final int HAS_DESCENT = 1;
  private static final int HAS_LOG_NOTES = 2;
  private static final int HAS_ENDED_DOUBTS = 4;
  private static final int HAS_RESTRICTION_INDEX = 8;
  private static final int HAS_FENCE_INDEX = 16;
  private static final long CAME_LATER = 1L << 32;
  private static final long GONE = 1L << 33;

  public Superblock {
    voters = List.copyOf(voters);
    hardStates = List.copyOf(hardStates);
  }

  /**
   * What a new data directory begins with. Whoever formats one writes this copy and the same {@link
   * #withSequence with sequence} 2, so that both slots are intact.
   */
  public static Superblock formatted(ClusterId cluster, int node, int groups) {
    return new Superblock(
            1,
            cluster,
            node,
            0,
            0,
            groups,
            groups,
            LogFiles.NONE,
            0,
            0,
            List.of(),
            List.of(),
            LogMetadata.NONE,
            DirectoryLineage.NONE)
        .raisedTo(ClusterLevel.OLDEST);
  }

  /** The first superblock of a founder whose cluster gets the default policy. */
  public static Superblock ofNewCluster(ClusterId cluster, int node, int groups) {
    return formatted(cluster, node, groups).with(NEW_CLUSTER);
  }

  /** The same for a server that joins a cluster. */
  public static Superblock joined(ClusterId cluster, int node, int groups) {
    return formatted(cluster, node, groups).with(JOINED);
  }

  /**
   * The same for a directory that a restore makes.
   *
   * @param rows of the groups that get a snapshot
   */
  public static Superblock restored(ClusterId cluster, int node, int groups, List<HardState> rows) {
    boolean hasKeyspaces = rows.getLast().group() == Config.LOCAL_GROUP;
    return formatted(cluster, node, groups)
        .withHardStates(rows)
        .with(RESTORED | (hasKeyspaces ? RESTORED_KEYSPACES : 0));
  }

  /** The same if that restore brings users. */
  public Superblock withRestoredUsers() {
    return with(HAS_USERS | RESTORED_USERS);
  }

  /** Whether this founder may yet write a first map with the default policy. */
  public boolean awaitsFounding() {
    return has(NEW_CLUSTER) && lineage() == 0;
  }

  /** Whether a restore has created this directory, and no node has started on it yet. */
  public boolean isUnbootedRestore() {
    return has(RESTORED) && bootCounter == 0;
  }

  /** Whether this server's first replica of a group began with a snapshot. */
  boolean wasRestored(long group) {
    return has(Config.isPartition(group) ? RESTORED : RESTORED_KEYSPACES)
        || (group == ClusterMap.GROUP && has(RESTORED_USERS));
  }

  /** The highest cluster level whose formats the files may hold. Level 1 has none of its own. */
  public int level() {
    if (has(AT_LEVEL_4)) {
      return has(AT_LEVEL_5) ? ClusterLevel.FIVE : ClusterLevel.FOUR;
    }
    return has(AT_LEVEL_3) ? ClusterLevel.THREE : has(AT_LEVEL_2) ? ClusterLevel.TWO : 0;
  }

  /** Whether a restore and a loss of log entries leave a flag. Below level 2 they do not. */
  public boolean recordsLosses() {
    return has(AT_LEVEL_2);
  }

  /** Whether any spare log file may have been released. Below level 3 only the last one was. */
  boolean allowsLogFileGaps() {
    return has(AT_LEVEL_3);
  }

  /** A copy that allows the formats of level 2 or higher. */
  public Superblock raisedTo(int level) {
    return with(
        AT_LEVEL_2
            | (level >= ClusterLevel.THREE ? AT_LEVEL_3 : 0)
            | (level >= ClusterLevel.FOUR ? AT_LEVEL_4 : 0)
            | (level >= ClusterLevel.FIVE ? AT_LEVEL_5 : 0));
  }

  /** The lowest version of the format that has all of this content. */
  public int version() {
    if (has(AT_LEVEL_4)) {
      return has(AT_LEVEL_5) ? NEWEST_VERSION : VERSION_AT_LEVEL_4;
    }
    if (has(AT_LEVEL_2)) {
      return has(AT_LEVEL_3) ? VERSION_AT_LEVEL_3 : VERSION_AT_LEVEL_2;
    }
    if (!hardStates.isEmpty() && hardStates.getLast().group() == Config.LOCAL_GROUP) {
      return VERSION_WITH_LOCAL_GROUP;
    }
    boolean hasMap = has(JOINED);
    for (HardState row : hardStates) {
      hasMap |= row.group() == ClusterMap.GROUP || row.life() != Life.FIRST;
    }
    for (Voter voter : voters) {
      hasMap |= voter.cameLater() || voter.isGone();
    }
    return hasMap ? VERSION_WITH_MAP : VERSION;
  }

  /** The same content in the copy with another sequence. */
  public Superblock withSequence(long otherSequence) {
    return but(copy -> copy.sequence = otherSequence);
  }

  /** The same with other hard states. */
  public Superblock withHardStates(List<HardState> otherHardStates) {
    return but(copy -> copy.hardStates = otherHardStates);
  }

  /** The same with other segments. */
  public Superblock withLog(LogFiles otherLog) {
    return but(copy -> copy.log = otherLog);
  }

  /** The same, knowing that the log is durable up to a batch. */
  public Superblock withDurableSequence(long otherDurableSequence) {
    return but(copy -> copy.durableSequence = otherDurableSequence);
  }

  /** The copy that follows this one, knowing that the log is durable up to a batch. */
  public Superblock next(long otherDurableSequence) {
    return but(
        copy -> {
          copy.sequence++;
          copy.durableSequence = otherDurableSequence;
        });
  }

  /** The same, knowing that the log of group 0 is committed up to an entry. */
  public Superblock withMapCommitIndex(long index) {
    return but(copy -> copy.mapCommitIndex = index);
  }

  /** The same with other notes of the log. */
  public Superblock with(LogMetadata otherNotes) {
    return but(copy -> copy.logNotes = otherNotes);
  }

  /** The groups that are exempt from the flags of doubt. */
  public RecoveredGroups endedDoubts() {
    return logNotes.endedDoubts();
  }

  /** The same with other such groups. */
  public Superblock with(RecoveredGroups others) {
    return with(logNotes.with(others));
  }

  /** The same, with what is known of the members. */
  public Superblock withVoters(List<Voter> otherVoters) {
    return but(copy -> copy.voters = otherVoters);
  }

  /** The lineage of the cluster; 0 if this directory knows none yet. */
  public long lineage() {
    return descent.identity().lineage();
  }

  /** The same in a cluster with an identity. {@link ClusterIdentity#NONE} changes nothing. */
  public Superblock with(ClusterIdentity identity) {
    return with(descent.with(identity));
  }

  /** The same with another descent, which only level 2 has. An unknown one changes nothing. */
  public Superblock with(DirectoryLineage otherDescent) {
    return otherDescent.isKnown() ? but(copy -> copy.descent = otherDescent) : this;
  }

  /** The same, booted once more. */
  public Superblock booted(long newBootCounter, DurabilityMode durability) {
    int doubt = has(RUNS_UNSAFE) || has(IN_DOUBT) ? IN_DOUBT : 0;
    int unsafe = durability == DurabilityMode.UNSAFE ? RUNS_UNSAFE : 0;
    int restored = RESTORED | RESTORED_KEYSPACES | RESTORED_USERS;
    int levels = AT_LEVEL_2 | AT_LEVEL_3 | AT_LEVEL_4 | AT_LEVEL_5;
    int users = HAS_USERS | ACCESS;
    int kept =
        HAS_BLANKS | LOST_COPIES | JOINED | NEW_CLUSTER | DAMAGED | levels | users | restored;
    Superblock known = has(RUNS_UNSAFE) ? with(endedDoubts().withoutCrash()) : this;
    return known.with(newBootCounter, doubt | unsafe | (flags & kept));
  }

  /** Whether a flag is set. */
  public boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** The same with a flag. */
  public Superblock with(int flag) {
    return with(bootCounter, flags | flag);
  }

  /** The same without a flag. */
  public Superblock without(int flag) {
    return with(bootCounter, flags & ~flag);
  }

  Superblock with(long newBootCounter, int newFlags) {
    return but(
        copy -> {
          copy.bootCounter = newBootCounter;
          copy.flags = newFlags;
        });
  }

  /** The components that change. */
  private final class Copy {
    long sequence = sequence();
    long bootCounter = bootCounter();
    int flags = flags();
    LogFiles log = log();
    long durableSequence = durableSequence();
    long mapCommitIndex = mapCommitIndex();
    List<Voter> voters = voters();
    List<HardState> hardStates = hardStates();
    LogMetadata logNotes = logNotes();
    DirectoryLineage descent = descent();
  }

  private Superblock but(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new Superblock(
        copy.sequence,
        cluster,
        node,
        copy.bootCounter,
        copy.flags,
        partitions,
        groups,
        copy.log,
        copy.durableSequence,
        copy.mapCommitIndex,
        copy.voters,
        copy.hardStates,
        copy.logNotes,
        copy.descent);
  }

  /** Where in the file the copy with this sequence stands. */
  public static long slotOffset(long sequence) {
    return (sequence & 1) * SLOT_BYTES;
  }

  /**
   * Writes the stamped sectors of this copy into a buffer with room for {@link #SLOT_BYTES}.
   *
   * @return how many bytes to write at {@link #slotOffset}, a multiple of 4,096
   */
  public int encode(ByteBuffer buffer, int offset) {
    return encode(buffer, offset, Sectors.ofSuperblock(), ByteBuffer.allocate(SLOT_BYTES));
  }

  /** The same with tools that the caller keeps: {@code payload} has room for a slot. */
  int encode(ByteBuffer buffer, int offset, Sectors sectors, ByteBuffer payload) {
    boolean hasNotes = has(AT_LEVEL_2) && !logNotes.equals(LogMetadata.NONE);
    byte[] endedDoubts = (hasNotes ? endedDoubts() : RecoveredGroups.NONE).encode();
    boolean hasRestrictionIndex = logNotes.restrictionIndex() > 0;
    boolean hasFenceIndex = logNotes.fenceIndex() > 0;
    int rowsEnd =
        rowsEnd(voters.size(), hardStates.size(), log.files().size())
            + (hasNotes ? LogMetadata.BYTES : 0)
            + (hasRestrictionIndex ? Long.BYTES : 0)
            + (hasFenceIndex ? Long.BYTES : 0)
            + endedDoubts.length;
    // Only very many groups and files leave no room for the versions, and no boot needs them.
    boolean fits = Sectors.sectoredBytes(rowsEnd + descent.bytes()) <= SLOT_BYTES;
    DirectoryLineage stored = fits ? descent : descent.withCommittedVersions(List.of());
    int contentBytes = rowsEnd + stored.bytes();
    int bytes = Sectors.sectoredBytes(contentBytes);
    if (bytes > SLOT_BYTES) {
      throw new IllegalArgumentException("a superblock is at most a slot, but got " + bytes);
    }
    payload.clear();
    payload.putInt(MAGIC).putShort((short) version()).putShort((short) flags).putInt(contentBytes);
    payload.putInt(hardStates.size()).putLong(sequence);
    payload.putLong(cluster.high()).putLong(cluster.low()).putLong(node).putLong(bootCounter);
    payload.putInt(partitions).putInt(groups);
    payload.putLong(log.first()).putInt(log.segments()).putInt(log.files().size());
    payload.putLong(durableSequence).putInt(voters.size());
    payload.putInt(
        (stored.isKnown() ? HAS_DESCENT : 0)
            | (hasNotes ? HAS_LOG_NOTES : 0)
            | (endedDoubts.length > 0 ? HAS_ENDED_DOUBTS : 0)
            | (hasRestrictionIndex ? HAS_RESTRICTION_INDEX : 0)
            | (hasFenceIndex ? HAS_FENCE_INDEX : 0)
            | (flags & AMONG_PARTS));
    payload.putLong(mapCommitIndex);
    for (Voter voter : voters) {
      payload.putLong(
          voter.node() | (voter.cameLater() ? CAME_LATER : 0) | (voter.isGone() ? GONE : 0));
      payload.putLong(voter.heardBootId()).putLong(voter.heardPosition());
    }
    for (HardState row : hardStates) {
      payload.putLong((row.clockMillis() - HardState.NO_CLOCK) << GROUP_BITS | row.group());
      payload.putLong(row.term()).putLong(row.votedFor()).putLong(row.life());
    }
    for (FileId file : log.files()) {
      payload.putInt((int) file.id());
    }
    if (hasNotes) {
      logNotes.encode(payload);
    }
    if (hasRestrictionIndex) {
      payload.putLong(logNotes.restrictionIndex());
    }
    if (hasFenceIndex) {
      payload.putLong(logNotes.fenceIndex());
    }
    payload.put(endedDoubts);
    stored.encode(payload);
    Sectors.spread(payload, 0, contentBytes, buffer, offset, 0);
    Sectors.pad(buffer, offset, bytes, contentBytes);
    sectors.stamp(FILE, slotOffset(sequence), buffer, offset, bytes, sequence);
    return bytes;
  }

  /**
   * Reads the fixed part and the rows of contiguous payload; null if they contradict themselves.
   */
  static @Nullable Superblock decodePayload(ByteBuffer buffer, int offset, int contentBytes) {
    int rows = buffer.getInt(offset + 12);
    int segments = buffer.getInt(offset + 72);
    int fileCount = buffer.getInt(offset + 76);
    int voterCount = buffer.getInt(offset + 88);
    boolean hasDescent = (buffer.getInt(offset + 92) & HAS_DESCENT) != 0;
    int notesBytes = (buffer.getInt(offset + 92) & HAS_LOG_NOTES) == 0 ? 0 : LogMetadata.BYTES;
    int indexBytes = (buffer.getInt(offset + 92) & HAS_RESTRICTION_INDEX) == 0 ? 0 : Long.BYTES;
    int fenceBytes = (buffer.getInt(offset + 92) & HAS_FENCE_INDEX) == 0 ? 0 : Long.BYTES;
    ClusterId cluster = cluster(buffer.getLong(offset + 24), buffer.getLong(offset + 32));
    boolean adds =
        Math.min(Math.min(rows, segments), Math.min(fileCount, voterCount)) >= 0
            && Math.max(rows, Math.max(fileCount, voterCount)) <= SLOT_BYTES
            && segments <= fileCount
            && contentBytes
                >= rowsEnd(voterCount, rows, fileCount) + notesBytes + indexBytes + fenceBytes;
    if (!adds || cluster == null) {
      return null;
    }
    List<Voter> voters = new ArrayList<>();
    int at = offset + HEADER_BYTES;
    for (int i = 0; i < voterCount; i++) {
      long bits = buffer.getLong(at);
      voters.add(
          new Voter(
              bits & ~(CAME_LATER | GONE),
              buffer.getLong(at + 8),
              buffer.getLong(at + 16),
              (bits & CAME_LATER) != 0,
              (bits & GONE) != 0));
      at += VOTER_BYTES;
    }
    List<HardState> hardStates = new ArrayList<>();
    long previousGroup = -1;
    for (int i = 0; i < rows; i++) {
      long group = buffer.getChar(at + 6);
      long clock = (buffer.getLong(at) >>> GROUP_BITS) + HardState.NO_CLOCK;
      if (group <= previousGroup) {
        return null;
      }
      previousGroup = group;
      long life = buffer.getLong(at + 24);
      hardStates.add(
          new HardState(group, buffer.getLong(at + 8), buffer.getLong(at + 16), life, clock));
      at += ROW_BYTES;
    }
    List<FileId> files = new ArrayList<>();
    for (int i = 0; i < fileCount; i++) {
      files.add(new FileId(FileId.Kind.WAL, buffer.getInt(at)));
      at += FILE_ID_BYTES;
    }
    ByteBuffer rest = buffer.slice(at, offset + contentBytes - at);
    LogMetadata logNotes = notesBytes == 0 ? LogMetadata.NONE : LogMetadata.decode(rest);
    long restrictionIndex = indexBytes == 0 ? 0 : rest.getLong();
    long fenceIndex = fenceBytes == 0 ? 0 : rest.getLong();
    boolean hasEndedDoubts = (buffer.getInt(offset + 92) & HAS_ENDED_DOUBTS) != 0;
    RecoveredGroups endedDoubts =
        hasEndedDoubts ? RecoveredGroups.decode(rest) : RecoveredGroups.NONE;
    DirectoryLineage descent = hasDescent ? DirectoryLineage.decode(rest) : DirectoryLineage.NONE;
    if (endedDoubts == null || descent == null || rest.hasRemaining()) {
      return null;
    }
    return new Superblock(
        buffer.getLong(offset + 16),
        cluster,
        buffer.getLong(offset + 40),
        buffer.getLong(offset + 48),
        (buffer.getShort(offset + 6) & 0xFFFF) | (buffer.getInt(offset + 92) & AMONG_PARTS),
        buffer.getInt(offset + 56),
        buffer.getInt(offset + 60),
        new LogFiles(buffer.getLong(offset + 64), segments, files),
        buffer.getLong(offset + 80),
        buffer.getLong(offset + 96),
        voters,
        hardStates,
        logNotes
            .with(endedDoubts)
            .withRestrictionIndex(restrictionIndex)
            .withFenceIndex(fenceIndex),
        descent);
  }

  private static @Nullable ClusterId cluster(long high, long low) {
    return high == 0 && low == 0 ? null : new ClusterId(high, low);
  }

  private static int rowsEnd(int voters, int rows, int files) {
    return HEADER_BYTES + VOTER_BYTES * voters + ROW_BYTES * rows + FILE_ID_BYTES * files;
  }
}
