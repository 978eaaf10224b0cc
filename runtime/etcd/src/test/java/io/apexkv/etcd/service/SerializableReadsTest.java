package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SerializableReadsTest {
  private final List<SubmittedRequest> sent = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final SerializableReads reads =
      new SerializableReads(
          (request, then) -> sent.add(new SubmittedRequest(request, then)), () -> "replica:1");

  private void read() {
    reads.submit(
        ClientRequest.history(false, false, RevisionRequest.CLAUSE_AT + RevisionClause.FIXED_BYTES),
        outcomes::add);
  }

  private void answer(int request, int status) {
    sent.get(request).completion().completed(new Outcome.Value(new byte[] {(byte) status}));
  }

  @Test
  void aReadInFlightMovesToTheReplicaAndCompletesOnce() {
    read();
    reads.tick(true);
    reads.tick(false);
    read();
    assertEquals(
        List.of(ReadFrom.LEADER, ReadFrom.STALE, ReadFrom.LEADER),
        sent.stream().map(each -> each.request().readFrom()).toList());
    answer(1, RevisionAnswer.OK);
    answer(0, RevisionAnswer.OK);
    assertEquals(1, outcomes.size());
  }

  @Test
  void aWatchReadsTheReplicaOnlyForChangesThatTheReplicaHas() {
    reads.tick(true);
    List<String> results = new ArrayList<>();
    HistoryCallback<ChangeBatch> note =
        HistoryCallback.of(_ -> results.add("a batch"), failure -> results.add(failure.message()));
    for (int revision : List.of(5, 6)) {
      new HistoryCalls(reads::submit, 1).changes(KeyInterval.all(), revision, false).next(0, note);
      byte[] page =
          ByteBuffer.allocate(RevisionAnswer.ROWS_AT)
              .putLong(RevisionAnswer.REVISION_AT, 5)
              .array();
      sent.getLast().completion().completed(new Outcome.Value(page));
    }
    assertEquals(List.of("a batch", "NO_LEADER: the replica is behind"), results);
    new HistoryCalls(reads::submit, 1).changes(KeyInterval.all(), 6, false).next(500, note);
    assertEquals(ReadFrom.LEADER, sent.getLast().request().readFrom(), "a long poll");
  }

  @Test
  void aLaggingReplicaDoesNotCallARevisionFuture() {
    reads.tick(true);
    read();
    answer(0, RevisionAnswer.FUTURE);
    assertEquals(List.of(new Outcome.Failed("NO_LEADER: the replica is behind")), outcomes);
  }
}
