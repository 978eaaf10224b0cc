package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class EntryRunTest {

  private int ended;
  private final EntryRun entryRun = new EntryRun(new Reads());
  private final EntryRef entry = new EntryRef();

  private final class Reads implements LogView {
    @Override
    public long committedVersion(long group) {
      return 0;
    }

    @Override
    public void readForApply(Group group, long index, Run run) {}

    @Override
    public void endRead() {
      ended++;
    }

    @Override
    public long usedBytes() {
      return 0;
    }

    @Override
    public long budgetBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public long fullBytes(boolean hasValue) {
      return Long.MAX_VALUE;
    }

    @Override
    public long graceBytes() {
      return 0;
    }

    @Override
    public boolean awaitsFile() {
      return false;
    }

    @Override
    public long overdraftBytes() {
      return 0;
    }

    @Override
    public long valueHeadroomBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public boolean isFull() {
      return false;
    }
  }

  /** As many entries as terms, without payload. */
  private static ByteBuffer entries(long... terms) {
    ByteBuffer buffer = ByteBuffer.allocate(terms.length * EntryCodec.HEADER_BYTES);
    for (int i = 0; i < terms.length; i++) {
      EntryCodec.putHeader(buffer, i * EntryCodec.HEADER_BYTES, 0, EntryCodec.NOOP, terms[i], 0);
    }
    return buffer;
  }

  private void answer(long firstIndex, long... terms) {
    ByteBuffer read = entries(terms);
    entryRun.answer(firstIndex, terms.length, read, 0);
  }

  @Test
  void entriesThatMayBeReplacedAreNotKept() {
    entryRun.asking(101);
    answer(100, 1, 2, 3);

    assertTrue(entryRun.entry(100, entry));
    assertEquals(1, EntryCodec.term(entry.buffer(), entry.offset()));
    entryRun.next();
    assertTrue(entryRun.entry(101, entry));
    assertEquals(2, EntryCodec.term(entry.buffer(), entry.offset()));
    assertEquals(0, ended);
    entryRun.next();
    assertTrue(entryRun.isEmpty());
    assertEquals(1, ended, "others may read");
    assertFalse(entryRun.entry(102, entry), "it was not committed when the read began");
  }

  @Test
  void aReadMayEndEarlier() {
    entryRun.asking(200);
    answer(100, 1);
    entryRun.next();
    assertTrue(entryRun.isEmpty());
    assertFalse(entryRun.asked());
  }

  @Test
  void aReadWithoutEntriesEndsAtOnce() {
    entryRun.asking(200);
    answer(100);
    assertTrue(entryRun.isEmpty());
    assertEquals(1, ended);
    entryRun.release();
    assertEquals(1, ended, "it is over once");
  }
}
