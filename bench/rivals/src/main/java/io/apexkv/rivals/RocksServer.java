package io.apexkv.rivals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A benchmark server on RocksDB, with direct reads and no compression. A PUT reads its key first,
 * as ApexKV's does, and is then written in a synced batch.
 *
 * <p>Arguments: the port, a directory, and the memory budget in bytes, half of which is block
 * cache.
 */
public final class RocksServer implements Store {

  /** The same number of reader threads as an ApexKV node. */
  private static final int READERS = 16;

  private record Put(byte[] key, byte[] value, Answer answer) {}

  private final RocksDB database;
  private final Executor readers = Executors.newFixedThreadPool(READERS);
  private final BlockingQueue<Put> puts = new LinkedBlockingQueue<>();

  private RocksServer(RocksDB database) {
    this.database = database;
  }

  /** Runs until it is killed. */
  public static void main(String[] arguments) throws IOException, RocksDBException {
    RocksDB.loadLibrary();
    RocksServer server =
        new RocksServer(RocksDB.open(options(Long.parseLong(arguments[2])), arguments[1]));
    Thread.ofPlatform().name("writer").start(server::writeForEver);
    Front.serve(server, Integer.parseInt(arguments[0]));
  }

  private static Options options(long memoryBytes) {
    BlockBasedTableConfig tables =
        new BlockBasedTableConfig()
            .setBlockCache(new LRUCache(memoryBytes / 2, 4, false, 0.5))
            .setFilterPolicy(new BloomFilter(10))
            .setCacheIndexAndFilterBlocks(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    return new Options()
        .setCreateIfMissing(true)
        .setUseDirectReads(true)
        .setUseDirectIoForFlushAndCompaction(true)
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setWriteBufferSize(memoryBytes / 4)
        .setTableFormatConfig(tables);
  }

  @Override
  public void get(byte[] key, Answer answer) {
    readers.execute(
        () -> {
          try {
            byte[] value = database.get(key);
            if (value == null) {
              answer.failed("the key is absent");
            } else {
              answer.value(value);
            }
          } catch (RocksDBException failed) {
            answer.failed(failed.toString());
          }
        });
  }

  @Override
  public void put(byte[] key, byte[] value, Answer answer) {
    readers.execute(
        () -> {
          try {
            database.get(key);
            puts.add(new Put(key, value, answer));
          } catch (RocksDBException failed) {
            answer.failed(failed.toString());
          }
        });
  }

  private void writeForEver() {
    List<Put> waiting = new ArrayList<>();
    try (WriteOptions synced = new WriteOptions().setSync(true)) {
      while (true) {
        waiting.add(puts.take());
        puts.drainTo(waiting);
        write(synced, waiting);
        waiting.clear();
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(WriteOptions synced, List<Put> waiting) {
    try (WriteBatch batch = new WriteBatch()) {
      for (Put put : waiting) {
        batch.put(put.key(), put.value());
      }
      database.write(synced, batch);
      waiting.forEach(put -> put.answer().done());
    } catch (RocksDBException failed) {
      waiting.forEach(put -> put.answer().failed(failed.toString()));
    }
  }
}
