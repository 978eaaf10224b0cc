package io.apexkv.etcd.copy;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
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
import java.util.function.Function;

/**
 * Writes the file that {@code etcdctl snapshot save} would produce for an etcd compacted at its
 * current revision: a bbolt file, then its SHA-256. Numbers in keys are big-endian.
 *
 * <pre>
 *   bucket     key                           value
 *   key        revision u64 · '_' · sub u64  a KeyValue of the API; a tombstone's key ends in 't'
 *   lease      id u64                        a message with the id (1) and the TTL in seconds (2)
 *   meta       finishedCompactRev            revision u64 · '_' · 0 u64; etcd resumes from it
 *   auth       authEnabled, authRevision     u8, u64
 *   authUsers  name                          a User of the API
 *   authRoles  name                          a Role of the API
 * </pre>
 *
 * <p>Keys arrive in key order, but are written in revision order. They are spooled to a temporary
 * file, and the heap holds only their offsets.
 */
final class EtcdSnapshotWriter implements Closeable {

  private static final List<String> EMPTY_BUCKETS =
      List.of("alarm", "cluster", "members", "members_removed");

  static final String AUTH_ENABLED = "authEnabled";

  private record SpooledKey(long revision, long offset, int bytes, boolean isTombstone) {}

  private final Path file;
  private final FileChannel spool;
  private final OutputStream spooled;
  private final List<SpooledKey> spooledKeys = new ArrayList<>();
  private long spooledBytes;

  EtcdSnapshotWriter(Path file) throws IOException {
    this.file = file;
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    spool =
        FileChannel.open(
            Files.createTempFile(directory, "apex-export-", ".part"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    spooled = new BufferedOutputStream(Channels.newOutputStream(spool), 256 << 10);
  }

  /** Adds a live key or a deletion. Those of one revision keep their order. */
  void add(KeyVersion version) throws IOException {
    byte[] message =
        KeyValue.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(version.key()))
            .setValue(UnsafeByteOperations.unsafeWrap(version.value()))
            .setModRevision(version.revision())
            .setCreateRevision(version.created())
            .setVersion(version.writes())
            .setLease(version.lease())
            .build()
            .toByteArray();
    spooledKeys.add(
        new SpooledKey(version.revision(), spooledBytes, message.length, version.isDeletion()));
    spooled.write(message);
    spooledBytes += message.length;
  }

  int keys() {
    return spooledKeys.size();
  }

  /**
   * @param auth null if it is unknown
   */
  void write(
      long revision,
      Map<Long, Long> leaseSeconds,
      @Nullable EtcdAuth auth,
      EtcdCopier.CopyProgress progress)
      throws IOException {
    spooled.flush();
    try (BoltFileWriter bolt = new BoltFileWriter(file)) {
      writeKeys(bolt, revision, progress);
      writeAuth(bolt, auth);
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

  private void writeKeys(BoltFileWriter bolt, long revision, EtcdCopier.CopyProgress progress)
      throws IOException {
    spooledKeys.sort((one, other) -> Long.compare(one.revision, other.revision));
    long subRevision = 0;
    for (int i = 0; i < spooledKeys.size(); i++) {
      SpooledKey key = spooledKeys.get(i);
      subRevision = i > 0 && spooledKeys.get(i - 1).revision == key.revision ? subRevision + 1 : 0;
      byte[] id = revisionKey(key.revision, subRevision);
      bolt.put(key.isTombstone ? tombstone(id) : id, read(key));
      progress.show("writing the snapshot", i, spooledKeys.size());
    }
    // etcdutl takes the revision from the last change, so a tombstone without a key marks it.
    if (revision > (spooledKeys.isEmpty() ? 1 : spooledKeys.getLast().revision)) {
      bolt.put(tombstone(revisionKey(revision, 0)), new byte[0]);
    }
    bolt.endBucket("key");
  }

  /** The spool is not mapped, because it would count as resident memory. */
  private byte[] read(SpooledKey key) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(key.bytes);
    while (message.hasRemaining()) {
      if (spool.read(message, key.offset + message.position()) < 0) {
        throw new EOFException("the temporary file of " + file + " was truncated");
      }
    }
    return message.array();
  }

  private static void writeAuth(BoltFileWriter bolt, @Nullable EtcdAuth auth) throws IOException {
    if (auth != null) {
      bolt.put(
          AUTH_ENABLED.getBytes(StandardCharsets.US_ASCII),
          new byte[] {(byte) (auth.isEnabled() ? 1 : 0)});
      bolt.put("authRevision".getBytes(StandardCharsets.US_ASCII), Longs.toByteArray(1));
    }
    bolt.endBucket("auth");
    writeByName(bolt, "authUsers", auth == null ? List.of() : auth.users(), User::getName);
    writeByName(bolt, "authRoles", auth == null ? List.of() : auth.roles(), Role::getName);
  }

  private static <T extends Message> void writeByName(
      BoltFileWriter bolt, String bucket, List<T> rows, Function<T, ByteString> name)
      throws IOException {
    Comparator<T> order =
        Comparator.comparing(name, ByteString.unsignedLexicographicalComparator());
    for (T row : rows.stream().sorted(order).toList()) {
      bolt.put(name.apply(row).toByteArray(), row.toByteArray());
    }
    bolt.endBucket(bucket);
  }

  private static void writeLeases(BoltFileWriter bolt, Map<Long, Long> leaseSeconds)
      throws IOException {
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

  private static byte[] revisionKey(long revision, long subRevision) {
    return ByteBuffer.allocate(2 * Long.BYTES + 1)
        .putLong(revision)
        .put((byte) '_')
        .putLong(subRevision)
        .array();
  }

  private static byte[] tombstone(byte[] revisionKey) {
    return Bytes.concat(revisionKey, new byte[] {'t'});
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
