package io.apexkv.cli.backup;

import io.apexkv.cli.backup.BackupSources.SourceFailed;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.server.backup.BackupHeader;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Copies a snapshot of each group into a backup. First the leaders confirm with a majority how far
 * their logs are committed. After that any node can give a snapshot that reaches so far. A {@link
 * PointInTimeBackup} then brings several groups to one moment.
 */
final class BackupRun {

  private static final int PIECE_BYTES = Sectors.payloadCapacity(256 << 10);
  private static final Duration POLL_PAUSE = Duration.ofMillis(2);

  /** A snapshot that a node has, and its number there. */
  private record OfferedSnapshot(long number, SnapshotHeader header, Instant offered) {}

  /**
   * How the groups were saved.
   *
   * @param isPointInTime whether they show one moment
   * @param pauseMillis the longest pause of writes; 0 if there was none
   */
  record Consistency(boolean isPointInTime, long pauseMillis, boolean foundNoCut) {}

  private final BackupSources sources;
  private final BackupWriter writer;
  private final ProgressLine progress;
  private int groups;
  private long clientKind;
  private Instant began = Instant.EPOCH;
  private long copiedBytes;

  // Of the group at hand.
  private long fetchedBytes;
  private LongSupplier totalBytes = () -> 0;

  BackupRun(BackupSources sources, BackupWriter writer, ProgressLine progress) {
    this.sources = sources;
    this.writer = writer;
    this.progress = progress;
  }

  /**
   * Writes the header and all groups. So many quorum keyspaces and bytes of users must follow.
   *
   * @param maxPauseMillis 0 to save each group at its own moment
   * @param needsCut whether to fail if no cut is found, instead of saving each group on its own
   */
  Consistency run(
      Instant began,
      int keyspaces,
      int usersBytes,
      Policy policy,
      int maxPauseMillis,
      boolean needsCut)
      throws IOException {
    this.began = began;
    clientKind = maxPauseMillis > 0 ? SnapshotOffer.POINT_IN_TIME : SnapshotOffer.TAKES_TABLES;
    ClusterDescription cluster = sources.retry("reach the cluster", sources::describe);
    groups = cluster.placement().partitions();
    if (!cluster.placement().equals(Placement.dealt(groups))) {
      throw new UserMistake(
          "the cluster has other groups than 1 to " + groups + ", which this version can't save.",
          "Run the version of ApexKV that the nodes run.");
    }
    writer.begin(
        new BackupHeader(
            new ClusterId(cluster.clusterHigh(), cluster.clusterLow()),
            began,
            groups,
            keyspaces,
            usersBytes,
            policy));
    long[] indexes = new long[groups];
    for (int i = 0; i < groups; i++) {
      int group = i + 1;
      indexes[i] = sources.retry("reach a leader of group " + group, () -> readIndex(group));
    }
    PointInTimeBackup.SnapshotCopier copier =
        (group, index, output) ->
            copiedBytes += sources.retry("copy group " + group, () -> copy(group, index, output));
    CutFinder finder = new CutFinder(sources, groups, maxPauseMillis);
    if (groups > 1 && maxPauseMillis > 0) {
      try (var backup = new PointInTimeBackup(indexes, sources, writer, progress, copier)) {
        UserMistake noCut = backup.run(finder, began);
        if (noCut == null) {
          return new Consistency(true, finder.longestPauseMillis(), false);
        }
        if (needsCut) {
          throw noCut;
        }
      }
      clientKind = SnapshotOffer.TAKES_TABLES;
    }
    for (int group = 1; group <= groups; group++) {
      copier.copy(group, indexes[group - 1], new FileOutput());
    }
    return new Consistency(
        groups == 1, finder.longestPauseMillis(), groups > 1 && maxPauseMillis > 0);
  }

  /** Writes a snapshot straight into the backup. */
  private final class FileOutput implements GroupBackup.Output {
    @Override
    public void begin() throws IOException {
      writer.beginGroup();
    }

    @Override
    public void add(ByteBuffer piece) throws IOException {
      writer.add(piece);
    }

    @Override
    public boolean end(SnapshotHeader header, Instant offered) throws IOException {
      return writer.endGroup(header, Duration.between(began, offered));
    }
  }

  private long readIndex(int group) throws SourceFailed {
    progress.showBar(0, 1, "asking the leader of group " + group);
    ByteBuffer answer = sources.ask(ClientCommand.READ_INDEX, ClientAnswer.INDEX, group);
    if (answer == null || answer.limit() < Long.BYTES) {
      throw new SourceFailed("its answer has no index");
    }
    return answer.getLong();
  }

  /**
   * Returns the bytes of the group. It tries twice: a node that was writing a snapshot already
   * replaces the offered one, but then it keeps the new one.
   */
  private long copy(int group, long index, GroupBackup.Output output)
      throws SourceFailed, IOException {
    for (int attempt = 0; attempt < 2; attempt++) {
      OfferedSnapshot offered = awaitSnapshot(group, index);
      SnapshotHeader written = fetch(group, offered, output);
      if (written != null) {
        return written.payloadBytes();
      }
    }
    throw new SourceFailed(
        "it replaces its snapshots faster than they are copied; use a faster network, or raise its"
            + " --log-budget");
  }

  private OfferedSnapshot awaitSnapshot(int group, long index) throws SourceFailed {
    for (Deadline deadline = sources.deadline(); !deadline.hasPassed(); ) {
      ByteBuffer offer =
          sources.ask(ClientCommand.SAVE_SNAPSHOT, ClientAnswer.SNAPSHOT, group, index, clientKind);
      if (offer != null) {
        SnapshotHeader header =
            offer.limit() < SnapshotOffer.SNAPSHOT_BYTES
                ? null
                : SnapshotHeader.decode(offer, SnapshotOffer.HEADER_AT);
        if (header == null || header.group() != group || header.index() < index) {
          throw new SourceFailed("it offers another snapshot than the one that was asked for");
        }
        return new OfferedSnapshot(SnapshotOffer.sequence(offer, 0), header, Instant.now());
      }
      show(group, 0, "the node saves it");
      LockSupport.parkNanos(POLL_PAUSE.toNanos());
    }
    throw new SourceFailed("it did not save the group in time; raise --timeout");
  }

  /** Returns what the backup has of the group; null if the node has the snapshot no more. */
  private @Nullable SnapshotHeader fetch(
      int group, OfferedSnapshot offered, GroupBackup.Output output)
      throws SourceFailed, IOException {
    fetchedBytes = 0;
    try (GroupBackup copy =
        new GroupBackup(
            offered.header(),
            writer.directory(),
            output,
            (sequence, offset) -> piece(group, sequence, offset))) {
      totalBytes = copy::totalBytes;
      SnapshotHeader written = copy.copy(offered.number());
      if (written != null && !output.end(written, offered.offered())) {
        throw new SourceFailed("its snapshot arrived with a wrong checksum");
      }
      return written;
    }
  }

  private @Nullable ByteBuffer piece(int group, long sequence, long offset) throws SourceFailed {
    ByteBuffer piece =
        sources.ask(
            ClientCommand.FETCH_SNAPSHOT, ClientAnswer.PIECE, group, sequence, offset, PIECE_BYTES);
    if (piece == null || !piece.hasRemaining()) {
      return null;
    }
    fetchedBytes += piece.remaining();
    show(
        group,
        Amounts.percent(fetchedBytes, totalBytes.getAsLong()),
        Amounts.bytes(copiedBytes + fetchedBytes));
    return piece;
  }

  private void show(int group, int percent, String text) {
    progress.showBar(
        100L * (group - 1) + percent,
        100L * groups,
        "group " + group + " of " + groups + ", " + text);
  }
}
