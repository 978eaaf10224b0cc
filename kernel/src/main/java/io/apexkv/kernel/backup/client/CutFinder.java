package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.CutSearch;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.backup.client.BackupNetwork.Connection;
import io.apexkv.kernel.backup.client.BackupNetwork.Response;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs {@link CutSearch}es against a cluster's leaders, one at a time. Each search that finds no
 * cut doubles the next one's pause, up to a maximum.
 */
public final class CutFinder {
  private static final long MILLI = 1_000_000;
  private static final long DRAIN_POLL_NANOS = MILLI;
  private static final long CONFIRM_POLL_NANOS = 10 * MILLI;

  /** Between two searches, writes run for this many times the last pause. */
  private static final int BACKOFF_FACTOR = 3;

  /** The position of each group, in group order, and the time at which the pause began. */
  public record Cut(List<LeaderPosition> positions, long atNanos) {}

  private final BackupNetwork network;
  private final int groups;
  private final int maxPauseMillis;
  private final Consumer<Cut> found;
  private final Consumer<String> failed;
  private int pauseMillis;
  private long longestPauseNanos;

  /** Each search ends in one of the callbacks. {@code failed} gets the reason. */
  public CutFinder(
      BackupNetwork network,
      int groups,
      int maxPauseMillis,
      Consumer<Cut> found,
      Consumer<String> failed) {
    this.network = network;
    this.groups = groups;
    this.maxPauseMillis = maxPauseMillis;
    this.found = found;
    this.failed = failed;
    pauseMillis = Math.min(maxPauseMillis, WritePause.DEFAULT_MILLIS);
  }

  /** An upper bound for the longest pause of all searches. */
  long longestPauseMillis() {
    return Math.min(pauseMillis, Math.ceilDiv(longestPauseNanos, MILLI));
  }

  /** Starts a search among the leaders that one node knows. */
  public void search(String address) {
    Connection node = network.connect(address);
    node.ask(
        ClientCommand.DESCRIBE,
        response -> {
          node.close();
          boolean isDescription = response.code() == ClientAnswer.DESCRIPTION;
          List<String> leaders =
              isDescription ? network.leadersIn(response.payload(), address) : null;
          if (leaders == null) {
            failed.accept(response.message());
          } else {
            new Search(leaders).collect();
          }
        });
  }

  private final class Search {
    private final CutSearch search = new CutSearch(groups, pauseMillis);
    private final TreeMap<String, Connection> leaders = new TreeMap<>();

    // Of the collect in flight.
    private final List<LeaderPosition> rows = new ArrayList<>();
    private int unanswered;
    private @Nullable String problem;

    /** From the first collect that pauses writes until the one that resumes them has ended. */
    private boolean isPaused;

    private long pausedAtNanos;

    Search(List<String> addresses) {
      addresses.forEach(address -> leaders.computeIfAbsent(address, network::connect));
    }

    void collect() {
      rows.clear();
      unanswered = leaders.size();
      leaders.forEach(
          (address, leader) ->
              leader.ask(
                  ClientCommand.PAUSE_WRITES,
                  response -> receive(address, response),
                  search.pauseMillis()));
      if (leaders.isEmpty()) {
        collected();
      }
    }

    private void receive(String address, Response response) {
      if (response.code() == ClientAnswer.POSITIONS) {
        rows.addAll(LeaderPosition.decode(response.payload()));
      } else if (problem == null) {
        String lead = response.code() == Response.LOST ? "a leader did not answer: " : "";
        problem = lead + response.problemAt(address);
      }
      if (--unanswered == 0) {
        collected();
      }
    }

    private void collected() {
      if (isPaused) {
        longestPauseNanos = Math.max(longestPauseNanos, network.nowNanos() - pausedAtNanos);
        isPaused = search.pauseMillis() > 0;
      }
      if (problem != null) {
        leaders.values().forEach(Connection::close);
        failed.accept(problem);
        return;
      }
      search.collected(network.nowNanos(), rows);
      if (!search.needsCollect()) {
        end(search.cut());
      } else if (search.pauseMillis() > 0) {
        pausedAtNanos = isPaused ? pausedAtNanos : network.nowNanos();
        isPaused = true;
        network.after(DRAIN_POLL_NANOS, this::collect);
      } else if (isPaused) {
        collect(); // resumes the writes
      } else {
        network.after(CONFIRM_POLL_NANOS, this::collect);
      }
    }

    private void end(@Nullable List<LeaderPosition> cut) {
      leaders.values().forEach(Connection::close);
      if (cut == null) {
        long backoffNanos = pauseMillis * MILLI * BACKOFF_FACTOR;
        pauseMillis = Math.min(maxPauseMillis, 2 * pauseMillis);
        network.after(backoffNanos, () -> failed.accept(search.problem()));
      } else {
        found.accept(new Cut(cut, pausedAtNanos));
      }
    }
  }
}
