package io.apexkv.cli.backup;

import io.apexkv.admin.NodeConnection;
import io.apexkv.cli.backup.BackupSources.SourceFailed;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.backup.CutSearch;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Runs {@link CutSearch}es against a cluster's leaders until one succeeds. */
final class CutFinder {
  private static final Duration DRAIN_POLL_PAUSE = Duration.ofMillis(1);
  private static final Duration CONFIRM_POLL_PAUSE = Duration.ofMillis(10);

  /** Between two attempts, writes run for this many times the maximum pause. */
  private static final int BACKOFF_FACTOR = 3;

  /**
   * The position of each group, in group order, and the time of the cut by this machine's clock.
   */
  record Cut(List<LeaderPosition> positions, Instant time) {}

  private final BackupSources sources;
  private final int groups;
  private final int maxPauseMillis;
  private long longestPauseNanos;

  CutFinder(BackupSources sources, int groups, int maxPauseMillis) {
    this.sources = sources;
    this.groups = groups;
    this.maxPauseMillis = maxPauseMillis;
  }

  /** An upper bound for the longest pause of all attempts. */
  long longestPauseMillis() {
    return Math.min(maxPauseMillis, Math.ceilDiv(longestPauseNanos, 1_000_000));
  }

  Cut find() throws IOException {
    return sources.retry(
        "find a consistent cut of all groups",
        "Check with 'apex status' that every group has a leader. If the cluster is overloaded or"
            + " distant, raise --max-pause.",
        this::attempt);
  }

  private Cut attempt() throws SourceFailed {
    List<NodeConnection> leaders = new ArrayList<>();
    try {
      ClusterDescription cluster = sources.describe();
      for (ClusterDescription.Member member : cluster.members()) {
        if (cluster.groups().stream().anyMatch(group -> group.leader() == member.node())) {
          leaders.add(
              sources.connect(
                  member.node() == cluster.node() ? sources.address() : member.address()));
        }
      }
      return search(leaders);
    } catch (IOException failed) {
      throw new SourceFailed("a leader did not answer: " + failed.getMessage());
    } finally {
      leaders.forEach(BackupSources::discard);
    }
  }

  private Cut search(List<NodeConnection> leaders) throws SourceFailed, IOException {
    CutSearch search = new CutSearch(groups, maxPauseMillis);
    collect(search, leaders);
    Instant time = Instant.now();
    long beganNanos = System.nanoTime();
    try {
      while (search.pauseMillis() > 0) {
        LockSupport.parkNanos(DRAIN_POLL_PAUSE.toNanos());
        collect(search, leaders);
      }
      if (search.needsCollect()) {
        collect(search, leaders); // resumes the writes
      }
    } finally {
      longestPauseNanos = Math.max(longestPauseNanos, System.nanoTime() - beganNanos);
    }
    while (search.needsCollect()) {
      LockSupport.parkNanos(CONFIRM_POLL_PAUSE.toNanos());
      collect(search, leaders);
    }
    List<LeaderPosition> cut = search.cut();
    if (cut == null) {
      LockSupport.parkNanos(Duration.ofMillis(maxPauseMillis).toNanos() * BACKOFF_FACTOR);
      throw new SourceFailed(search.problem());
    }
    return new Cut(cut, time);
  }

  private static void collect(CutSearch search, List<NodeConnection> leaders)
      throws SourceFailed, IOException {
    ByteBuffer payload = ByteBuffer.allocate(Long.BYTES).putLong(0, search.pauseMillis());
    for (NodeConnection leader : leaders) {
      leader.send(ClientCommand.PAUSE_WRITES, payload);
    }
    List<LeaderPosition> rows = new ArrayList<>();
    for (NodeConnection leader : leaders) {
      NodeConnection.AnswerFrame answer = leader.receive();
      if (answer.code() != ClientAnswer.POSITIONS) {
        throw new SourceFailed(answer.message());
      }
      rows.addAll(LeaderPosition.decode(answer.payload()));
    }
    search.collected(System.nanoTime(), rows);
  }
}
