package io.apexkv.ycsb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

@SuppressWarnings("JdkObsolete") // YCSB wants a Vector
class StrictBindingTest {

  /** Answers every read with the same records, and refuses writes. */
  private static final class Canned extends Binding {
    final List<Map<String, byte[]>> answer = new ArrayList<>();

    Canned() {
      super("canned");
    }

    @Override
    void connect(String servers) {}

    @Override
    Map<String, byte[]> record(String table, String key) {
      return answer.isEmpty() ? Map.of() : answer.getFirst();
    }

    @Override
    List<Map<String, byte[]>> records(String table, String firstKey, int count) {
      return answer;
    }

    @Override
    void write(String table, String key, Map<String, byte[]> fields, boolean isNew) {
      throw new IllegalStateException("full");
    }

    @Override
    void remove(String table, String key) {}

    @Override
    public void cleanup() {}
  }

  private final Canned store = new Canned();
  private final AtomicLong inserts = new AtomicLong();
  private final DB strict = new StrictBinding(store, inserts);

  @Test
  void wholeRecordsPass() {
    store.answer.add(record(10, 100));
    assertEquals(Status.OK, read());
    assertEquals(Status.OK, scan(1));
  }

  @Test
  void aMissingRecordFails() {
    fails("the read of k gave NOT_FOUND", this::read);
    fails("0 records, expected 1 to 3", () -> scan(3));
  }

  @Test
  void aMissingOrShortFieldFails() {
    store.answer.add(record(9, 100));
    fails("9 whole fields", this::read);
    store.answer.set(0, record(10, 100));
    store.answer.add(record(10, 99));
    fails("0 whole fields", () -> scan(2));
    fails("2 records, expected 1 to 1", () -> scan(1));
  }

  @Test
  void aRefusedWriteFailsWithItsReasonAndAddsNoRecord() {
    fails("IllegalStateException: full", () -> strict.insert("t", "k", Map.of()));
    fails("IllegalStateException: full", () -> strict.update("t", "k", Map.of()));
    assertEquals(0, inserts.get());
  }

  @Test
  void aBindingWithoutAnAddressNamesItsProperty() {
    String message = String.valueOf(assertThrows(DBException.class, store::init).getMessage());
    assertTrue(message.contains("-p canned.servers=HOST:PORT"), message);
  }

  private Status read() {
    return strict.read("t", "k", null, new HashMap<>());
  }

  private Status scan(int count) {
    return strict.scan("t", "k", count, null, new Vector<>());
  }

  private static Map<String, byte[]> record(int fields, int bytes) {
    Map<String, byte[]> record = new HashMap<>();
    for (int field = 0; field < fields; field++) {
      record.put("field" + field, new byte[bytes]);
    }
    return record;
  }

  private static void fails(String part, Executable operation) {
    String message =
        String.valueOf(assertThrows(IllegalStateException.class, operation).getMessage());
    assertTrue(message.contains(part), message);
  }
}
