package io.apexkv.ycsb;

import io.apexkv.kernel.base.Nullable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.function.Supplier;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * Base class of the YCSB bindings, which converts YCSB's types and status codes. The abstract
 * methods see a record as a map from field name to bytes, and throw if the store fails. YCSB
 * creates one binding per thread.
 */
abstract class Binding extends DB {

  final String serversProperty;

  /**
   * @param system the prefix of the {@code .servers} property
   */
  Binding(String system) {
    serversProperty = system + ".servers";
  }

  abstract void connect(String servers);

  /** Empty if there is no such record. */
  abstract Map<String, byte[]> record(String table, String key);

  /** Up to {@code count} records from {@code firstKey} on, in key order. */
  abstract List<Map<String, byte[]>> records(String table, String firstKey, int count);

  abstract void write(String table, String key, Map<String, byte[]> fields, boolean isNew);

  abstract void remove(String table, String key);

  @Override
  public abstract void cleanup();

  @Override
  public final void init() throws DBException {
    String servers = getProperties().getProperty(serversProperty);
    if (servers == null) {
      throw new DBException("no address is given. Add: -p " + serversProperty + "=HOST:PORT");
    }
    try {
      connect(servers);
    } catch (RuntimeException failed) {
      throw new DBException(serversProperty + "=" + servers + ": " + failed.getMessage(), failed);
    }
  }

  @Override
  public final Status read(
      String table, String key, @Nullable Set<String> wanted, Map<String, ByteIterator> result) {
    return attempt(
        () -> {
          Map<String, byte[]> record = record(table, key);
          copy(record, wanted, result);
          return record.isEmpty() ? Status.NOT_FOUND : Status.OK;
        });
  }

  @Override
  public final Status scan(
      String table,
      String firstKey,
      int count,
      @Nullable Set<String> wanted,
      Vector<HashMap<String, ByteIterator>> result) {
    return attempt(
        () -> {
          for (Map<String, byte[]> record : records(table, firstKey, count)) {
            HashMap<String, ByteIterator> row = new HashMap<>();
            copy(record, wanted, row);
            result.addElement(row);
          }
          return Status.OK;
        });
  }

  @Override
  public final Status update(String table, String key, Map<String, ByteIterator> values) {
    return change(() -> write(table, key, bytes(values), false));
  }

  @Override
  public final Status insert(String table, String key, Map<String, ByteIterator> values) {
    return change(() -> write(table, key, bytes(values), true));
  }

  @Override
  public final Status delete(String table, String key) {
    return change(() -> remove(table, key));
  }

  private static Status change(Runnable write) {
    return attempt(
        () -> {
          write.run();
          return Status.OK;
        });
  }

  /** A failure becomes a status with the name and the message of its exception. */
  private static Status attempt(Supplier<Status> operation) {
    try {
      return operation.get();
    } catch (RuntimeException failed) {
      return new Status(failed.getClass().getSimpleName(), String.valueOf(failed.getMessage()));
    }
  }

  private static void copy(
      Map<String, byte[]> record, @Nullable Set<String> wanted, Map<String, ByteIterator> result) {
    record.forEach(
        (field, value) -> {
          if (wanted == null || wanted.contains(field)) {
            result.put(field, new ByteArrayByteIterator(value));
          }
        });
  }

  private static Map<String, byte[]> bytes(Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = HashMap.newHashMap(values.size());
    values.forEach((field, value) -> fields.put(field, value.toArray()));
    return fields;
  }
}
