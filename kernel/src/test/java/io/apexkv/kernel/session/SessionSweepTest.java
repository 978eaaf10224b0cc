package io.apexkv.kernel.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.Slabs;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A table that was saved and loaded behaves like the one that it was. */
final class SessionSweepTest {

  private static final long TTL = 1_200;
  private static final int WINDOW = 300;

  private final SessionTable table = table(64);

  private static SessionTable table(int chunks) {
    return new SessionTable(new Slabs(new HeapMemory(chunks)), (id, evicted) -> {});
  }

  /** Everything that a sweep writes, with so much room for each step. */
  static byte[] saved(SessionTable table, int stepBytes) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    SessionSweep sweep = new SessionSweep(table);
    int[] room = new int[1];
    SessionSweep.Output output =
        new SessionSweep.Output() {
          @Override
          public int roomBytes() {
            return room[0];
          }

          @Override
          public void bytes(ByteBuffer buffer, int offset, int length) {
            assertTrue(length <= room[0], "it asks before it writes");
            room[0] -= length;
            byte[] bytes = new byte[length];
            buffer.get(offset, bytes);
            all.writeBytes(bytes);
          }
        };
    do {
      room[0] = stepBytes;
    } while (!sweep.sweep(output));
    return all.toByteArray();
  }

  static void load(byte[] saved, SessionTable into) {
    ByteBuffer buffer = ByteBuffer.wrap(saved);
    for (int at = 0; at < saved.length; at += (int) SavedSession.bytes(buffer, at)) {
      into.load(buffer, at);
    }
  }

  private static void fill(SessionTable table, Prng prng, int from, int steps) {
    for (int i = from; i < from + steps; i++) {
      table.expire(i / 4);
      long id = 1 + prng.below(60);
      if (prng.chance(1, 6)) {
        table.open(id, 1 + (int) prng.below(WINDOW), TTL, 40);
      } else {
        long number = 1 + i / 8 + prng.below(prng.chance(1, 9) ? WINDOW : 9);
        long lowest = Math.max(1, i / 8 - prng.below(20));
        if (table.admit(id, number, lowest) == SessionTable.NEW) {
          table.remember(id, number, 1 + (int) prng.below(254), prng.below(Long.MAX_VALUE));
        }
      }
    }
  }

  @Test
  void aLoadedTableIsTheSavedOneAndStaysEqual() {
    for (int seed = 1; seed <= 100; seed++) {
      SessionTable original = table(64);
      fill(original, new Prng(seed), 0, 1_000);
      SessionTable copy = table(64);
      load(saved(original, 4_000), copy);
      copy.expire(original.logTimeMillis());
      assertEquals(original.size(), copy.size());
      assertEquals(original.digest(), copy.digest());
      fill(original, new Prng(-seed), 1_000, 6_000);
      fill(copy, new Prng(-seed), 1_000, 6_000);
      assertEquals(original.digest(), copy.digest(), "it goes on like the other one");
    }
  }

  @Test
  void equalTablesHaveEqualBytes() {
    fill(table, new Prng(5), 0, 2_000);
    byte[] saved = saved(table, Integer.MAX_VALUE);
    SessionTable copy = table(64);
    load(saved, copy);
    assertArrayEquals(saved, saved(copy, 3_000));
  }

  @Test
  void aTableIsClearedWithAllItsMemory() {
    HeapMemory memory = new HeapMemory(64);
    SessionTable full = new SessionTable(new Slabs(memory), (id, evicted) -> {});
    for (int id = 1; id <= 5_000; id++) {
      full.open(id, 4, TTL, 5_000);
    }
    full.clear();
    assertEquals(0, full.size());
    assertEquals(table(1).digest(), full.digest());
    assertTrue(memory.taken() <= 2, "all but a page is given back");
  }
}
