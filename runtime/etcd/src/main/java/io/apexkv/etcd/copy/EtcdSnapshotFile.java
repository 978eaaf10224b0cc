package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.apexkv.client.history.KeyVersion;
import io.etcd.jetcd.api.KeyValue;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Writes what {@code etcdctl snapshot save} would give for an etcd that is compacted at its newest
 * revision: a {@link BoltFile}, and then its SHA-256. Numbers in keys are big-endian.
 *
 * <pre>
 *   bucket   key                             value
 *   key      revision u64 · '_' · place u64  a KeyValue of the API
 *   lease    id u64                          a message with the id (1) and the seconds (2)
 *   meta     finishedCompactRev              revision u64 · '_' · 0 u64; etcd goes on from it
 * </pre>
 *
 * <p>Keys come in their own order, but are written in that of their revisions. Meanwhile they wait
 * in a second file, and the heap has only their places.
 */
final class EtcdSnapshotFile implements Closeable {

  private static final List<String> EMPTY_BUCKETS =
      List.of("alarm", "auth", "authRoles", "authUsers", "cluster", "members", "members_removed");

  private record Waiting(long revision, long offset, int bytes) {}

  private final Path file;
  private final FileChannel spool;
  private final OutputStream spooled;
  private final List<Waiting> waiting = new ArrayList<>();
  private long spooledBytes;

  EtcdSnapshotFile(Path file) throws IOException {
    this.file = file;
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    spool =
        FileChannel.open(
            Files.createTempFile(directory, "apex-export-", ".part"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    spooled = new BufferedOutputStream(Channels.newOutputStream(spool));
  }

  void add(KeyVersion version) throws IOException {
    byte[] message =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFrom(version.key()))
            .setValue(ByteString.copyFrom(version.value()))
            .setModRevision(version.revision())
            .setCreateRevision(version.created())
            .setVersion(version.writes())
            .setLease(version.lease())
            .build()
            .toByteArray();
    waiting.add(new Waiting(version.revision(), spooledBytes, message.length));
    spooled.write(message);
    spooledBytes += message.length;
  }

  int keys() {
    return waiting.size();
  }

  void write(long revision, Map<Long, Long> leaseSeconds, EtcdCopier.CopyProgress progress)
      throws IOException {
    try (BoltFile bolt = new BoltFile(file)) {
      writeKeys(bolt, progress);
      writeLeases(bolt, leaseSeconds);
      for (String name : List.of("finishedCompactRev", "scheduledCompactRev")) {
        bolt.put(name.getBytes(StandardCharsets.US_ASCII), revisionKey(revision, 0));
      }
      bolt.endBucket("meta");
      for (String name : EMPTY_BUCKETS) {
        bolt.endBucket(name);
      }
      bolt.finish();
    }
    MessageDigest digest = KeyDigest.sha256();
    try (InputStream whole = new DigestInputStream(Files.newInputStream(file), digest)) {
      whole.transferTo(OutputStream.nullOutputStream());
    }
    Files.write(file, digest.digest(), StandardOpenOption.APPEND);
  }

  private void writeKeys(BoltFile bolt, EtcdCopier.CopyProgress progress) throws IOException {
    spooled.flush();
    waiting.sort(Comparator.comparingLong(Waiting::revision));
    InputStream messages = Channels.newInputStream(spool);
    long place = 0;
    for (int i = 0; i < waiting.size(); i++) {
      Waiting key = waiting.get(i);
      place = i > 0 && waiting.get(i - 1).revision == key.revision ? place + 1 : 0;
      spool.position(key.offset);
      bolt.put(revisionKey(key.revision, place), messages.readNBytes(key.bytes));
      progress.show("writing the snapshot", i, waiting.size());
    }
    bolt.endBucket("key");
  }

  private static void writeLeases(BoltFile bolt, Map<Long, Long> leaseSeconds) throws IOException {
    Map<Long, Long> sorted = new TreeMap<>(Long::compareUnsigned);
    sorted.putAll(leaseSeconds);
    for (Map.Entry<Long, Long> lease : sorted.entrySet()) {
      ByteArrayOutputStream message = new ByteArrayOutputStream();
      CodedOutputStream fields = CodedOutputStream.newInstance(message);
      fields.writeInt64(1, lease.getKey());
      fields.writeInt64(2, lease.getValue());
      fields.flush();
      bolt.put(
          ByteBuffer.allocate(Long.BYTES).putLong(lease.getKey()).array(), message.toByteArray());
    }
    bolt.endBucket("lease");
  }

  private static byte[] revisionKey(long revision, long place) {
    return ByteBuffer.allocate(2 * Long.BYTES + 1)
        .putLong(revision)
        .put((byte) '_')
        .putLong(place)
        .array();
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
