package io.apexkv.kernel.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** In seed 668, two leaders with full logs each waited for the other to take its entries. */
final class OverdueEntriesTest {

  /** Offers entry 2 to a follower whose log is over its budget; returns its last index then. */
  private static long lastIndexAfter(int offers, long leaderCommit) {
    TestNode node = Scenario.withLog(3, 1);
    node.room.isOverBudget = true;
    ByteBuffer entry = ByteBuffer.allocate(EntryCodec.HEADER_BYTES);
    EntryCodec.putHeader(entry, 0, 0, EntryCodec.COMMAND, 1, 0);
    for (int offer = 0; offer < offers; offer++) {
      node.group(1).onAppend(0, node.from(1), 1, 1, 1, leaderCommit, 0, 1, entry, 0);
    }
    return node.group(1).view().lastIndex();
  }

  @Test
  void aLogOverItsBudgetTakesAnEntryThatCannotCommitWithoutIt() {
    assertEquals(1, lastIndexAfter(16, 1));
    assertEquals(2, lastIndexAfter(17, 1));
  }

  @Test
  void ofEmptyEntriesItTakesOnlyTheFirstOfATerm() {
    TestNode node = Scenario.withLog(3, 1);
    node.room.isOverBudget = true;
    ByteBuffer entries = ByteBuffer.allocate(2 * EntryCodec.HEADER_BYTES);
    EntryCodec.putHeader(entries, 0, 0, EntryCodec.NOOP, 2, 0);
    EntryCodec.putHeader(entries, EntryCodec.HEADER_BYTES, 0, EntryCodec.NOOP, 2, 0);
    node.group(1).onAppend(0, node.from(1), 2, 1, 1, 1, 0, 2, entries, 0);
    assertEquals(2, node.group(1).view().lastIndex());
  }

  @Test
  void itNeverTakesOneThatOthersHaveCommitted() {
    assertEquals(1, lastIndexAfter(100, 2));
  }
}
