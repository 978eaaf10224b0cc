package io.apexkv.cli.exchange;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.LockQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Writes the lines of one export: keyspace after keyspace, each in the order of its keys. */
final class Exporter {

  private static final int BATCH_KEYS = 2048;
  private static final int BATCH_BYTES = 2 << 20;

  private final ApexClient client;
  private final Scan scan;
  private final ExportOutput output;
  private final KeyProgress progress;
  private final Path spoolNeighbor;
  private final LockQueue queue = new LockQueue();
  private final Map<String, Long> keysByKeyspace = new LinkedHashMap<>();
  private CompletableFuture<Long> total = new CompletableFuture<>();
  private long keys;
  private long expiring;
  private long locks;
  private long spooledRows;
  private boolean isAtomic = true;

  /** Its temporary files are in the directory of {@code spoolNeighbor}. */
  Exporter(
      ApexClient client, Scan scan, ExportOutput output, Path spoolNeighbor, KeyProgress progress) {
    this.spoolNeighbor = spoolNeighbor;
    this.client = client;
    this.scan = scan;
    this.output = output;
    this.progress = progress;
  }

  /** Counts the keys in the background for the progress bar. Nodes do not report the count. */
  void beginCounting(List<String> keyspaces) {
    total =
        CompletableFuture.supplyAsync(
                () -> keyspaces.stream().mapToLong(this::count).sum(), Thread::startVirtualThread)
            .exceptionally(failed -> 0L);
  }

  private long count(String keyspace) {
    return scan(keyspace, scan.keysOnly()).count();
  }

  private Stream<KeyValue> scan(String keyspace, Scan which) {
    return keyspace.equals(KeyspaceSettings.DEFAULT_NAME)
        ? client.scan(which)
        : client.keyspace(keyspace).scan(which);
  }

  /** Writes and commits all lines. */
  void run(List<String> keyspaces, KeyspaceTable quorumKeyspaces) throws IOException {
    output.write(ExportFormat.begin());
    for (String name : keyspaces) {
      long before = keys;
      Keyspace quorum = quorumKeyspaces.named(name);
      if (quorum == null) {
        writeDefault();
      } else {
        writeQuorum(quorum);
      }
      keysByKeyspace.put(name, keys - before);
    }
    output.write(ExportFormat.end(keys));
    output.commit();
  }

  private void writeDefault() throws IOException {
    try (KeySpool spool = new KeySpool(spoolNeighbor, KeySpool.RUN_BYTES)) {
      client.scanAtomic(scan, page -> spool(page, spool));
      spool.drain(this::writeUnlessLock);
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    } catch (FailedException failed) {
      String error = ErrorCause.unwrap(String.valueOf(failed.getMessage()));
      if (!ErrorCause.LEVEL_TOO_LOW.matches(error) && !ErrorWord.UNSUPPORTED.matches(error)) {
        throw failed;
      }
      isAtomic = false;
      writePageByPage();
    }
  }

  private void spool(AtomicPage page, KeySpool spool) {
    try {
      spool.add(page, System.currentTimeMillis());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    spooledRows += page.rows().size();
    progress.show(spooledRows, spooledRows, 0);
  }

  /** For a cluster at level 4, which has no atomic scan. */
  private void writePageByPage() throws IOException {
    ExpiryReader expiries = new ExpiryReader(client);
    Iterator<KeyValue> scanned = scan(KeyspaceSettings.DEFAULT_NAME, scan).iterator();
    while (scanned.hasNext()) {
      for (PortableEntry key : expiries.read(nextBatch(scanned))) {
        writeUnlessLock(key);
      }
    }
  }

  private void writeUnlessLock(PortableEntry key) throws IOException {
    if (isLock(key)) {
      locks++;
    } else {
      write(key);
    }
  }

  private static List<KeyValue> nextBatch(Iterator<KeyValue> scanned) {
    List<KeyValue> batch = new ArrayList<>();
    for (int bytes = 0; bytes < BATCH_BYTES && batch.size() < BATCH_KEYS && scanned.hasNext(); ) {
      KeyValue next = scanned.next();
      batch.add(next);
      bytes += next.key().length + next.value().length;
    }
    return batch;
  }

  /** An imported lock would replace the queue of a living one, and so give it a second holder. */
  private boolean isLock(PortableEntry key) {
    return key.expiry() != null
        && queue.read(ByteBuffer.wrap(key.value()), 0, key.value().length, 0)
        && !queue.isEmpty();
  }

  private void writeQuorum(Keyspace keyspace) throws IOException {
    output.write(ExportFormat.keyspace(keyspace.settings()));
    Iterator<KeyValue> scanned =
        client.keyspace(keyspace.name()).scan(scan, keyspace.id()).iterator();
    while (scanned.hasNext()) {
      KeyValue next = scanned.next();
      write(new PortableEntry(keyspace.name(), next.key(), next.value(), null));
    }
  }

  private void write(PortableEntry key) throws IOException {
    output.write(ExportFormat.key(key));
    keys++;
    expiring += key.expiry() == null ? 0 : 1;
    progress.show(keys, keys, total.getNow(0L));
  }

  /** Whether the default keyspace, if it was exported, shows one moment. */
  boolean isAtomic() {
    return isAtomic;
  }

  long keys() {
    return keys;
  }

  Map<String, Long> keysByKeyspace() {
    return keysByKeyspace;
  }

  /** Keys that were written with an expiry. */
  long expiring() {
    return expiring;
  }

  /** The number of locks, which were skipped. */
  long locks() {
    return locks;
  }
}
