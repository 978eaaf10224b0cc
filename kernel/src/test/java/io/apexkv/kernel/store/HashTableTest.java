package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class HashTableTest {

  private record Entry(long hash, long address) {}

  @Property(tries = 20)
  void theTableGrowsAndShrinksByPagesAndLosesNothing(@ForAll long seed) {
    Prng prng = new Prng(seed);
    HeapMemory memory = new HeapMemory(256 << 10, 100);
    HashTable table = new HashTable(new Slabs(memory));
    List<Entry> model = new ArrayList<>();
    // Evenly spread, or some pages deeper than others, or so alike that most is an overflow.
    long skew = new long[] {-1, prng.next() | 0xFFFF_FFFF_FFFFL, 7L << 61 | 3}[(int) prng.below(3)];
    for (int phase = 0; phase < 6; phase++) {
      int insertsOfTen = phase % 2 == 0 ? 9 : 1;
      for (int step = 0; step < 5000; step++) {
        if (prng.chance(insertsOfTen, 10)) {
          Entry entry = new Entry(prng.next() & skew, 1 + prng.below(1L << 40));
          table.insert(entry.hash, entry.address);
          model.add(entry);
        } else if (!model.isEmpty()) {
          int index = (int) prng.below(model.size());
          Entry entry = model.set(index, model.getLast());
          model.removeLast();
          table.remove(locationOf(table, entry));
        }
        if (step % 500 == 0) {
          assertValid(table, model.size());
        }
      }
      for (Entry entry : model) {
        assertNotEquals(-1, locationOf(table, entry));
      }
    }
    for (Entry entry : model) {
      table.remove(locationOf(table, entry));
    }
    assertValid(table, 0);
    assertEquals(1, table.pages());
    assertEquals(0, table.depth());
    assertTrue(memory.taken() <= 2, "one chunk for the page, one empty: " + memory.taken());
  }

  @Test
  void noInsertionTouchesMoreThanTwoPages() {
    HashTable table = new HashTable(new Slabs(new HeapMemory(256 << 10, 100)));
    Prng prng = new Prng(4);
    for (int index = 0; index < 30_000; index++) {
      int before = table.pages();
      table.insert(prng.next(), 1);
      assertTrue(table.pages() - before <= 1);
    }
    assertTrue(table.pages() > 32);
    assertValid(table, 30_000);
  }

  @Test
  void anyNumberOfEntriesHasOneHash() {
    HeapMemory memory = new HeapMemory(256 << 10, 100);
    HashTable table = new HashTable(new Slabs(memory));
    int entries = 5 * TablePage.FULL;
    for (long address = 1; address <= entries; address++) {
      table.insert(42, address);
    }
    assertValid(table, entries);
    assertEquals(5, table.pages());
    assertEquals(0, table.depth(), "splitting does not help, so nothing is split");
    assertEquals(-1, table.find(43));
    Set<Long> found = new TreeSet<>();
    for (long at = table.find(42); at >= 0; at = table.findNext(42, at)) {
      assertTrue(found.add(table.addressAt(at)));
    }
    assertEquals(entries, found.size());
    for (long address = 1; address <= entries; address++) {
      table.remove(locationOf(table, new Entry(42, address)));
      int left = entries - (int) address;
      assertTrue(table.pages() <= 2 + left / TablePage.FULL, "pages shrink with what is in them");
    }
    assertValid(table, 0);
    assertEquals(1, table.pages());
  }

  @Test
  void othersAreFoundAndSpreadAsEverWhereManyEntriesHaveOneHash() {
    HashTable table = new HashTable(new Slabs(new HeapMemory(256 << 10, 100)));
    Prng prng = new Prng(5);
    List<Entry> others = new ArrayList<>();
    for (long address = 1; address <= 20_000; address++) {
      table.insert(-42, address);
      Entry other = new Entry(prng.next(), -address);
      table.insert(other.hash, other.address);
      others.add(other);
    }
    assertValid(table, 40_000);
    for (Entry other : others) {
      assertEquals(other.address, table.addressAt(table.find(other.hash)));
      table.remove(table.find(other.hash));
    }
    assertValid(table, 20_000);
    assertTrue(table.pages() <= 21 + 1 + table.depth(), "pages left: " + table.pages());
  }

  private static long locationOf(HashTable table, Entry entry) {
    long location = table.find(entry.hash);
    while (location >= 0 && table.addressAt(location) != entry.address) {
      location = table.findNext(entry.hash, location);
    }
    return location;
  }

  private static void assertValid(HashTable table, long expectedEntries) {
    assertEquals(expectedEntries, entriesOfValidTable(table));
  }

  /**
   * Checks that each page stands in the directory exactly under the bits that all its hashes begin
   * with, that no mergeable siblings exist, and Robin Hood's invariant in each; counts the entries.
   */
  static long entriesOfValidTable(HashTable table) {
    long entries = 0;
    int pages = 0;
    int deepest = 0;
    int index = 0;
    while (index < 1 << table.depth() && table.pages() > 0) {
      int page = table.directoryEntry(index);
      int pageDepth = table.pageDepth(page);
      int span = 1 << (table.depth() - pageDepth);
      assertEquals(0, index % span);
      for (int other = index; other < index + span; other++) {
        assertEquals(page, table.directoryEntry(other));
      }
      ByteBuffer buffer = table.slabs().buffer(table.pageAddress(page));
      int offset = Blocks.offset(table.pageAddress(page));
      assertEquals(table.pageCount(page), TablePageTest.entriesOfValidPage(buffer, offset));
      for (int slot = 0; slot < TablePage.SLOTS && table.depth() > 0; slot++) {
        if (TablePage.address(buffer, offset, slot) != Blocks.NONE) {
          long first = TablePage.hash(buffer, offset, slot) >>> (64 - table.depth());
          assertEquals(index, first & -span);
        }
      }
      if (pageDepth > 0) {
        int sibling = table.directoryEntry(index ^ span);
        assertTrue(
            table.pageDepth(sibling) != pageDepth
                || table.pageCount(page) + table.pageCount(sibling) > HashTable.MERGE_AT);
      }
      entries += table.pageCount(page);
      pages++;
      deepest = Math.max(deepest, pageDepth);
      index += span;
    }
    for (int page = table.firstOverflow(); page >= 0; page = table.nextOverflow(page)) {
      ByteBuffer buffer = table.slabs().buffer(table.pageAddress(page));
      int offset = Blocks.offset(table.pageAddress(page));
      assertEquals(table.pageCount(page), TablePageTest.entriesOfValidPage(buffer, offset));
      assertTrue(table.pageCount(page) > 0);
      assertTrue(page == table.firstOverflow() || table.pageCount(page) == TablePage.FULL);
      entries += table.pageCount(page);
      pages++;
    }
    assertEquals(table.pages(), pages);
    assertEquals(table.depth(), deepest);
    return entries;
  }
}
