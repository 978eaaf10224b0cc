package io.apexkv.kernel.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.store.Slabs;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A session table answers like a map of answers, through expiry, closing and snapshots. */
final class SessionModelTest {
  private static final int OK = 0x10;

  private static final class Session {
    /**
     * By command number. Eight bytes are the result of a plain command, others of a transaction.
     */
    final TreeMap<Long, ByteBuffer> results = new TreeMap<>();

    int window;
    long lowest = 1;
    long usedMillis;
  }

  private final SeededRuns runs = new SeededRuns();

  @Test
  void answersLikeAMap() {
    runs.run(10, this::run);
    runs.assertMarks("beyond the window", "expired", "forgotten", "loaded", "repeated");
  }

  private void run(Random random) {
    int sessions = 1 + random.nextInt(runs.size(40, Limits.DEFAULT.sessions()));
    int steps = runs.size(10_000, 200_000);
    long ttlMillis = 10L * sessions;
    Map<Long, Session> model = new TreeMap<>();
    SessionTable table = emptyTable();
    for (long now = 1; now <= steps; now++) {
      table.expire(now);
      long id = 1L + random.nextInt(1 + random.nextInt(sessions));
      Session session = model.get(id);
      if (session == null || now - session.usedMillis > ttlMillis) {
        if (session != null) {
          runs.mark("expired");
        }
        assertEquals(SessionTable.EXPIRED, table.admit(id, 1, 1));
        session = new Session();
        session.window = 1 + random.nextInt(runs.size(300, Limits.DEFAULT.sessionWindow()));
        assertTrue(table.open(id, session.window, ttlMillis, sessions));
        model.put(id, session);
      }
      session.usedMillis = now;
      command(table, id, session, random);
      if (random.nextInt(200) == 0) {
        assertTrue(table.close(id));
        model.remove(id);
      } else if (random.nextInt(steps / 5) == 0) {
        table = reloaded(table);
      }
    }
  }

  private void command(SessionTable table, long id, Session session, Random random) {
    int spread = random.nextInt(20) == 0 ? session.window + 10 : 10;
    long number = Math.max(1, session.lowest - 1 + random.nextInt(spread));
    long lowest = random.nextInt(4) == 0 ? Math.max(1, number - random.nextInt(spread)) : 1;
    session.lowest = Math.max(session.lowest, lowest);
    session.results.headMap(session.lowest).clear();
    ByteBuffer known = session.results.get(number);
    int admission = table.admit(id, number, lowest);
    if (number < session.lowest) {
      runs.mark("forgotten");
      assertEquals(SessionTable.FORGOTTEN, admission);
    } else if (number >= session.lowest + session.window) {
      runs.mark("beyond the window");
      assertEquals(SessionTable.BEYOND_WINDOW, admission);
    } else if (known == null) {
      assertEquals(SessionTable.NEW, admission);
      session.results.put(number, remember(table, id, number, random));
    } else if (known.capacity() == Long.BYTES) {
      assertEquals(OK, admission);
      assertEquals(known.getLong(0), table.result(id, number));
    } else {
      runs.mark("repeated");
      assertTrue(KeptResults.areIn(admission));
      KeptResults kept = table.results(id, number);
      assertEquals(known, kept.buffer().slice(kept.offset(), kept.length()));
    }
  }

  private ByteBuffer remember(SessionTable table, long id, long number, Random random) {
    int maxBytes = random.nextInt(2000) == 0 ? runs.size(4000, 1 << 20) : 30;
    ByteBuffer result =
        ByteBuffer.allocate(random.nextBoolean() ? Long.BYTES : 1 + random.nextInt(maxBytes));
    random.nextBytes(result.array());
    if (result.capacity() == Long.BYTES) {
      table.remember(id, number, OK, result.getLong(0));
    } else {
      table.rememberResults(id, number, result, result.capacity());
    }
    return result;
  }

  private SessionTable reloaded(SessionTable table) {
    runs.mark("loaded");
    byte[] saved = SessionSweepTest.saved(table, runs.size(8 << 10, 2 << 20));
    assertTrue(saved.length <= table.mostSavedBytes());
    SessionTable copy = emptyTable();
    SessionSweepTest.load(saved, copy);
    copy.expire(table.logTimeMillis());
    assertEquals(table.digest(), copy.digest());
    return copy;
  }

  private SessionTable emptyTable() {
    return new SessionTable(
        new Slabs(new HeapMemory(runs.size(HeapMemory.CHUNK_BYTES, 4 << 20), 256)), (_, _) -> {});
  }
}
