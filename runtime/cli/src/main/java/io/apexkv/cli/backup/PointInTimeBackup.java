package io.apexkv.cli.backup;

import io.apexkv.cli.backup.BackupSources.SourceFailed;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.backup.ChangeStreamReader.Capture;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.ItemSnapshotWriter;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Saves all groups as of one moment. It captures each group's changes and copies its snapshot,
 * finds a consistent cut, and rolls the snapshots forward to it. A group whose capture is lost is
 * copied again.
 */
final class PointInTimeBackup implements Closeable {
  private static final int MAX_PASSES = 5;
  private static final Duration POLL_PAUSE = Duration.ofMillis(5);

  /** Copies a snapshot that includes a version. */
  interface SnapshotCopier {
    void copy(int group, long version, GroupBackup.Output output) throws IOException;
  }

  /** A group's capture on one node. */
  private record Source(ChangeFetcher fetcher, Capture capture) {
    long version() {
      return fetcher.read(capture::version);
    }

    boolean isLost() {
      return fetcher.read(capture::isLost);
    }
  }

  private final BackupSources nodes;
  private final BackupWriter writer;
  private final ProgressLine progress;
  private final SnapshotCopier copier;

  /** By address. */
  private final Map<String, ChangeFetcher> fetchers = new TreeMap<>();

  // By group, less 1.
  private final long[] readIndexes;
  private final GroupSpool[] spools;
  private final Source[] sources;

  private String problem = "";

  PointInTimeBackup(
      long[] readIndexes,
      BackupSources nodes,
      BackupWriter writer,
      ProgressLine progress,
      SnapshotCopier copier) {
    this.readIndexes = readIndexes;
    this.nodes = nodes;
    this.writer = writer;
    this.progress = progress;
    this.copier = copier;
    spools = new GroupSpool[readIndexes.length];
    sources = new Source[readIndexes.length];
  }

  /** Writes all groups and returns null, or writes nothing and returns why there is no cut. */
  @Nullable
  UserMistake run(CutFinder finder, Instant began) throws IOException {
    for (int pass = 0; pass < MAX_PASSES; pass++) {
      for (int i = 0; i < sources.length; i++) {
        if (sources[i] == null) {
          copy(i);
        }
      }
      if (!dropLostGroups()) {
        progress.showBar(1, 1, "finding a consistent cut");
        CutFinder.Cut cut;
        try {
          cut = finder.find();
        } catch (UserMistake noCut) {
          return noCut;
        }
        if (awaitChanges(cut)) {
          write(cut, began);
          return null;
        }
        dropLostGroups();
      }
    }
    return new UserMistake(
        ExitCodes.FAILED,
        "can't capture the writes during the backup, so no backup was written. " + problem + ".",
        "Check with 'apex status'. Use a faster network or disk, or a time with fewer writes.");
  }

  private void copy(int i) throws IOException {
    int group = i + 1;
    GroupSpool spool = new GroupSpool(writer.directory());
    spools[i] = spool;
    sources[i] = nodes.retry("capture the changes of group " + group, () -> capture(group, spool));
    copier.copy(group, sources[i].version(), spool);
  }

  private Source capture(int group, GroupSpool spool) throws SourceFailed, IOException {
    String address = nodes.address();
    ChangeFetcher fetcher = fetchers.get(address);
    if (fetcher == null || fetcher.endReason() != null) {
      fetcher = new ChangeFetcher(address, nodes.connect(address));
      fetchers.put(address, fetcher);
    }
    return new Source(fetcher, fetcher.capture(group, readIndexes[group - 1], spool));
  }

  /** Returns whether any capture was lost. The next pass begins at another node. */
  private boolean dropLostGroups() throws IOException {
    boolean isAnyLost = false;
    for (int i = 0; i < sources.length; i++) {
      if (sources[i].isLost()) {
        ChangeFetcher fetcher = sources[i].fetcher;
        problem =
            fetcher.address()
                + ": "
                + Objects.requireNonNullElse(
                    fetcher.endReason(), "it replaced its replica of group " + (i + 1));
        nodes.leave(fetcher.address());
        spools[i].close();
        sources[i] = null;
        isAnyLost = true;
      }
    }
    return isAnyLost;
  }

  /** Waits until all changes up to the cut have arrived; false if a capture is lost first. */
  private boolean awaitChanges(CutFinder.Cut cut) {
    Deadline deadline = nodes.deadline();
    for (int i = 0; i < sources.length; i++) {
      Source source = sources[i];
      long version = cut.positions().get(i).version();
      if (spools[i].snapshotVersion() > version) { // possible with unsafe durability
        source.fetcher.end("group " + (i + 1) + " has lost writes");
        return false;
      }
      while (source.version() < version) {
        if (source.isLost()) {
          return false;
        }
        if (!deadline.pause(POLL_PAUSE)) {
          source.fetcher.end("its replica of group " + (i + 1) + " lags");
        }
      }
    }
    return true;
  }

  private void write(CutFinder.Cut cut, Instant began) throws IOException {
    for (ChangeFetcher fetcher : fetchers.values()) {
      fetcher.close();
      fetcher.endReason(); // throws if a spool is incomplete
    }
    ItemSnapshotWriter out = new ItemSnapshotWriter(writer);
    for (int i = 0; i < spools.length; i++) {
      LeaderPosition at = cut.positions().get(i);
      progress.showBar(i, spools.length, "writing group " + at.group() + " of " + spools.length);
      out.beginGroup();
      spools[i].rollForward(at.version(), out);
      out.endGroup(
          at.group(),
          at.version(),
          at.term(),
          at.logTimeMillis(),
          Duration.between(began, cut.time()));
      spools[i].close();
    }
  }

  @Override
  public void close() throws IOException {
    fetchers.values().forEach(ChangeFetcher::close);
    for (GroupSpool spool : spools) {
      if (spool != null) {
        spool.close();
      }
    }
  }
}
