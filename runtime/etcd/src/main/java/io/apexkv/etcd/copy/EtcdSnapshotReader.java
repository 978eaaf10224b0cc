package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest revision of a snapshot file; {@link EtcdSnapshotWriter} describes the format. The heap
 * holds the live keys, and their values stay in the mapped file.
 */
final class EtcdSnapshotReader implements EtcdSource {

  private static final int CHECKSUM_BYTES = 32;
  private static final int CHUNK_BYTES = 1 << 20;

  /** A tombstone's key has one more byte. */
  private static final int REVISION_KEY_BYTES = 17;

  private final Path file;
  private final Map<ByteString, MemorySegment> live =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final Map<Long, Long> leaseSeconds = new HashMap<>();
  private long newest = 1;

  /** Verifies and indexes the file, which stays mapped until the arena is closed. */
  EtcdSnapshotReader(Path file, Arena arena) {
    this.file = file;
    try (FileChannel channel = FileChannel.open(file)) {
      BoltFileReader bolt =
          new BoltFileReader(
              verified(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)));
      bolt.forEach("key", this::addChange);
      bolt.forEach("lease", this::addLease);
      bolt.forEach(
          "meta",
          (name, value) -> {
            if (BoltFileReader.text(name)
                .endsWith("CompactRev")) { // it may have removed the last tombstone
              noteRevision(value);
            }
          });
    } catch (IOException | IndexOutOfBoundsException invalid) {
      throw new UserMistake(
          file
              + " is not a valid etcd snapshot: "
              + (invalid instanceof IOException ? invalid.getMessage() : "a page is out of bounds")
              + ".",
          "Create it with 'etcdctl snapshot save'.");
    }
  }

  private static MemorySegment verified(MemorySegment whole) throws IOException {
    long bytes = whole.byteSize() - CHECKSUM_BYTES;
    MessageDigest digest = KeyDigest.sha256();
    for (long at = 0; at < bytes; at += CHUNK_BYTES) {
      digest.update(bytesOf(whole.asSlice(at, Math.min(CHUNK_BYTES, bytes - at))));
    }
    if (!MessageDigest.isEqual(digest.digest(), bytesOf(whole.asSlice(bytes)))) {
      throw new IOException("its checksum is wrong or missing");
    }
    return whole.asSlice(0, bytes);
  }

  private void addChange(MemorySegment revisionKey, MemorySegment message) throws IOException {
    noteRevision(revisionKey);
    ByteString key = KeyValue.parseFrom(bytesOf(message)).getKey();
    if (revisionKey.byteSize() > REVISION_KEY_BYTES) {
      live.remove(key);
    } else {
      live.put(key, message);
    }
  }

  private void addLease(MemorySegment id, MemorySegment message) throws IOException {
    leaseSeconds.put(
        id.asByteBuffer().getLong(0),
        ProtocolExtensions.number(Empty.parseFrom(bytesOf(message)), 2));
  }

  private void noteRevision(MemorySegment revisionKey) {
    newest = Math.max(newest, revisionKey.asByteBuffer().getLong(0));
  }

  private static byte[] bytesOf(MemorySegment segment) {
    return segment.toArray(ValueLayout.JAVA_BYTE);
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public Head now() {
    return new Head(newest, live.size());
  }

  @Override
  public void read(long revision, BlockingKeyspace.KeySink sink) throws IOException {
    for (MemorySegment message : live.values()) {
      sink.accept(EtcdSource.versionOf(KeyValue.parseFrom(bytesOf(message))));
    }
  }

  @Override
  public List<Long> leases() {
    return List.copyOf(leaseSeconds.keySet());
  }

  @Override
  public long leaseSeconds(long id) {
    return leaseSeconds.getOrDefault(id, 0L);
  }

  @Override
  public byte @Nullable [] firstChangeAfter(long revision) {
    return null;
  }
}
