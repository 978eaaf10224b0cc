package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.BootRecord;
import io.apexkv.kernel.store.superblock.FileList;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.store.superblock.SuperblockPair;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads a data directory, in the steps of {@code docs/reference/disk-format.md}: list, superblock,
 * the log ({@link LogScan}), and the segment that a crash may have left unrecorded. One disk
 * operation at a time, at most a chunk of work a completion.
 *
 * <p>Nothing changes on disk before everything was read and judged ({@link Settling} comes after
 * that): a node that halts here has destroyed no evidence.
 */
final class Recovery {

  private final Config config;
  private final Disk disk;
  private final LogWindow window;
  private final SuperblockPair superblocks;
  private final LogReplay replay;
  private final Settling settling;
  private final RepairTracker repairs;
  private final Halt halt;
  private final int segmentBytes;

  private Sectors sectors;
  private FileList files = FileList.read(ByteBuffer.allocate(0), 0, 0);
  private long nextSuperblock;

  Recovery(LogContext context, SuperblockPair superblocks, LogReplay replay, Settling settling) {
    this.superblocks = superblocks;
    this.replay = replay;
    this.settling = settling;
    config = context.config();
    disk = context.disk();
    sectors = context.sectors();
    repairs = context.repairs();
    halt = context.halt();
    segmentBytes = context.segmentBytes();
    window = new LogWindow(disk, context.window(), segmentBytes, halt);
  }

  void begin() {
    disk.list(window.buffer(), 0, window.capacity(), this::listed);
  }

  private void listed(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status != DiskStatus.OK) {
      halt.halt(HaltReason.DISK_FAILURE, "listing the data directory failed with " + status);
      return;
    }
    files = FileList.read(window.buffer(), 0, length);
    window.listed(files);
    if (files.superblockBytes(Superblock.FILE) < 0
        && files.superblockBytes(Superblock.SECOND_FILE) < 0) {
      halt.halt(
          HaltReason.NOT_FORMATTED,
          files.segments() == 0
              ? "the data directory is not formatted: format it once, before the first start"
              : "the data directory holds log segments but no superblock; " + Damage.WHAT_TO_DO);
    } else {
      replay.findSnapshots(
          window.buffer(), length, () -> superblocks.read(files, this::superblockRead));
    }
  }

  private void superblockRead(SuperblockFiles read) {
    Superblock found = read.newest();
    String problem = read.problem();
    nextSuperblock = read.nextSequence();
    if (read.otherVersion() != 0) {
      matches("disk format version", read.otherVersion(), Superblock.VERSION);
    } else if (problem != null && superblocks.failedRead() != null) {
      halt.halt(
          HaltReason.DISK_FAILURE,
          "reading the superblock failed with "
              + superblocks.failedRead()
              + ", and no copy of it is sure to be the newest; check the device, or replace this"
              + " server");
    } else if (problem != null) {
      damage(problem);
    } else if (found != null && isOurs(found)) {
      judgeAge(found);
    }
  }

  private void judgeAge(Superblock found) {
    if (!found.has(Superblock.REFUSED)) {
      readLog(found);
    } else {
      halt.halt(
          HaltReason.DAMAGE,
          ErrorCause.MARKED_DIRECTORY.message(
              found.bootCounter() + "; " + Damage.WHAT_TO_DO + " " + Damage.WAY_BACK));
    }
  }

  private void readLog(Superblock found) {
    // A crash may fall between the writes of these two flags.
    boolean hasUsers = found.has(Superblock.HAS_USERS) || found.has(Superblock.ACCESS_RESTRICTED);
    replay.sink().superblockRead(hasUsers);
    sectors = found.has(Superblock.HAS_BLANKS) ? sectors.withoutZeros() : sectors;
    LogFiles log = found.log();
    int notedBytes = found.logNotes().segmentBytes();
    long bytes = notedBytes == 0 ? files.sizeOfSegments(log) : notedBytes;
    if (bytes >= 0 && !matches("log segments (--segment-bytes) of", bytes, (long) segmentBytes)) {
      return;
    }
    String problem = files.problem(found);
    if (problem != null) {
      damage(problem);
      return;
    }
    for (Superblock.HardState row : found.hardStates()) {
      int place = GroupLog.place(replay.groups(), row.group());
      if (place < 0) {
        damage("the superblock has a row of group " + row.group() + " of " + config.groups());
        return;
      }
      if (lacksSnapshotOfOldRestore(found, row)) {
        halt.halt(
            HaltReason.DAMAGE,
            "the restored snapshot of group "
                + row.group()
                + " is missing or damaged; this node has never run, so restore its directory"
                + " again");
        return;
      }
      GroupLog group = replay.groups()[place];
      group.mergeHardState(row.term(), row.votedFor());
      group.life = row.life();
    }
    if (log.isEmpty()) {
      readUnusedFiles(found, LogEnd.EMPTY);
      return;
    }
    LongConsumer start = segment -> readBatches(found.withLog(log.from(segment)));
    new StartScan(window, sectors, log, replay.groups(), start).goOn();
  }

  /** Only a restore writes terms before the first boot. Below level 2, no flag remembers it. */
  private boolean lacksSnapshotOfOldRestore(Superblock found, Superblock.HardState row) {
    return found.bootCounter() == 0
        && !found.recordsLosses()
        && row.term() > 0
        && replay.sink().coveredIndex(row.group()) == 0;
  }

  private void readBatches(Superblock found) {
    new LogScan(window, sectors, found, replay, repairs, end -> logRead(found, end)).begin();
  }

  /** Only level 2 can note a loss. And a cut relies on the superblock's terms and votes. */
  private void logRead(Superblock found, LogEnd end) {
    LogLoss loss = end.loss();
    if (loss == null || (found.recordsLosses() && end.highestBoot() <= found.bootCounter())) {
      readUnusedFiles(found, end);
    } else {
      damage(loss.message());
    }
  }

  /**
   * Reads the file that the next segment gets, and an unrecorded one, if they exist. No superblock
   * says that the log uses them. So a sector that is newer than the log proves that a superblock
   * was lost.
   */
  private void readUnusedFiles(Superblock found, LogEnd end) {
    List<FileId> unused = files.unrecorded(found.log());
    if (found.log().hasSpare()) {
      unused.add(found.log().next());
    }
    unused.removeIf(file -> files.segmentBytes(file) != segmentBytes);
    readNextFile(found, end, unused);
  }

  private void readNextFile(Superblock found, LogEnd end, List<FileId> unread) {
    if (unread.isEmpty()) {
      settle(found, end);
    } else {
      window.read(unread.removeLast(), 0, () -> judgeNextFile(found, end, unread));
    }
  }

  private void judgeNextFile(Superblock found, LogEnd end, List<FileId> unread) {
    boolean isSpare = found.log().files().contains(window.file());
    long newest = Math.max(replay.last().sequence, found.durableSequence());
    for (int at = 0; at < window.bytes(); at += Sectors.SECTOR_BYTES) {
      int offset = window.offset() + at;
      Sectors.Kind kind = sectors.classify(window.file(), offset, window.buffer(), at);
      long sequence = Sectors.sequence(window.buffer(), at);
      if (kind == Sectors.Kind.INVALID && isSpare) {
        DamagedRange.addBlock(end.blocks(), window.file(), offset);
      } else if (kind == Sectors.Kind.VALID && sequence > newest) {
        damage(
            "log file "
                + window.file().id()
                + ", offset "
                + offset
                + ": found a sector of batch "
                + BatchRef.show(sequence)
                + " in a file that the superblock does not give to the log");
        return;
      }
    }
    int next = window.offset() + window.bytes();
    if (next < segmentBytes) {
      window.read(window.file(), next, () -> judgeNextFile(found, end, unread));
    } else {
      readNextFile(found, end, unread);
    }
  }

  /** Zeros beside damage may be evidence, so they stay until a later boot. */
  private void settle(Superblock found, LogEnd end) {
    if (found.has(Superblock.HAS_BLANKS) || !end.isUndamaged() || !replay.lost().isEmpty()) {
      settle(found, end, List.of());
    } else {
      Superblock blank = found.with(Superblock.HAS_BLANKS);
      new ZeroScan(window, found.log().files(), zeros -> settle(blank, end, zeros)).begin();
    }
  }

  private void settle(Superblock found, LogEnd end, List<DamagedRange> zeros) {
    long bootCounter = Math.max(found.bootCounter(), end.highestBoot()) + 1;
    Superblock known = found.voters().isEmpty() ? found.withVoters(members()) : found;
    Superblock booted = known.booted(bootCounter, config.durability());
    booted = BootRecord.of(known).addToBoot(known, booted, replay.sink().firstBootId(bootCounter));
    booted = booted.with(booted.logNotes().withSegmentBytes(segmentBytes));
    if (end.loss() != null) {
      booted = LogTruncation.held(booted, replay.last(), segmentBytes);
    }
    settling.begin(booted, nextSuperblock, files.unrecorded(found.log()), end, zeros);
  }

  private boolean isOurs(Superblock found) {
    return matches("cluster", found.cluster(), config.cluster())
        && matches("node", found.node(), (long) config.node())
        && matches("groups", found.groups(), config.groups())
        && matches("partitions", found.partitions(), config.groups())
        && matches("origin", origin(found.has(Superblock.JOINED)), origin(config.joined()))
        && (found.voters().isEmpty()
            || matches(
                "voters",
                nodes(found.voters()),
                nodes(members()),
                "--peers always names the founders, also after servers have come or gone"));
  }

  private static String origin(boolean hasJoined) {
    return hasJoined ? "'joined later'" : "'founder'";
  }

  private boolean matches(String what, Object found, Object expected) {
    return matches(what, found, expected, "correct the configuration, or name another directory");
  }

  private boolean matches(String what, Object found, Object expected, String advice) {
    if (!found.equals(expected)) {
      halt.halt(
          HaltReason.WRONG_IDENTITY,
          "the data directory has "
              + what
              + " "
              + found
              + ", but this node was started with "
              + what
              + " "
              + expected
              + ": "
              + advice);
    }
    return found.equals(expected);
  }

  /** The voters of a cluster of which this node has heard nothing yet. */
  private List<Superblock.Voter> members() {
    List<Superblock.Voter> voters = new ArrayList<>();
    for (Member member : config.members()) {
      voters.add(new Superblock.Voter(member.node(), 0, 0));
    }
    return voters;
  }

  private static List<Long> nodes(List<Superblock.Voter> voters) {
    List<Long> nodes = new ArrayList<>();
    for (Superblock.Voter voter : voters) {
      if (!voter.cameLater()) {
        nodes.add(voter.node());
      }
    }
    return nodes;
  }

  private void damage(String what) {
    halt.halt(HaltReason.DAMAGE, what + "; " + Damage.WHAT_TO_DO);
  }
}
