package io.apexkv.ycsb;

import io.apexkv.bench.ycsb.YcsbWorkload;
import io.apexkv.kernel.base.Nullable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicLong;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/**
 * A YCSB binding wrapper that throws if an operation fails or reads an incomplete record. YCSB
 * itself would continue, so a store that returns nothing would be the fastest.
 */
final class StrictBinding extends DB {

  private final DB store;
  private final AtomicLong records;

  /**
   * @param records counts the inserts
   */
  StrictBinding(DB store, AtomicLong records) {
    this.store = store;
    this.records = records;
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> wanted, Map<String, ByteIterator> result) {
    Status status = require("read", key, store.read(table, key, wanted, result));
    requireWhole("read", key, result);
    return status;
  }

  /** The first key always exists, so a scan must find at least one record. */
  @Override
  public Status scan(
      String table,
      String firstKey,
      int count,
      @Nullable Set<String> wanted,
      Vector<HashMap<String, ByteIterator>> result) {
    Status status = require("scan", firstKey, store.scan(table, firstKey, count, wanted, result));
    if (result.isEmpty() || result.size() > count) {
      throw failure("scan", firstKey, result.size() + " records, expected 1 to " + count);
    }
    result.forEach(record -> requireWhole("scan", firstKey, record));
    return status;
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return require("update", key, store.update(table, key, values));
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    Status status = require("insert", key, store.insert(table, key, values));
    records.incrementAndGet();
    return status;
  }

  @Override
  public Status delete(String table, String key) {
    return require("delete", key, store.delete(table, key));
  }

  private static Status require(String operation, String key, Status status) {
    if (!status.isOk()) {
      throw failure(operation, key, status.getName() + ": " + status.getDescription());
    }
    return status;
  }

  private static void requireWhole(String operation, String key, Map<String, ByteIterator> record) {
    int whole = 0;
    for (ByteIterator value : record.values()) {
      whole += value.bytesLeft() == YcsbWorkload.FIELD_BYTES ? 1 : 0;
    }
    if (whole != YcsbWorkload.FIELDS) {
      throw failure(operation, key, "a record with " + whole + " whole fields");
    }
  }

  private static IllegalStateException failure(String operation, String key, String what) {
    return new IllegalStateException("the " + operation + " of " + key + " gave " + what);
  }
}
