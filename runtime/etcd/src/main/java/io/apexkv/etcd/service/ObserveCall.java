package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HubWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One etcd Election.Observe stream: reports each leader, and each value that it proclaims. */
final class ObserveCall implements HubWatch.Listener {

  private final EtcdCall<LeaderResponse> call;
  private final KeyInterval candidates;

  /** Whether it follows a leader's key. Else it waits for the first candidate. */
  private boolean hasLeader;

  private boolean isWatching;

  private ObserveCall(EtcdCall<LeaderResponse> call, KeyInterval candidates) {
    this.call = call;
    this.candidates = candidates;
  }

  static void begin(LeaderRequest request, EtcdCall<LeaderResponse> call) {
    new ObserveCall(call, ElectionCandidate.keysOf(request.getName())).readLeaderAt(0);
  }

  /** Reads at a revision, so as not to miss a leader that has resigned since; 0 is the newest. */
  private void readLeaderAt(long revision) {
    isWatching = false;
    RangeQuery query = RangeQuery.of(candidates).at(revision);
    Consumer<RangeResult> next =
        found -> {
          call.memory.releaseAnswers();
          if (call.output.isReady()) {
            follow(found, revision == 0 ? found.revision() : revision);
          } else {
            call.output.whenReady(() -> readLeaderAt(revision));
          }
        };
    Consumer<HistoryFailure> otherwise =
        failure -> {
          if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
            readLeaderAt(0);
          } else {
            call.fail(failure);
          }
        };
    call.later(() -> call.keyspace().range(query, HistoryCallback.of(next, otherwise)));
  }

  private void follow(RangeResult found, long revision) {
    CallAccess.Needs needs = call.access.requireWatch(candidates);
    Optional<KeyVersion> leader = ElectionService.oldest(found.versions());
    KeyInterval watched = leader.map(version -> KeyInterval.of(version.key())).orElse(candidates);
    hasLeader = leader.isPresent();
    isWatching = true;
    call.output
        .openStream(needs, _ -> {})
        .watch(new HubWatch.Query(watched, revision + 1, false, false), this);
    leader.ifPresent(version -> call.send(ElectionService.leaderReply(call, revision, version)));
  }

  @Override
  public void changed(List<KeyChange> changes, long complete) {
    for (int i = 0; isWatching && i < changes.size(); i++) {
      KeyVersion version = changes.get(i).version();
      if (hasLeader && !version.isDeletion()) {
        call.send(ElectionService.leaderReply(call, version.revision(), version));
      } else {
        readLeaderAt(version.revision());
      }
    }
  }

  @Override
  public void ended(HistoryFailure failure) {
    if (isWatching) {
      readLeaderAt(0);
    }
  }
}
