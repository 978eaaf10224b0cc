package io.apexkv.kernel.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.raft.LogDisk;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** The log in memory: terms, hashes, truncation, and what stays in the tail. */
class RaftLogTest {

  private final EntryTail tail = new EntryTail(new HeapMemory(2), 2L * HeapMemory.CHUNK_BYTES);
  private final RaftLog log = new RaftLog(1, tail, DurabilityMode.DURABLE);

  RaftLogTest() {
    tail.pins(log::lowestPinned);
  }

  private boolean add(long term, int payloadBytes) {
    ByteBuffer payload = ByteBuffer.allocate(payloadBytes);
    return log.append(term, 0, new Proposal().set(EntryCodec.COMMAND, payload, 0, payloadBytes));
  }

  private void allDurable() {
    log.recoveredToEnd();
  }

  @Test
  void entriesThatHaveLeftMemoryStillCountAsUnapplied() {
    int entryBytes = EntryCodec.HEADER_BYTES + 10_000;
    for (int i = 0; i < 100; i++) {
      assertTrue(add(1, 10_000));
      allDurable();
    }
    assertEquals(100L * entryBytes, log.unappliedBytes(100));
    log.commitTo(100);
    log.appliedTo(50);
    assertEquals(100L * entryBytes, log.unappliedBytes(100), "too many, but never too few");
    log.appliedTo(98);
    assertEquals(2L * entryBytes, log.unappliedBytes(100));
  }

  @Test
  void entriesBeforeTheSnapshotOfABootDoNotCount() {
    log.expectSnapshot(60);
    for (int i = 0; i < 100; i++) {
      assertTrue(add(1, 10_000));
      allDurable();
    }
    assertEquals(Long.MAX_VALUE, log.unappliedBytes(100), "it is not loaded");
    log.commitTo(60);
    log.appliedTo(60);
    assertEquals(40L * (EntryCodec.HEADER_BYTES + 10_000), log.unappliedBytes(100));
  }

  @Property(tries = 200)
  void theTermAtEveryIndexIsWhatWasAppended(
      @ForAll @Size(min = 1, max = 60) int[] steps,
      @ForAll @IntRange(min = 1, max = 60) int cut,
      @ForAll @IntRange(max = 60) int forget) {
    TermRuns runs = new TermRuns();
    long[] terms = new long[steps.length + 1];
    for (int i = 1; i <= steps.length; i++) {
      terms[i] = terms[i - 1] + Math.floorMod(steps[i - 1], 3);
      runs.append(terms[i]);
    }
    int last = Math.min(cut, steps.length);
    runs.truncateFrom(last + 1);
    int begin = Math.min(forget, last);
    runs.forgetTo(begin);
    assertEquals(terms[last], runs.lastTerm());
    assertEquals(-1, runs.termAt(last + 1));
    assertEquals(-1, runs.termAt(begin - 1));
    for (int bound = 0; bound <= last + 1; bound++) {
      for (long term = 0; term <= terms[last] + 1; term++) {
        int expected = Math.min(bound, last);
        while (expected > begin && terms[expected] > term) {
          expected--;
        }
        assertEquals(expected, runs.lastIndexAtMost(bound, term));
      }
      if (bound >= begin && bound <= last) {
        assertEquals(terms[bound], runs.termAt(bound));
      }
    }
  }

  @Test
  void whatIsDurableMakesRoomAndWhatIsNotStays() {
    int count = 0;
    while (count < 100 && add(1, 4000)) {
      count++;
    }
    assertEquals(32, count, "sixteen in each of two chunks");
    assertTrue(log.isInTail(1));
    allDurable();
    assertTrue(add(1, 4000));
    assertFalse(log.isInTail(16));
    assertTrue(log.isInTail(17));
    EntryRef entry = new EntryRef();
    assertFalse(log.entry(16, entry));
    assertTrue(log.entry(33, entry));
    assertEquals(1, log.termAt(5), "its term is known all the same");
    assertEquals(-1, log.entryChecksum(16));
    assertNotEquals(-1, log.entryChecksum(17));
  }

  @Test
  void aTruncationMayReachWhatHasLeftMemory() {
    for (int i = 0; i < 60; i++) {
      assertTrue(add(1, 4000));
      allDurable();
    }
    log.truncateFrom(10);
    assertEquals(9, log.lastIndex());
    assertEquals(9, log.durableIndex());
    assertTrue(add(2, 10));
    EntryRef entry = new EntryRef();
    assertTrue(log.entry(10, entry));
    assertFalse(log.isInTail(11));
    LogDisk disk = new LogDisk(1);
    disk.batchBytes = 0;
    assertFalse(log.stage(disk), "that entries are void is to be told first");
    assertEquals(9, log.stagedIndex());
  }

  @Test
  void aLogMayBeginAtAnyIndex() {
    for (int i = 1; i <= 6; i++) {
      assertTrue(add(i, 10));
    }
    allDurable();
    log.commitTo(5);
    log.appliedTo(4);
    log.forgetTo(4, 4);
    assertEquals(5, log.firstIndex());
    assertEquals(4, log.termAt(4), "the term before the first entry is known");
    assertEquals(-1, log.termAt(3));
    assertFalse(log.isInTail(4));
    assertTrue(log.isInTail(5));
    assertTrue(log.matches(3, 2), "what is forgotten was committed, so every leader has it");
    assertFalse(log.matches(4, 3));
    assertEquals(2L * log.entryBytes(5), log.bytesFrom(5));
    log.forgetTo(3, 3);
    assertEquals(5, log.firstIndex(), "a snapshot that is older than the log's front");
    log.truncateFrom(6);
    assertTrue(add(7, 10));
    assertEquals(7, log.termAt(6));
    assertTrue(log.isInTail(6));
  }

  @Test
  void nothingIsForgottenBeforeItIsCommittedAndDurable() {
    add(1, 10);
    add(1, 10);
    log.commitTo(1);
    assertThrows(InvariantViolation.class, () -> log.forgetTo(1, 1), "it is not durable");
    allDurable();
    assertThrows(InvariantViolation.class, () -> log.forgetTo(2, 1), "it is not committed");
    assertThrows(InvariantViolation.class, () -> log.forgetTo(1, 2), "it has another term");
    log.forgetTo(1, 1);
    assertEquals(2, log.firstIndex());
  }

  @Test
  void aDiskThatForgetsDroppedEntriesIsToldWhereTheLogBegins() {
    for (int i = 0; i < 5; i++) {
      add(1, 10);
    }
    allDurable();
    log.truncateFrom(2);
    for (int i = 0; i < 3; i++) {
      add(2, 10);
    }
    log.commitTo(4);
    log.forgetTo(2, 1);
    assertTrue(log.owesStart());
    assertEquals(2, log.termAt(2), "not the term of the dropped entry");
    log.forgetTo(3, 1);

    LogDisk disk = new LogDisk(1);
    disk.stage(log);
    disk.complete();
    assertEquals(3, disk.image(1).before);
    assertEquals(2, disk.image(1).termBefore);
    assertEquals(4, disk.image(1).lastIndex());
  }

  @Test
  void committedEntriesAreNeverCut() {
    add(1, 10);
    add(1, 10);
    log.commitTo(2);
    assertThrows(InvariantViolation.class, () -> log.truncateFrom(2));
    assertThrows(InvariantViolation.class, () -> log.commitTo(1));
    assertThrows(InvariantViolation.class, () -> log.commitTo(3));
    assertThrows(InvariantViolation.class, () -> log.appliedTo(3));
  }
}
