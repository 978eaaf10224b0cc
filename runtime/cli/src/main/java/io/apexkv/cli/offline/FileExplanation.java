package io.apexkv.cli.offline;

import io.apexkv.cli.backup.BackupFacts;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.LocalItem;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.store.superblock.SuperblockFiles;
import io.apexkv.kernel.store.wal.ParkedCheck;
import io.apexkv.kernel.store.wal.ParkedHeader;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.SavedKeyspace;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.UnsupportedDiskFormat;
import io.apexkv.server.offline.SnapshotScan;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * What a data file is, and what is in it.
 *
 * @param isIntact whether every byte is as it was written
 */
record FileExplanation(boolean isIntact, Facts facts) {

  /** Of a file that is intact if it has none of these damages. It lists them. */
  static FileExplanation withDamages(List<DamagedRange> damages, Facts facts) {
    List<Facts> rows =
        damages.stream()
            .map(
                damage ->
                    new Facts()
                        .add("offset", damage.offset())
                        .add("bytes", damage.bytes())
                        .add("what", damage.what()))
            .toList();
    return new FileExplanation(damages.isEmpty(), facts.add("damages", rows));
  }

  /**
   * Reads a file.
   *
   * @param rows gets each batch of a log file, or each key of a snapshot
   */
  static FileExplanation of(StoppedFiles files, FileId file, Consumer<Facts> rows) {
    SuperblockFiles superblocks = files.superblock();
    Superblock newest = superblocks.newest();
    if (newest == null && superblocks.otherVersion() != 0) {
      StartRefused other =
          UnsupportedDiskFormat.refusal(files.directory(), superblocks.otherVersion());
      throw new UserMistake(other.problem(), other.remedy());
    }
    if (newest == null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "the superblock has no intact copy that this program can read.",
          "To see what is wrong: ./apex verify DIR.");
    }
    return switch (file.kind()) {
      case SUPERBLOCK -> superblock(file, superblocks.of(file), newest);
      case BALLAST ->
          throw new UserMistake(
              "this file is ballast: it reserves space for the next snapshots, and holds nothing.",
              "Name a superblock, a log file or a snapshot.");
      case WAL -> LogFileExplanation.of(files, newest, file, rows);
      case TABLE -> SsTableExplanation.of(files, newest, file, rows);
      case PARKED -> parked(ParkedCheck.of(newest, files, file));
      case SNAPSHOT -> {
        FileId other = new FileId(FileId.Kind.SNAPSHOT, file.id() ^ 1);
        SnapshotScan scan = new SnapshotScan(files, newest, file);
        boolean isNewest = scan.sequence() > new SnapshotScan(files, newest, other).sequence();
        yield snapshot(scan, isNewest, rows);
      }
    };
  }

  /**
   * Reads and checks a whole backup.
   *
   * @param rows gets each key; null if nobody wants them
   */
  static FileExplanation ofBackup(Path path, @Nullable Consumer<Facts> rows) throws IOException {
    Facts facts = new Facts().add("kind", "backup");
    try (BackupFile backup = BackupFacts.open(path)) {
      facts = BackupFacts.of(backup);
      backup.verify();
      if (rows != null) {
        backup.items((buffer, offset, length) -> rows.accept(item(buffer, offset)));
        List<SavedKeyspace> keyspaces = backup.keyspaces();
        backup.keyspaceItems(
            item -> {
              String name = keyspaces.get(item.keyspace() - 1).settings().name();
              rows.accept(item(item).add("keyspace", name));
            });
      }
      return new FileExplanation(true, facts.add("whole", true));
    } catch (StartRefused refused) {
      facts.add("whole", false).add("problem", refused.problem()).add("advice", refused.remedy());
      return new FileExplanation(false, facts);
    }
  }

  private static FileExplanation superblock(FileId id, SuperblockFile file, Superblock newest) {
    List<Facts> hardStates =
        newest.hardStates().stream()
            .map(
                row ->
                    new Facts()
                        .add("group", row.group())
                        .add("term", row.term())
                        .add("votedFor", row.votedFor())
                        .add("replica", LogFileExplanation.replica(row.life())))
            .toList();
    Facts facts =
        new Facts()
            .add("kind", "superblock")
            .add("formatVersion", newest.version())
            .add("cluster", newest.cluster())
            .add("lineage", Long.toHexString(newest.lineage()))
            .add("node", newest.node())
            .add("bootCounter", newest.bootCounter())
            .add("runsUnsafe", newest.has(Superblock.RUNS_UNSAFE))
            .add("inDoubt", newest.has(Superblock.IN_DOUBT))
            .add("refused", newest.has(Superblock.REFUSED))
            .add("joined", newest.has(Superblock.JOINED))
            .add("voters", servers(newest, false))
            .add("laterServers", servers(newest, true))
            .add("mapCommit", newest.mapCommitIndex())
            .add("groups", newest.groups())
            .add("firstSegment", newest.log().first())
            .add("segments", newest.log().segments())
            .add("logFiles", newest.log().files().stream().map(FileId::id).toList())
            .add("sequence", newest.sequence())
            .add("hardStates", hardStates);
    return withDamages(file.damages(id), facts);
  }

  private static List<Long> servers(Superblock superblock, boolean cameLater) {
    return superblock.voters().stream()
        .filter(voter -> voter.cameLater() == cameLater)
        .map(Superblock.Voter::node)
        .toList();
  }

  /**
   * Explains a snapshot.
   *
   * @param isNewest whether it counts; the other one may be written over, and needs not be whole,
   *     but its sectors must be intact
   */
  private static FileExplanation snapshot(
      SnapshotScan scan, boolean isNewest, Consumer<Facts> rows) {
    SnapshotHeader header = scan.header();
    List<DamagedRange> damages = scan.damagedSectors();
    if (header == null) {
      String state = damages.isEmpty() ? "never finished" : "damaged";
      return withDamages(damages, new Facts().add("kind", "snapshot").add("state", state));
    }
    boolean isLocal = header.group() == Config.LOCAL_GROUP;
    String problem =
        scan.read((buffer, offset, length) -> rows.accept(item(header.group(), buffer, offset)));
    Facts facts =
        new Facts()
            .add("kind", "snapshot")
            .add("newest", isNewest)
            .add("group", header.group())
            .add("index", header.index())
            .add("term", header.term())
            .add("logTime", Instant.ofEpochMilli(header.logTimeMillis()))
            .add("keys", scan.keys())
            .add("keyBytes", header.itemBytes())
            .add("sessions", header.sessions())
            .add("sessionBytes", header.sessionBytes())
            .add("digest", Long.toHexString(header.digest()))
            .add("fetched", header.isFetched())
            .add("whole", problem == null);
    if (!scan.runs().isEmpty()) {
      facts
          .add("runs", scan.runs().runs().size())
          .add("tables", scan.runs().tables().size())
          .add("tableBytes", scan.runs().fileBytes());
    }
    if (isLocal) {
      facts.add("holds", "copies and hints of quorum keyspaces");
    }
    Configuration configuration = header.configuration();
    if (configuration.index() > 0) {
      facts
          .add("configurationIndex", configuration.index())
          .add("replicas", configuration.rows().stream().map(FileExplanation::replica).toList());
    }
    boolean failsAsWhole = problem != null && isNewest && damages.isEmpty();
    return withDamages(failsAsWhole ? List.of(scan.asDamagedWhole()) : damages, facts);
  }

  private static FileExplanation parked(ParkedCheck check) {
    ParkedHeader header = check.header();
    boolean isIntact = check.damages().isEmpty();
    Facts facts = new Facts().add("kind", "parked");
    if (header == null) {
      return withDamages(
          check.damages(), facts.add("state", isIntact ? "never finished" : "damaged"));
    }
    facts
        .add("group", ParkedHeader.group(header.file()))
        .add("replica", LogFileExplanation.replica(header.life()))
        .add("firstIndex", header.firstIndex())
        .add("lastIndex", header.lastIndex())
        .add("termBefore", header.termBefore())
        .add("entryBytes", header.bytes())
        .add("whole", isIntact);
    return withDamages(check.damages(), facts);
  }

  private static Facts replica(Configuration.Row row) {
    return new Facts()
        .add("server", row.server())
        .add("replica", row.replica())
        .add("votes", row.votes())
        .add("votedBefore", row.votedBefore());
  }

  private static Facts item(LocalItem item) {
    Facts facts =
        new Facts()
            .add("keyspace", item.keyspace())
            .add("kind", item.purpose().name().toLowerCase(Locale.ROOT));
    if (Items.isTombstone(item.buffer(), item.item())) {
      return facts.add("removed", true).add("key", item.key());
    }
    return item.purpose() == LocalItem.Purpose.NOTE
        ? facts
        : facts
            .add("written", Instant.ofEpochMilli(item.writtenMillis()))
            .add("tombstone", item.isTombstone())
            .add("valueBytes", item.valueBytes())
            .add("key", item.key());
  }

  static Facts item(long group, ByteBuffer buffer, int item) {
    return group == Config.LOCAL_GROUP ? item(new LocalItem(buffer, item)) : item(buffer, item);
  }

  private static Facts item(ByteBuffer buffer, int item) {
    byte[] key = new byte[Items.keyLength(buffer, item)];
    buffer.get(item + Items.HEADER_BYTES, key);
    if (Items.isTombstone(buffer, item)) {
      return new Facts().add("tombstone", true).add("key", key);
    }
    long expires = Items.expiresAtMillis(buffer, item);
    return new Facts()
        .add("version", Items.changed(buffer, item))
        .add("created", Items.created(buffer, item))
        .add("expires", expires == Items.NEVER ? "never" : Instant.ofEpochMilli(expires))
        .add("valueBytes", Items.valueLength(buffer, item))
        .add("key", key);
  }
}
