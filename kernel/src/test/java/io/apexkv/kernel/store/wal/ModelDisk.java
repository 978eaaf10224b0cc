package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.superblock.Superblock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A disk that keeps the contract and nothing more: completions come in any order, and a crash
 * leaves of every operation under way whatever the contract allows.
 */
public class ModelDisk extends BareHost {

  /** An operation under way. */
  public record Pending(
      long ticket,
      String kind,
      FileId file,
      long offset,
      @Nullable ByteBuffer buffer,
      int bufferOffset,
      long length,
      ByteBuffer bytes) {

    Pending as(String other) {
      return new Pending(ticket, other, file, offset, buffer, bufferOffset, length, bytes);
    }
  }

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  public final TreeMap<FileId, byte[]> files = new TreeMap<>();
  public final List<Pending> pending = new ArrayList<>();

  /**
   * What can be read and is not durable, from plain writes and from a killed process: sectors with
   * what was there before.
   */
  private final Map<FileId, Map<Integer, byte[]>> cachedSectors = new TreeMap<>();

  /** By the ticket of a sync under way: what it will make durable. */
  private final Map<Long, Map<Integer, byte[]>> syncing = new TreeMap<>();

  private final Set<FileId> cachedCreations = new TreeSet<>();
  private final Map<FileId, byte[]> cachedDeletions = new TreeMap<>();

  /** Every write completed since the last crash, for those who want to look at it. */
  final List<Pending> written = new ArrayList<>();

  long bytesRead;

  /** No file can be made; every second attempt leaves one of another content behind. */
  public boolean full;

  private int refused;

  /** Writes extend a file of the log that was cut short up to this size. */
  int segmentBytes;

  /** Reads that include this offset of any file fail. */
  public long unreadableOffset = -1;

  @Nullable DiskStatus failNext;
  String failKind = "";

  /** Completes one operation. */
  public void complete(int place, Disk disk) {
    Pending op = pending.remove(place);
    if (failNext != null && op.kind().equals(failKind)) {
      DiskStatus status = failNext;
      failNext = null;
      disk.done(op.ticket(), status, op.buffer(), 0);
      return;
    }
    if (op.kind().equals("read")
        && unreadableOffset >= op.offset()
        && unreadableOffset < op.offset() + op.length()) {
      disk.done(op.ticket(), DiskStatus.IO_ERROR, op.buffer(), 0);
      return;
    }
    if (full && op.kind().equals("create")) {
      check(!files.containsKey(op.file()), "a new file is new: " + op.file());
      if (refused++ % 2 == 0) {
        files.put(op.file(), new byte[4096]);
      }
      disk.done(op.ticket(), DiskStatus.NO_SPACE, null, 0);
      return;
    }
    if (op.kind().equals("delete") && !files.containsKey(op.file())) {
      disk.done(op.ticket(), DiskStatus.NO_SUCH_FILE, null, 0);
      return;
    }
    int length = perform(op);
    disk.done(op.ticket(), DiskStatus.OK, op.buffer(), length);
  }

  /** Ends all that a queue has to do, in its order, and all that follows from it. */
  public void settle(Disk queue) {
    queue.emit(this);
    while (!pending.isEmpty()) {
      complete(0, queue);
      queue.emit(this);
    }
  }

  /**
   * Every read under way gets what is on the medium now, and its completion when its turn comes.
   */
  void readNow() {
    for (Pending op : pending) {
      if (op.kind().equals("read")) {
        perform(op);
      }
    }
    pending.replaceAll(op -> op.kind().equals("read") ? op.as("was read") : op);
  }

  private int perform(Pending op) {
    switch (op.kind()) {
      case "create" -> {
        check(!files.containsKey(op.file()), "a new file is new: " + op.file());
        files.put(op.file(), op.bytes().array().clone());
        cachedDeletions.remove(op.file());
        cachedCreations.remove(op.file());
      }
      case "write" -> {
        op.bytes().get(0, file(op), (int) op.offset(), (int) op.length());
        Map<Integer, byte[]> cached = cachedSectors.getOrDefault(op.file(), new TreeMap<>());
        for (int sector = 0; sector < op.length() / 512; sector++) {
          cached.remove((int) op.offset() / 512 + sector);
        }
        written.add(op);
      }
      case "plain write" -> {
        for (int sector = 0; sector < op.length() / 512; sector++) {
          keep(op, sector);
        }
      }
      case "read" -> {
        ByteBuffer buffer = buffer(op);
        buffer.put(op.bufferOffset(), file(op), (int) op.offset(), (int) op.length());
      }
      case "was read" -> {}
      case "delete" -> {
        check(files.remove(op.file()) != null, "a deleted file exists");
        cachedCreations.remove(op.file());
        cachedSectors.remove(op.file());
      }
      case "list" -> {
        return list(op);
      }
      default -> {
        check(files.containsKey(op.file()), "a synced file exists");
        synced(op.file(), syncing.remove(op.ticket()));
      }
    }
    return (int) op.length();
  }

  /** Sectors that were written again since the sync began are durable as they were then. */
  private void synced(FileId file, @Nullable Map<Integer, byte[]> covered) {
    Map<Integer, byte[]> cached = cachedSectors.getOrDefault(file, new TreeMap<>());
    if (covered != null) {
      covered.forEach(
          (sector, then) -> {
            if (Arrays.equals(then, sector(file, sector))) {
              cached.remove(sector);
            } else {
              cached.replace(sector, then);
            }
          });
    }
  }

  private byte[] sector(FileId file, int sector) {
    return Arrays.copyOfRange(bytes(file), sector * 512, sector * 512 + 512);
  }

  private int list(Pending op) {
    ByteBuffer buffer = buffer(op);
    int at = op.bufferOffset();
    for (Map.Entry<FileId, byte[]> file : files.entrySet()) {
      buffer.putLong(at, (long) file.getKey().kind().code() << 56);
      buffer.putLong(at + 8, file.getKey().id());
      buffer.putLong(at + 16, file.getValue().length);
      at += LIST_ROW_BYTES;
    }
    return at - op.bufferOffset();
  }

  /**
   * The power fails: the contract's worst, by lot, for what is under way and for what an earlier
   * {@link #kill} left in a cache.
   */
  public void losePower(Random random) {
    for (Map.Entry<FileId, byte[]> file : cachedDeletions.entrySet()) {
      if (random.nextBoolean()) {
        files.putIfAbsent(file.getKey(), file.getValue());
      }
    }
    for (FileId file : cachedCreations) {
      if (random.nextBoolean()) {
        files.remove(file);
      }
    }
    for (Map.Entry<FileId, Map<Integer, byte[]>> file : cachedSectors.entrySet()) {
      byte[] bytes = files.get(file.getKey());
      if (bytes != null && random.nextInt(4) > 0) {
        revert(bytes, file.getValue(), random);
      }
    }
    cachedDeletions.clear();
    cachedCreations.clear();
    cachedSectors.clear();
    interrupt(random);
    cachedDeletions.clear();
    cachedCreations.clear();
    cachedSectors.clear();
  }

  /**
   * The process dies and the machine lives: what was under way may be read from a cache from now
   * on, and is still lost when the power fails, unless it is synced or written again before.
   */
  public void kill(Random random) {
    interrupt(random);
  }

  /** One of the two, by lot. */
  public void crash(Random random) {
    if (random.nextBoolean()) {
      kill(random);
    } else {
      losePower(random);
    }
  }

  /** The cache is lost, as it may be when the power fails. */
  void loseCache() {
    cachedSectors.forEach(
        (file, before) ->
            before.forEach(
                (sector, bytes) -> System.arraycopy(bytes, 0, bytes(file), sector * 512, 512)));
    cachedSectors.clear();
  }

  private static void revert(byte[] bytes, Map<Integer, byte[]> before, Random random) {
    boolean all = random.nextBoolean();
    for (Map.Entry<Integer, byte[]> sector : before.entrySet()) {
      if (all || random.nextBoolean()) {
        System.arraycopy(sector.getValue(), 0, bytes, sector.getKey() * 512, 512);
      }
    }
  }

  private void interrupt(Random random) {
    for (Pending op : pending) {
      switch (op.kind()) {
        case "write", "plain write" -> tear(op, random);
        case "create" -> {
          if (random.nextBoolean()) {
            byte[] content = new byte[(int) op.length()];
            if (random.nextBoolean()) {
              random.nextBytes(content);
            }
            files.put(op.file(), content);
            cachedCreations.add(op.file());
          }
        }
        case "delete" -> {
          if (!files.containsKey(op.file())) {
            continue;
          }
          if (random.nextBoolean()) {
            random.nextBytes(file(op));
          }
          if (random.nextBoolean()) {
            cachedDeletions.put(op.file(), file(op));
            files.remove(op.file());
          }
        }
        default -> {}
      }
    }
    pending.clear();
    written.clear();
    syncing.clear();
  }

  /** Leaves any subset of the sectors: none, all, a prefix, or each by lot. */
  private void tear(Pending op, Random random) {
    int sectors = (int) op.length() / 512;
    int prefix = random.nextInt(sectors + 1);
    int shape = random.nextInt(4);
    int odds = 1 + random.nextInt(15);
    for (int sector = 0; sector < sectors; sector++) {
      boolean stays =
          switch (shape) {
            case 0 -> sector < prefix;
            case 1 -> sector >= prefix;
            case 2 -> random.nextInt(16) < odds;
            default -> random.nextInt(sectors) > 0;
          };
      if (stays) {
        keep(op, sector);
      }
    }
  }

  /** One sector of a write under way reaches the medium. */
  void keep(Pending op, int sector) {
    int place = (int) op.offset() / 512 + sector;
    byte[] before = sector(op.file(), place);
    cachedSectors.computeIfAbsent(op.file(), file -> new TreeMap<>()).putIfAbsent(place, before);
    op.bytes().get(sector * 512, file(op), (int) op.offset() + sector * 512, 512);
  }

  Map<FileId, byte[]> copyOfFiles() {
    Map<FileId, byte[]> copy = new TreeMap<>();
    files.forEach((id, bytes) -> copy.put(id, bytes.clone()));
    return copy;
  }

  static ModelDisk holding(Map<FileId, byte[]> files) {
    ModelDisk disk = new ModelDisk();
    files.forEach((id, bytes) -> disk.files.put(id, bytes.clone()));
    return disk;
  }

  /** The same files for tools. */
  public FileImage image() {
    return new FileImage() {
      @Override
      public long bytes(FileId file) {
        byte[] bytes = files.get(file);
        return bytes == null ? -1 : bytes.length;
      }

      @Override
      public boolean read(FileId file, long offset, ByteBuffer buffer, int at, int length) {
        buffer.put(at, ModelDisk.this.bytes(file), (int) offset, length);
        return true;
      }
    };
  }

  public byte[] bytes(FileId file) {
    return Objects.requireNonNull(files.get(file), () -> "no file " + file);
  }

  byte[] segment(long id) {
    return bytes(new FileId(FileId.Kind.WAL, id));
  }

  private byte[] file(Pending op) {
    return bytes(op.file());
  }

  private static ByteBuffer buffer(Pending op) {
    return Objects.requireNonNull(op.buffer(), "no buffer");
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  @Override
  public void diskCreate(long ticket, FileId file, long sizeBytes, FileContent content) {
    ByteBuffer bytes = ByteBuffer.allocate((int) sizeBytes);
    content.put(0, bytes, bytes.capacity());
    pending.add(new Pending(ticket, "create", file, 0, null, 0, sizeBytes, bytes));
  }

  @Override
  public void diskWrite(
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable) {
    check(durable || file.kind() != FileId.Kind.WAL, "the log knows only durable writes");
    if (file.kind() == FileId.Kind.WAL && fileOffset + length <= segmentBytes) {
      int size = Math.max(bytes(file).length, (int) fileOffset + length);
      files.put(file, size == bytes(file).length ? bytes(file) : Arrays.copyOf(bytes(file), size));
    }
    check(fileOffset + length <= bytes(file).length, "a write stays inside its file");
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    pending.add(
        new Pending(
            ticket,
            durable ? "write" : "plain write",
            file,
            fileOffset,
            buffer,
            offset,
            length,
            ByteBuffer.wrap(bytes)));
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    bytesRead += length;
    pending.add(new Pending(ticket, "read", file, fileOffset, buffer, offset, length, NOTHING));
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    pending.add(new Pending(ticket, "sync", file, 0, null, 0, 0, NOTHING));
    Map<Integer, byte[]> covered = new TreeMap<>();
    for (int sector : cachedSectors.getOrDefault(file, Map.of()).keySet()) {
      covered.put(sector, sector(file, sector));
    }
    syncing.put(ticket, covered);
  }

  @Override
  public void diskDelete(long ticket, FileId file) {
    pending.add(new Pending(ticket, "delete", file, 0, null, 0, 0, NOTHING));
  }

  @Override
  public void diskList(long ticket, ByteBuffer buffer, int offset, int length) {
    pending.add(new Pending(ticket, "list", Superblock.FILE, 0, buffer, offset, length, NOTHING));
  }
}
