package io.apexkv.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import site.ycsb.workloads.CoreWorkload;

/**
 * Base class of YCSB bindings for ordered key-value stores. Each field is a key, <code>
 * table/{key/}field</code>, so an update needs no read. The braces keep a record in one ApexKV
 * partition. The slash in them sorts before letters and digits, so records are in key order.
 */
abstract class OrderedBinding extends Binding {

  private static final String END_OF_KEY = "/}";

  /** 0 until the first read: YCSB sets the properties after it has made the binding. */
  private int maxFields;

  OrderedBinding(String system) {
    super(system);
  }

  /** Visits up to {@code limit} keys with a prefix in order, starting at {@code from}. */
  abstract void visit(byte[] prefix, byte[] from, int limit, BiConsumer<byte[], byte[]> visitor);

  /** Sets keys in one atomic step. */
  abstract void putAll(Map<String, byte[]> values);

  /** Deletes the keys with a prefix in one atomic step. */
  abstract void deleteAll(String prefix);

  private static String prefix(String table, String key) {
    return table + "/{" + key + END_OF_KEY;
  }

  @Override
  final Map<String, byte[]> record(String table, String key) {
    byte[] prefix = prefix(table, key).getBytes(UTF_8);
    Map<String, byte[]> record = new HashMap<>();
    visit(
        prefix,
        prefix,
        maxFields(),
        (stored, value) ->
            record.put(
                new String(stored, prefix.length, stored.length - prefix.length, UTF_8), value));
    return record;
  }

  @Override
  final List<Map<String, byte[]>> records(String table, String firstKey, int count) {
    Map<String, Map<String, byte[]>> records = new LinkedHashMap<>();
    visit(
        (table + "/{").getBytes(UTF_8),
        prefix(table, firstKey).getBytes(UTF_8),
        Math.multiplyExact(count, maxFields()),
        (stored, value) -> {
          String key = new String(stored, UTF_8);
          int field = key.indexOf(END_OF_KEY) + END_OF_KEY.length();
          records
              .computeIfAbsent(key.substring(0, field), _ -> new HashMap<>())
              .put(key.substring(field), value);
        });
    return new ArrayList<>(records.values()).subList(0, Math.min(count, records.size()));
  }

  private int maxFields() {
    if (maxFields == 0) {
      maxFields =
          Integer.parseInt(
              getProperties()
                  .getProperty(
                      CoreWorkload.FIELD_COUNT_PROPERTY,
                      CoreWorkload.FIELD_COUNT_PROPERTY_DEFAULT));
    }
    return maxFields;
  }

  @Override
  final void write(String table, String key, Map<String, byte[]> fields, boolean isNew) {
    String prefix = prefix(table, key);
    Map<String, byte[]> values = HashMap.newHashMap(fields.size());
    fields.forEach((field, value) -> values.put(prefix + field, value));
    putAll(values);
  }

  @Override
  final void remove(String table, String key) {
    deleteAll(prefix(table, key));
  }
}
