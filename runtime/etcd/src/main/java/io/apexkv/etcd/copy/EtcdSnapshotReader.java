package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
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
  private long appliedIndex;
  private final List<User> users = new ArrayList<>();
  private final List<Role> roles = new ArrayList<>();
  private boolean hasAuthState;
  private boolean isAuthEnabled;

  /**
   * Indexes the file, which stays mapped until the arena is closed.
   *
   * @param hasChecksum false for the database of a data directory
   */
  EtcdSnapshotReader(Path file, boolean hasChecksum, Arena arena) {
    this.file = file;
    try (FileChannel channel = FileChannel.open(file)) {
      MemorySegment whole = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
      BoltFileReader bolt = new BoltFileReader(hasChecksum ? verified(whole) : whole);
      bolt.forEach("key", this::addChange);
      bolt.forEach("lease", this::addLease);
      bolt.forEach("meta", this::addMetadata);
      if (bolt.has("auth")) {
        bolt.forEach("auth", this::addAuthState);
        bolt.forEach("authUsers", (_, user) -> users.add(User.parseFrom(bytesOf(user))));
        bolt.forEach("authRoles", (_, role) -> roles.add(Role.parseFrom(bytesOf(role))));
      }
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
    // --bump-revision adds a change without a key.
    if (revisionKey.byteSize() > REVISION_KEY_BYTES || key.isEmpty()) {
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

  private void addMetadata(MemorySegment key, MemorySegment value) {
    String name = BoltFileReader.text(key);
    if (name.endsWith("CompactRev")) { // it may have removed the last tombstone
      noteRevision(value);
    } else if (name.equals("consistent_index")) {
      appliedIndex = value.asByteBuffer().getLong(0);
    }
  }

  /** etcd always stores a revision here. Version 0.2.0 left the bucket empty. */
  private void addAuthState(MemorySegment key, MemorySegment value) {
    hasAuthState = true;
    if (BoltFileReader.text(key).equals(EtcdSnapshotWriter.AUTH_ENABLED)) {
      isAuthEnabled = value.get(ValueLayout.JAVA_BYTE, 0) != 0;
    }
  }

  private void noteRevision(MemorySegment revisionKey) {
    newest = Math.max(newest, revisionKey.asByteBuffer().getLong(0));
  }

  private static byte[] bytesOf(MemorySegment segment) {
    return segment.toArray(ValueLayout.JAVA_BYTE);
  }

  /** The index of the last log entry that etcd has applied to the file; 0 if it names none. */
  long appliedIndex() {
    return appliedIndex;
  }

  /** The revision, and a hash of all that an import takes. It has no white space. */
  String digest() throws IOException {
    KeyDigest digest = new KeyDigest();
    read(newest, digest::add);
    digest.add(new TreeMap<>(leaseSeconds).toString().getBytes(StandardCharsets.US_ASCII));
    digest.add(new byte[] {(byte) (isAuthEnabled ? 1 : 0)});
    users.forEach(user -> digest.add(user.toByteArray()));
    roles.forEach(role -> digest.add(role.toByteArray()));
    return "revision-" + newest + "-" + digest.finish().substring(0, 16);
  }

  @Override
  public @Nullable EtcdAuth auth() {
    return hasAuthState ? new EtcdAuth(users, roles, isAuthEnabled) : null;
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
