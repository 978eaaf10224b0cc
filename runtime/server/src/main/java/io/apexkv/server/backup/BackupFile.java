package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.LocalItem;
import io.apexkv.kernel.store.ItemSink;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.node.StartRefused;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads a backup. Its headers and its length are checked at once, its contents when read. */
public final class BackupFile implements Closeable {

  /** The payload of whole blocks of a snapshot file. */
  static final int PIECE_BYTES = Sectors.payloadCapacity(1 << 20);

  /** In the header of a snapshot: how many ms after the backup's beginning it existed, or 0. */
  static final int SAVED_AFTER_AT = 84;

  private static final String REMEDY =
      "Copy the file again from where it was made, or use another backup.";
  private static final String EXPECTED = "Give a file that 'apex backup' wrote.";

  /** Gets the payload of a snapshot in order; each piece but the last has {@link #PIECE_BYTES}. */
  interface PieceSink {
    void piece(ByteBuffer piece) throws IOException;
  }

  /** The items of a group that are no client's keys. */
  private record InternalItems(long history, long hidden) {}

  /** What messages call the backup. */
  private final String name;

  private final FileChannel channel;

  /** The part of a stream that is not yet copied to the channel; empty for a regular file. */
  private final InputStream unread;

  private final BackupHeader header;
  private final List<SnapshotHeader> snapshots = new ArrayList<>();
  private final List<SavedKeyspace> keyspaces = new ArrayList<>();

  /** The snapshot with the keys of all quorum keyspaces; null if there is no keyspace. */
  private final @Nullable SnapshotHeader copies;

  private final @Nullable UserTable users;

  private final Map<Long, Long> payloadOffsets = new TreeMap<>();
  private final Map<Long, Integer> savedAfterMillis = new TreeMap<>();

  /** How far the headers were followed, and the checksum of the last one. */
  private long end;

  private int checksum;

  /** By group, once it has been read. */
  private final Map<Long, InternalItems> internalItems = new TreeMap<>();

  private BackupFile(String name, FileChannel channel, InputStream unread)
      throws IOException, StartRefused {
    this.name = name;
    this.channel = channel;
    this.unread = unread;
    header = readBeginning();
    for (long group = 1; group <= header.groups(); group++) {
      snapshots.add(readGroup(group));
    }
    copies = header.keyspaces() == 0 ? null : readGroup(Config.LOCAL_GROUP);
    while (keyspaces.size() < header.keyspaces()) {
      keyspaces.add(readKeyspace());
    }
    users = header.usersBytes() == 0 ? null : readUsers();
    if (hasBytes(1)) {
      throw damaged("it has at least " + channel.size() + " bytes, expected " + end);
    }
  }

  /** Whether a file begins as a backup does. */
  public static boolean isBackup(Path path) throws IOException {
    if (!Files.isRegularFile(path) || Files.size(path) < Integer.BYTES) {
      return false;
    }
    try (DataInputStream in = new DataInputStream(Files.newInputStream(path))) {
      return in.readInt() == BackupHeader.MAGIC;
    }
  }

  /** Whether a path can be read only once, such as a named pipe. */
  public static boolean isStream(Path path) {
    return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
  }

  /**
   * Opens a backup in a file or a named pipe.
   *
   * @throws StartRefused if it is none, has another version, is cut, or has a damaged header
   */
  public static BackupFile open(Path path) throws IOException, StartRefused {
    String name = "'" + path + "'";
    if (isStream(path)) {
      try (InputStream in = Files.newInputStream(path)) {
        return open(name, in);
      }
    }
    if (!Files.isRegularFile(path)) {
      throw Files.exists(path)
          ? noBackup(name)
          : new StartRefused("there is no file " + name + ".", EXPECTED);
    }
    return open(
        name, FileChannel.open(path, StandardOpenOption.READ), InputStream.nullInputStream());
  }

  /**
   * Opens a backup in a stream, which is read to its end. It is copied to an unlinked temporary
   * file, so that no crash leaves the data there.
   */
  public static BackupFile open(String name, InputStream in) throws IOException, StartRefused {
    FileChannel copy;
    try {
      copy =
          FileChannel.open(
              Files.createTempFile("apex-backup-", ".part"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException refused) {
      throw noRoom(name, refused);
    }
    return open(name, copy, in);
  }

  private static StartRefused noRoom(String name, IOException refused) {
    return new StartRefused(
        "%s can't be copied to the temporary directory '%s': %s."
            .formatted(name, System.getProperty("java.io.tmpdir"), refused.getMessage()),
        "Set TMPDIR to a directory with room for the backup, or give a regular file.");
  }

  static BackupFile open(String name, FileChannel channel, InputStream unread)
      throws IOException, StartRefused {
    try {
      return new BackupFile(name, channel, unread);
    } catch (IOException | StartRefused failed) {
      channel.close();
      throw failed;
    }
  }

  private static StartRefused noBackup(String name) {
    return new StartRefused(
        name + " is not a backup: expected a file that begins with 'APXK'.", EXPECTED);
  }

  private BackupHeader readBeginning() throws IOException, StartRefused {
    if (!hasBytes(Integer.BYTES) || read(0, Integer.BYTES).getInt() != BackupHeader.MAGIC) {
      throw noBackup(name);
    }
    requireBytes(2L * Integer.BYTES, "the version");
    int version = read(Integer.BYTES, Integer.BYTES).getInt();
    if (version < BackupHeader.VERSION || version > BackupHeader.VERSION_WITH_POLICY) {
      throw new StartRefused(
          name
              + " has backup format version "
              + version
              + ", but this program reads versions "
              + BackupHeader.VERSION
              + " to "
              + BackupHeader.VERSION_WITH_POLICY
              + ".",
          "Run the version of ApexKV that wrote it.");
    }
    BackupHeader found = BackupHeader.decode(readHeader(BackupHeader.bytes(version), "the header"));
    if (found == null) {
      throw damaged(
          "expected a cluster with 1 to "
              + Config.MAX_GROUPS
              + " groups and valid settings in the header");
    }
    return found;
  }

  private SnapshotHeader readGroup(long group) throws IOException, StartRefused {
    long offset = end;
    ByteBuffer bytes = readHeader(SnapshotHeader.BYTES, "the header of " + name(group));
    SnapshotHeader found = SnapshotHeader.decode(bytes, 0);
    if (found == null || found.group() != group || found.payloadBytes() < 0) {
      throw damaged("expected a snapshot of " + name(group) + " at offset " + offset);
    }
    requireBytes(found.payloadBytes(), "the data of " + name(group));
    payloadOffsets.put(group, end);
    savedAfterMillis.put(group, bytes.getInt(SAVED_AFTER_AT));
    end += found.payloadBytes();
    return found;
  }

  /**
   * The Unix time at which a group had the log time of its snapshot. Two clocks tell it: that of
   * the command, and log time itself, which began as a server's clock. The later one counts, so
   * that one wrong clock ends no key.
   */
  long savedAtMillis(SnapshotHeader snapshot) {
    long afterMillis = savedAfterMillis.getOrDefault(snapshot.group(), 0);
    return Math.max(snapshot.logTimeMillis(), header.began().toEpochMilli() + afterMillis);
  }

  private static String name(long group) {
    return group == Config.LOCAL_GROUP ? "the quorum keyspaces" : "group " + group;
  }

  private SavedKeyspace readKeyspace() throws IOException, StartRefused {
    String what = "the settings of quorum keyspace " + (keyspaces.size() + 1);
    SavedKeyspace found = SavedKeyspace.decode(readHeader(SavedKeyspace.BYTES, what));
    if (found == null) {
      throw damaged(what + " are invalid");
    }
    return found;
  }

  private UserTable readUsers() throws IOException, StartRefused {
    UserTable found =
        UserCodec.decode(readHeader(header.usersBytes(), "the users"), 0, header.usersBytes());
    if (found == null) {
      throw damaged("the users are invalid");
    }
    return found;
  }

  private ByteBuffer readHeader(int length, String what) throws IOException, StartRefused {
    requireBytes((long) length + Integer.BYTES, what);
    ByteBuffer bytes = read(end, length);
    checksum = BackupHeader.checksum(checksum, bytes);
    requireChecksum(checksum, read(end + length, Integer.BYTES).getInt(), what);
    end += length + Integer.BYTES;
    return bytes;
  }

  /** Which cluster was saved, and when. */
  public BackupHeader header() {
    return header;
  }

  /** The snapshot of each group, ascending. */
  public List<SnapshotHeader> snapshots() {
    return List.copyOf(snapshots);
  }

  /** These, and then the one of the local group, if there are quorum keyspaces. */
  List<SnapshotHeader> allSnapshots() {
    return Stream.concat(snapshots.stream(), Stream.ofNullable(copies)).toList();
  }

  /** The quorum keyspaces. Their ids in the file, and in a restored cluster, count from 1. */
  public List<SavedKeyspace> keyspaces() {
    return List.copyOf(keyspaces);
  }

  /** Empty if the cluster never had any. Grants name keyspaces by their ids in the file. */
  public Optional<UserTable> users() {
    return Optional.ofNullable(users);
  }

  /**
   * How many items of group 1 are no keys, but parts of keyspaces with history. It reads that
   * group, unless that was done before. If it is damaged, the count is wrong.
   */
  public long historyItems() throws IOException {
    return internalItems(snapshots.getFirst()).history;
  }

  /** The clients' keys of a group. Like {@link #historyItems}, it reads the group once. */
  public long keys(SnapshotHeader snapshot) throws IOException {
    InternalItems internal = internalItems(snapshot);
    return snapshot.items() - internal.history - internal.hidden;
  }

  private InternalItems internalItems(SnapshotHeader snapshot) throws IOException {
    if (!internalItems.containsKey(snapshot.group())) {
      var _ = scan(snapshot, _ -> {});
    }
    return Objects.requireNonNull(internalItems.get(snapshot.group()));
  }

  /** The size of the file. */
  public long bytes() {
    return end;
  }

  /** Gives the bytes of the whole file, in order. */
  public void copyTo(Consumer<byte[]> pieces) throws IOException {
    for (long done = 0; done < end; done += PIECE_BYTES) {
      pieces.accept(read(done, (int) Math.min(PIECE_BYTES, end - done)).array());
    }
  }

  /** Eight hex digits that depend on the whole file, so that people can tell backups apart. */
  public String checksum() {
    return HexFormat.of().toHexDigits(checksum);
  }

  /**
   * Reads everything.
   *
   * @throws StartRefused if something is damaged
   */
  public void verify() throws IOException, StartRefused {
    for (SnapshotHeader snapshot : allSnapshots()) {
      readPayload(snapshot, piece -> {});
    }
  }

  /** Gives each key with its value, of a file that was {@linkplain #verify verified}. */
  public void items(ItemSink items) throws IOException {
    for (SnapshotHeader snapshot : snapshots) {
      items(snapshot, items);
    }
  }

  /** The same for the keys of the quorum keyspaces. */
  public void keyspaceItems(Consumer<LocalItem> items) throws IOException {
    if (copies != null) {
      items(copies, (buffer, offset, _) -> items.accept(new LocalItem(buffer, offset)));
    }
  }

  private void items(SnapshotHeader snapshot, ItemSink items) throws IOException {
    long offset = payloadOffset(snapshot) + snapshot.sessionBytes();
    for (long i = 0; i < snapshot.items(); i++) {
      int bytes = Items.bytes(read(offset, Items.HEADER_BYTES), 0);
      items.item(read(offset, bytes), 0, bytes);
      offset += bytes;
    }
  }

  /** Reads the sessions and items of a group. Damage is noticed only after the last piece. */
  void readPayload(SnapshotHeader snapshot, PieceSink sink) throws IOException, StartRefused {
    requireChecksum(scan(snapshot, sink), snapshot.crc(), "the data of " + name(snapshot.group()));
  }

  /** Reads a group, counts its internal items, and returns its checksum. */
  private int scan(SnapshotHeader snapshot, PieceSink sink) throws IOException {
    int headBytes =
        Items.HEADER_BYTES + Math.max(RevisionKeys.PREFIX_BYTES, HiddenKeys.PREFIX_BYTES);
    Crc crc = new Crc().begin();
    long history = 0;
    long hidden = 0;
    long item = snapshot.sessionBytes();
    for (long done = 0; done < snapshot.payloadBytes(); done += PIECE_BYTES) {
      // The head of a piece's last item may reach into the next piece.
      int bytes = (int) Math.min(PIECE_BYTES + headBytes, snapshot.payloadBytes() - done);
      ByteBuffer piece = read(payloadOffset(snapshot) + done, bytes);
      while (item - done + headBytes <= bytes) {
        int at = (int) (item - done);
        int key = at + Items.HEADER_BYTES;
        history += RevisionKeys.isReserved(piece, key, Items.keyLength(piece, at)) ? 1 : 0;
        hidden += HiddenKeys.isHidden(piece, key, Items.keyLength(piece, at)) ? 1 : 0;
        item += Math.max(Items.HEADER_BYTES, Items.bytes(piece, at));
      }
      piece = piece.slice(0, Math.min(bytes, PIECE_BYTES));
      crc.add(piece, 0, piece.limit());
      sink.piece(piece);
    }
    internalItems.put(snapshot.group(), new InternalItems(history, hidden));
    return crc.value();
  }

  private long payloadOffset(SnapshotHeader snapshot) {
    return Objects.requireNonNull(payloadOffsets.get(snapshot.group()));
  }

  private ByteBuffer read(long offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException(name + " became shorter while it was read");
      }
    }
    return bytes.flip();
  }

  /** Whether so many bytes follow {@link #end}. It waits for those of a stream. */
  private boolean hasBytes(long more) throws IOException, StartRefused {
    for (long missing; (missing = more - (channel.size() - end)) > 0; ) {
      byte[] piece = unread.readNBytes((int) Math.min(missing, PIECE_BYTES));
      if (piece.length == 0) {
        return false;
      }
      try {
        FileWrites.write(channel, ByteBuffer.wrap(piece));
      } catch (IOException refused) {
        throw noRoom(name, refused);
      }
    }
    return true;
  }

  private void requireBytes(long more, String what) throws IOException, StartRefused {
    if (!hasBytes(more)) {
      throw new StartRefused(
          "%s is cut off in %s: it has %d bytes, expected at least %d."
              .formatted(name, what, channel.size(), end + more),
          REMEDY);
    }
  }

  private void requireChecksum(int found, int expected, String what) throws StartRefused {
    if (found != expected) {
      throw damaged("%s has checksum %08x, expected %08x".formatted(what, found, expected));
    }
  }

  private StartRefused damaged(String what) {
    return new StartRefused(name + " is damaged: " + what + ".", REMEDY);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
