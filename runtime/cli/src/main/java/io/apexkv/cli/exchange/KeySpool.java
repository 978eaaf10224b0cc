package io.apexkv.cli.exchange;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.ScanRange;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Collects the rows of an atomic scan, and returns each key's last row in key order. It is an
 * external merge sort, so its memory is bounded. Runs are merged only after the scan, which must
 * keep up with the cluster's writers.
 */
final class KeySpool implements Closeable {

  static final int RUN_BYTES = 16 << 20;

  private static final int MERGED_RUNS = 32;
  private static final int ROW_BYTES = 128;

  interface Sink<T> {
    void accept(T row) throws IOException;
  }

  /**
   * @param expiryMillis by this machine's clock, or a negative code of {@link ScanRange}
   */
  private record Row(byte[] key, byte[] value, long expiryMillis) {}

  /** The next row of a run. */
  private record Head(Row row, int run) {}

  private final Path neighbor;
  private final int runBytes;
  private final TreeMap<byte[], Row> newest = new TreeMap<>(Arrays::compareUnsigned);

  /** Sorted files, the oldest first. */
  private final List<Path> runs = new ArrayList<>();

  private long newestBytes;

  /** Its files are in the directory of {@code neighbor}. */
  KeySpool(Path neighbor, int runBytes) {
    this.neighbor = neighbor;
    this.runBytes = runBytes;
  }

  /** TTLs count from the page's arrival, so that no key expires early. */
  void add(AtomicPage page, long wallMillis) throws IOException {
    if (page.restarts()) {
      close();
    }
    for (AtomicPage.Row each : page.rows()) {
      long ttl = each.timeToLiveMillis();
      Row row = new Row(each.item().key(), each.item().value(), ttl < 0 ? ttl : wallMillis + ttl);
      Row old = newest.put(row.key, row);
      newestBytes +=
          row.value.length + (old == null ? ROW_BYTES + row.key.length : -old.value.length);
    }
    if (newestBytes > runBytes) {
      spill();
    }
  }

  private void spill() throws IOException {
    try (DataOutputStream out = create(runs.size())) {
      for (Row row : newest.values()) {
        write(row, out);
      }
      out.writeInt(0);
    }
    newest.clear();
    newestBytes = 0;
  }

  /** Gives the present keys to a sink. */
  void drain(Sink<PortableEntry> sink) throws IOException {
    Sink<Row> present =
        row -> {
          if (row.expiryMillis != ScanRange.REMOVED) {
            Instant expiry = row.expiryMillis < 0 ? null : Instant.ofEpochMilli(row.expiryMillis);
            sink.accept(
                new PortableEntry(KeyspaceSettings.DEFAULT_NAME, row.key, row.value, expiry));
          }
        };
    if (runs.isEmpty()) {
      for (Row row : newest.values()) {
        present.accept(row);
      }
      return;
    }
    spill();
    for (int at = 0; runs.size() > MERGED_RUNS; at = at + 2 < runs.size() ? at + 1 : 0) {
      try (DataOutputStream out = create(at)) {
        merge(
            runs.subList(at + 1, Math.min(runs.size(), at + 1 + MERGED_RUNS)),
            row -> write(row, out));
        out.writeInt(0);
      }
    }
    merge(runs, present);
  }

  /** Merges runs, and then deletes them. */
  private static void merge(List<Path> files, Sink<Row> sink) throws IOException {
    PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.row.key, Arrays::compareUnsigned)
                .thenComparingInt(head -> -head.run));
    List<DataInputStream> inputs = new ArrayList<>();
    try {
      for (Path file : files) {
        inputs.add(new DataInputStream(new BufferedInputStream(Files.newInputStream(file))));
        read(inputs, inputs.size() - 1, heads);
      }
      for (byte[] last = {}; !heads.isEmpty(); ) {
        Head head = heads.remove();
        if (!Arrays.equals(head.row.key, last)) {
          sink.accept(head.row);
        }
        last = head.row.key;
        read(inputs, head.run, heads);
      }
    } finally {
      for (DataInputStream input : inputs) {
        input.close();
      }
    }
    delete(files);
  }

  private DataOutputStream create(int index) throws IOException {
    runs.add(index, ExportOutput.temporaryFor(neighbor));
    return new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(runs.get(index))));
  }

  private static void write(Row row, DataOutputStream out) throws IOException {
    out.writeInt(row.key.length);
    out.writeInt(row.value.length);
    out.write(row.key);
    out.write(row.value);
    out.writeLong(row.expiryMillis);
  }

  /** A run ends with a key length of 0. */
  private static void read(List<DataInputStream> inputs, int run, PriorityQueue<Head> heads)
      throws IOException {
    DataInputStream in = inputs.get(run);
    int keyLength = in.readInt();
    if (keyLength > 0) {
      int length = in.readInt();
      heads.add(
          new Head(new Row(in.readNBytes(keyLength), in.readNBytes(length), in.readLong()), run));
    }
  }

  private static void delete(List<Path> files) throws IOException {
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
    files.clear();
  }

  /** Drops all rows. */
  @Override
  public void close() throws IOException {
    newest.clear();
    newestBytes = 0;
    delete(runs);
  }
}
