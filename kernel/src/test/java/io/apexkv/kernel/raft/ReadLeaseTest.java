package io.apexkv.kernel.raft;

import static io.apexkv.kernel.raft.TestNode.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ReadLeaseMode;
import org.junit.jupiter.api.Test;

/** When a leader may answer reads alone (thesis, 6.4.1). */
class ReadLeaseTest {

  private static ReadLease heldSinceZero() {
    ReadLease lease = new ReadLease(ReadLeaseMode.USED);
    lease.began(0, 5);
    lease.confirmed(5);
    assertTrue(lease.holds(0));
    return lease;
  }

  @Test
  void itCountsFromTheBeginningOfTheRoundThatWasAnswered() {
    ReadLease lease = heldSinceZero();
    lease.began(30 * MILLI, 6);
    lease.began(40 * MILLI, 7);
    lease.confirmed(5);
    assertEquals(80 * MILLI, lease.endNanos());
    lease.confirmed(6);
    assertEquals(110 * MILLI, lease.endNanos());
  }

  @Test
  void itEndsIfTheNewVotersHaveNoMajorityThatPromised() {
    ReadLease lease = heldSinceZero();
    lease.confirmed(4);
    assertFalse(lease.holds(0));
  }

  @Test
  void afterAHandOverNoLateAnswerRenewsItUntilTheNextTerm() {
    ReadLease lease = heldSinceZero();
    lease.began(MILLI, 6);
    lease.giveUp();
    lease.confirmed(6);
    assertFalse(lease.holds(MILLI));
    assertFalse(lease.isUsed());
    lease.stepDown();
    assertTrue(lease.isUsed());
  }
}
