package io.apexkv.kernel.watch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.wire.ChangeRow;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cursors read exactly their changes, or end, while the ring wraps and loses its memory. */
@Tag("full")
final class GroupHistoryTest implements GroupHistory.Clock {
  private static final int CHUNKS = 4;
  private static final String[] KEYS = {"a", "ab", "abc", "b"};

  private record Row(long version, String key, byte[] bytes) {}

  private record Reader(WatchCursor cursor, String prefix, long after, ByteArrayOutputStream got) {}

  private final ByteBuffer buffer = ByteBuffer.allocate(8 << 10);
  private final SeededRuns runs = new SeededRuns();
  private final List<Row> rows = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();
  private final List<ByteBuffer> taken = new ArrayList<>();
  private SpareMemory memory = new SpareMemory(new HeapMemory(CHUNKS), CHUNKS);
  private ReadyWatches ready = new ReadyWatches();
  private GroupHistory history = new GroupHistory(1, new ChangeRing(memory), ready, this);
  private long applied;

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public long logTimeMillis() {
    return 0;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void record(String key, byte[] value) {
    ByteBuffer row = ByteBuffer.allocate(ChangeRow.KEY + key.length() + 4 + value.length);
    row.putLong(applied + 1).put((byte) ChangeRow.PUT).putInt(key.length()).put(bytes(key));
    rows.add(new Row(applied + 1, key, row.putInt(value.length).put(value).array()));
    history.record(
        ChangeRow.PUT,
        bytes(key),
        0,
        key.length(),
        ByteBuffer.wrap(value),
        0,
        value.length,
        null,
        null);
  }

  private WatchCursor watch(String prefix, long after) {
    WatchCursor.Reader to = new WatchCursor.Reader(1, readers.size(), false, 0);
    WatchCursor cursor = history.watch(to, bytes(prefix), true, after);
    readers.add(new Reader(cursor, prefix, after, new ByteArrayOutputStream()));
    return cursor;
  }

  @Test
  void randomSteps() {
    runs.run(
        150,
        random -> {
          memory = new SpareMemory(new HeapMemory(CHUNKS), CHUNKS);
          ready = new ReadyWatches();
          history = new GroupHistory(1, new ChangeRing(memory), ready, this);
          rows.clear();
          readers.clear();
          taken.clear();
          for (int step = 0; step < 600; step++) {
            step(random);
          }
        });
    runs.assertMarks("behind", "caught up", "gone", "no memory");
  }

  private void step(Random random) {
    int choice = random.nextInt(100);
    if (choice < 25) {
      for (int i = random.nextInt(4); i > 0; i--) {
        byte[] value = new byte[random.nextInt(random.nextBoolean() ? 20 : 6000)];
        random.nextBytes(value);
        record(KEYS[random.nextInt(KEYS.length)], value);
      }
      applied++;
    } else if (choice < 27) {
      long after = Math.max(history.floor(), applied + 3 - random.nextInt(30));
      watch(KEYS[random.nextInt(KEYS.length)], after).grant(0);
    } else if (choice < 29 && taken.size() < CHUNKS) {
      assertEquals(CHUNKS - taken.size(), memory.available());
      taken.add(memory.take());
      runs.mark(taken.size() == CHUNKS ? "no memory" : "behind");
    } else if (choice < 32 && !taken.isEmpty()) {
      memory.give(taken.removeLast());
    } else if (choice < 50 && !readers.isEmpty()) {
      WatchCursor cursor = readers.get(random.nextInt(readers.size())).cursor;
      if (cursor.end() == null) {
        cursor.grant(random.nextInt(30_000));
      }
    } else {
      WatchCursor cursor = ready.next();
      if (cursor != null) {
        turn(readers.get((int) cursor.reader().sequence()), 1 + random.nextInt(buffer.capacity()));
      }
    }
  }

  private void turn(Reader reader, int mostBytes) {
    WatchCursor cursor = reader.cursor;
    reader.got.write(buffer.array(), 0, cursor.read(buffer, 0, mostBytes));
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    int owedBytes = 0;
    for (Row row : rows) {
      if (row.version > reader.after && row.key.startsWith(reader.prefix)) {
        all.writeBytes(row.bytes);
        owedBytes += row.version <= cursor.complete() ? row.bytes.length : 0;
      }
    }
    assertArrayEquals(
        Arrays.copyOf(all.toByteArray(), reader.got.size()), reader.got.toByteArray());
    assertTrue(reader.got.size() >= owedBytes, "it has what it calls complete");
    if (cursor.end() != null) {
      assertTrue(history.floor() > cursor.complete());
      history.remove(cursor);
    }
    runs.mark(
        cursor.end() != null ? "gone" : cursor.complete() >= applied ? "caught up" : "behind");
  }

  @Test
  void aNewWatchSkipsOnlyWhatWasThereBeforeIt() {
    record("a", new byte[0]);
    applied++;
    WatchCursor old = watch("a", 0);
    WatchCursor fresh = watch("a", 1);
    for (int i = 0; i < 1000; i++) {
      record("b", new byte[0]);
    }
    record("a", new byte[0]);
    applied++;
    old.grant(1000);
    fresh.grant(1000);
    assertEquals(2 * (ChangeRow.KEY + 5), old.read(buffer, 0, 1000));
    assertEquals(ChangeRow.KEY + 5, fresh.read(buffer, 0, 1000));
    assertTrue(fresh.workBytes() < 100);
  }

  @Test
  void aChangeCostsNothingForOtherWatchesAndTheyDoNotLookAtIt() {
    WatchCursor cursor = watch("a", 0);
    cursor.grant(1000);
    assertEquals(0, cursor.read(buffer, 0, 1000));
    record("b", new byte[0]);
    assertNull(ready.next());
    record("a", new byte[0]);
    for (int i = 0; i < 1000; i++) {
      record("b", new byte[0]);
    }
    record("a", new byte[0]);
    applied++;
    assertEquals(2 * (ChangeRow.KEY + 5), cursor.read(buffer, 0, 1000));
    assertTrue(cursor.workBytes() < 200);
  }
}
