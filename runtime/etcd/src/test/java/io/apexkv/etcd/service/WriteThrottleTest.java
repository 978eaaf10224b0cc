package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryFailure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
  private static final int MIB = 1 << 20;
  private static final int FITTING = WriteThrottle.MAX_IN_FLIGHT_BYTES / MIB;

  private final List<Completion> sent = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private boolean watchesLag;
  private long millisLeft = Long.MAX_VALUE;
  private final WriteThrottle queue =
      new WriteThrottle((_, completion) -> sent.add(completion), () -> watchesLag);

  private void write(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      queue.submit(ClientRequest.history(true, true, bytes), outcomes::add, () -> millisLeft);
    }
  }

  private void tick(int count) {
    for (int i = 0; i < count; i++) {
      queue.tick();
    }
  }

  @Test
  void eachAnswerMakesRoomForAnotherLargeValue() {
    write(FITTING + 2, MIB);
    assertEquals(FITTING, sent.size());

    Outcome answer = new Outcome.Unknown("TIMEOUT: no answer");
    sent.getFirst().completed(answer);
    assertEquals(List.of(answer), outcomes);
    assertEquals(FITTING + 1, sent.size());
  }

  @Test
  void aWriteThatFindsNoRoomIsRefusedAndNeverSent() {
    write(FITTING + 1, MIB);
    tick(WriteThrottle.MAX_TICKS - 1);
    assertEquals(List.of(), outcomes);

    tick(1);
    String message = ((Outcome.Failed) outcomes.getFirst()).message();
    assertEquals(
        EtcdErrors.TOO_MANY_REQUESTS,
        EtcdErrors.of(new HistoryFailure(HistoryFailure.Reason.FAILED, message, 0, 0)));
    sent.getFirst().completed(new Outcome.Unknown("TIMEOUT: no answer"));
    assertEquals(FITTING, sent.size());
  }

  @Test
  void aWriteThatHasWaitedForMostOfItsTimeYieldsToAYoungerOne() {
    write(FITTING + 1, MIB);
    tick(30);
    write(1, 100);
    assertEquals(FITTING, sent.size());

    millisLeft = 900;
    Outcome answer = new Outcome.Unknown("TIMEOUT: no answer");
    sent.getFirst().completed(answer);
    assertEquals(2, outcomes.size());
    assertInstanceOf(Outcome.Failed.class, outcomes.getLast());
    assertEquals(FITTING + 1, sent.size());
  }

  @Test
  void writersWaitUntilTheWatchesHaveCaughtUp() {
    watchesLag = true;
    write(3, 100);
    tick(1);
    assertEquals(0, sent.size());

    watchesLag = false;
    queue.drain();
    assertEquals(3, sent.size());
  }

  @Test
  void aWriteIsNotSentAfterItsCallerHasLeft() {
    watchesLag = true;
    write(1, 100);
    millisLeft = 0;
    tick(WriteThrottle.TICKS_FOR_WATCHES);
    assertEquals(0, sent.size());
  }

  @Test
  void watchesThatNeverCatchUpOnlyDelayAWrite() {
    watchesLag = true;
    write(1, 100);
    tick(WriteThrottle.TICKS_FOR_WATCHES - 1);
    write(1, 100);
    assertEquals(0, sent.size());

    tick(1);
    assertEquals(1, sent.size());
  }
}
