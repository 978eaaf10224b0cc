package io.apexkv.etcd.service;

import static io.apexkv.client.core.ReadFrom.ANY_REPLICA;
import static io.apexkv.client.core.ReadFrom.LEADER;
import static io.apexkv.client.core.ReadFrom.STALE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.wire.RevisionAnswer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalReadsTest {

  private static final RangeQuery ALL = RangeQuery.of(KeyInterval.all());

  private final List<SubmittedRequest> sent = new ArrayList<>();
  private final List<Long> revisions = new ArrayList<>();
  private boolean isEnabled = true;
  private final LocalReads reads = new LocalReads(() -> isEnabled);

  private HistoryCalls calls(boolean isSerializable) {
    return new HistoryCalls(
        (request, then) ->
            reads.submit(
                (routed, done) -> sent.add(new SubmittedRequest(routed, done)),
                request,
                isSerializable,
                then),
        1);
  }

  private void range(boolean isSerializable) {
    calls(isSerializable)
        .range(ALL, HistoryCallback.of(result -> revisions.add(result.revision()), _ -> {}));
  }

  private void answer(ReadFrom expected, int status, long revision, long compactRevision) {
    SubmittedRequest request = sent.removeFirst();
    assertEquals(expected, request.request().readFrom());
    ByteBuffer page =
        ByteBuffer.allocate(RevisionAnswer.ROWS_AT)
            .put((byte) status)
            .putLong(revision)
            .putLong(compactRevision);
    request.completion().completed(new Outcome.Value(page.array()));
  }

  @Test
  void aSerializableReadIsNeverOlderThanAnEarlierResponse() {
    range(false);
    answer(ANY_REPLICA, RevisionAnswer.OK, 7, 0);
    range(true);
    answer(STALE, RevisionAnswer.OK, 7, 0);
    calls(false).revoke(1, CallerAuthorizer.ignoreResult());
    answer(LEADER, RevisionAnswer.OK, 8, 0);
    range(true);
    answer(STALE, RevisionAnswer.OK, 7, 0);
    answer(ANY_REPLICA, RevisionAnswer.OK, 8, 0);
    calls(false).compact(8, CallerAuthorizer.ignoreResult());
    answer(LEADER, RevisionAnswer.OK, 8, 8);
    range(true);
    answer(STALE, RevisionAnswer.OK, 8, 0);
    answer(ANY_REPLICA, RevisionAnswer.OK, 9, 8);
    assertEquals(List.of(7L, 7L, 8L, 9L), revisions);
  }

  @Test
  void aLaterPageNeedsReadIndexOnlyIfTheReplicaLacksItsRevision() {
    calls(false).streamAgain(ALL, 5, _ -> {}, CallerAuthorizer.ignoreResult());
    answer(STALE, RevisionAnswer.OK, 5, 0);
    calls(false).streamAgain(ALL, 6, _ -> {}, CallerAuthorizer.ignoreResult());
    answer(STALE, RevisionAnswer.FUTURE, 5, 0);
    answer(ANY_REPLICA, RevisionAnswer.OK, 6, 0);
    assertEquals(List.of(), sent);
  }

  @Test
  void leasesAndOlderClustersAreReadAtTheLeader() {
    calls(true).leases(CallerAuthorizer.ignoreResult());
    answer(LEADER, RevisionAnswer.OK, 1, 0);
    isEnabled = false;
    range(true);
    answer(LEADER, RevisionAnswer.OK, 1, 0);
  }

  @Test
  void theFirstSerializableReadOfAProcessIsLinearizable() {
    calls(false).streamAgain(ALL, 5, _ -> {}, CallerAuthorizer.ignoreResult());
    answer(STALE, RevisionAnswer.OK, 5, 0);
    range(true);
    answer(ANY_REPLICA, RevisionAnswer.OK, 9, 0);
    range(true);
    answer(STALE, RevisionAnswer.OK, 9, 0);
    assertEquals(List.of(9L, 9L), revisions);
  }
}
