package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.kernel.wire.RevisionAnswer;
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
    reads.submit(ClientRequest.history(false, false, 1), outcomes::add);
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
  void aLaggingReplicaDoesNotCallARevisionFuture() {
    reads.tick(true);
    read();
    answer(0, RevisionAnswer.FUTURE);
    assertEquals(List.of(new Outcome.Failed("NO_LEADER: the replica is behind")), outcomes);
  }
}
