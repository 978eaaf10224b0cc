package io.apexkv.sim.disk;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.SimDiskOperation.Kind;
import io.apexkv.sim.event.EventQueue;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The disk of one node, which outlives its processes.
 *
 * <p>The latency of an operation depends on its identity (node, process, ticket), so operations
 * complete in any order. A write takes the buffer's bytes at its submission. At its completion the
 * disk checks that they did not change, because the buffer belongs to the disk until then.
 */
public final class SimDisk implements DurableImage {

  private static final byte[] NO_BYTES = {};
  private static final int ONE_IN_TWO = Luck.MILLION / 2;

  private final EventQueue queue;
  private final Luck luck;
  private final int node;
  private final Latency latency;
  private final TreeMap<FileId, SimFile> files = new TreeMap<>();

  /** Files that are gone, though a loss of power may bring them back. */
  private final TreeMap<FileId, SimFile> ghosts = new TreeMap<>();

  private final List<SimDiskOperation> inFlight = new ArrayList<>();
  private final DiskErrors errors = new DiskErrors();
  private final DiskDamage damage = new DiskDamage(files);
  private final CorruptReads corruptReads = new CorruptReads();
  private long tableReads;
  private long tableReadBytes;

  private @Nullable DiskListener listener;
  private long crashes;
  private int writesInFlight;

  /** Every latency is multiplied by this; 1 unless a fault slows the disk. */
  private long slowness = 1;

  private long slowUntilNanos = Long.MAX_VALUE;

  private boolean full;

  /** Whether the running process has listed its files. The first listing is that of its boot. */
  private boolean hasListed;

  /** What all files may take; 0 if that has no bound. */
  private long capacityBytes;

  /** Nothing completes before this moment: a stalled device. */
  private long stalledUntilNanos;

  private @Nullable FileId lastCreated;
  private int repeatedCreations;

  /** An empty disk. */
  public SimDisk(EventQueue queue, Luck luck, int node, Latency latency) {
    this.queue = queue;
    this.luck = luck;
    this.node = node;
    this.latency = latency;
  }

  /** Connects the process that uses the disk from now on. */
  public void attach(DiskListener listener) {
    Check.that(inFlight.isEmpty(), "a disk is attached when nothing is in flight");
    this.listener = listener;
    hasListed = false;
  }

  /** Multiplies latencies from now on. */
  public void slowDown(long factor) {
    slowDown(factor, Long.MAX_VALUE);
  }

  /** The same, but what is under way when the disk is healed takes only its usual time more. */
  public void slowDown(long factor, long healAtNanos) {
    slowness = factor;
    slowUntilNanos = healAtNanos;
  }

  /** Holds back every completion until then. */
  public void stallUntil(long timeNanos) {
    stalledUntilNanos = Math.max(stalledUntilNanos, timeNanos);
  }

  /** Whether it is stalled for good, and no write to the log waits for it yet. */
  public boolean isStuckUntried() {
    return stalledUntilNanos == Long.MAX_VALUE && !isWriting(FileId.Kind.WAL);
  }

  /** From now on there is no room for another file, until {@link #makeRoom}. */
  public void fill() {
    full = true;
  }

  /** From now on it has this size, also when it is healed. */
  public void resize(long bytes) {
    capacityBytes = bytes;
  }

  /** Changes its size; negative if another program takes space. */
  public void grow(long bytes) {
    capacityBytes += bytes;
  }

  /** How often one file of this kind has been recreated since any other file was created. */
  public int repeatedCreations(FileId.Kind kind) {
    return lastCreated != null && lastCreated.kind() == kind ? repeatedCreations : 0;
  }

  /** Whether it has a size, so that its host can tell the {@link #freeBytes}. */
  public boolean hasSize() {
    return capacityBytes > 0;
  }

  /** What further files may take. */
  public long freeBytes() {
    return full ? 0 : Math.max(0, capacityBytes - usedBytes());
  }

  /** The total size that a listing shows, including files that a power loss could still remove. */
  public long usedBytes() {
    long bytes = 0;
    for (SimFile file : files.values()) {
      bytes += file.damage.isMissing() ? 0 : file.damage.sizeBytes();
    }
    return bytes;
  }

  /** There is room again. */
  public void makeRoom() {
    full = false;
  }

  /** The errors of writes and syncs. */
  public DiskErrors errors() {
    return errors;
  }

  /** The damage of its files. The {@link DurableImage} does not show it. */
  public DiskDamage damage() {
    return damage;
  }

  /** How many reads of SSTables were submitted. */
  public long tableReads() {
    return tableReads;
  }

  public long tableReadBytes() {
    return tableReadBytes;
  }

  /** The corrupt sectors that the current process has read. */
  public CorruptReads corruptReads() {
    return corruptReads;
  }

  /** Lifts every fault, but mends no damage. */
  public void heal() {
    errors.heal();
    full = false;
    slowness = 1;
    stalledUntilNanos = 0;
  }

  /** Writes submitted and not completed. */
  public int writesInFlight() {
    return writesInFlight;
  }

  /** Whether a write to a file of this kind is among them. */
  public boolean isWriting(FileId.Kind kind) {
    for (SimDiskOperation operation : inFlight) {
      boolean writes = operation.kind == Kind.WRITE || operation.kind == Kind.WRITE_DURABLE;
      if (writes && operation.file.kind() == kind) {
        return true;
      }
    }
    return false;
  }

  /** See {@link Host#diskCreate}. */
  public void create(
      long startNanos, long ticket, FileId file, long sizeBytes, FileContent content) {
    Check.that(sizeBytes > 0 && sizeBytes % SimFile.PAGE_BYTES == 0, "a file's size is aligned");
    submit(startNanos, Kind.CREATE, ticket, file, sizeBytes, null, 0, 0, NO_BYTES).content =
        content;
  }

  /** See {@link Host#diskWrite}. */
  public void write(
      long startNanos,
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable) {
    checkAligned(fileOffset, offset, length);
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    writesInFlight++;
    Kind kind = durable ? Kind.WRITE_DURABLE : Kind.WRITE;
    submit(startNanos, kind, ticket, file, fileOffset, buffer, offset, length, bytes);
  }

  /** See {@link Host#diskRead}. */
  public void read(
      long startNanos,
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length) {
    checkAligned(fileOffset, offset, length);
    if (file.kind() == FileId.Kind.TABLE) {
      tableReads++;
      tableReadBytes += length;
    }
    submit(startNanos, Kind.READ, ticket, file, fileOffset, buffer, offset, length, NO_BYTES);
  }

  /** See {@link Host#diskSync}. */
  public void sync(long startNanos, long ticket, FileId file) {
    SimDiskOperation sync = submit(startNanos, Kind.SYNC, ticket, file, 0, null, 0, 0, NO_BYTES);
    SimFile found = files.get(file);
    if (found != null) {
      sync.toSync = found.toSync();
    }
  }

  /** See {@link Host#diskDelete}. */
  public void delete(long startNanos, long ticket, FileId file) {
    submit(startNanos, Kind.DELETE, ticket, file, 0, null, 0, 0, NO_BYTES);
  }

  /** See {@link Host#diskCheckpoint}. Only its latency is simulated, because no node reads it. */
  public void checkpoint(long startNanos, long ticket) {
    submit(startNanos, Kind.CHECKPOINT, ticket, SimDiskOperation.NO_FILE, 0, null, 0, 0, NO_BYTES);
  }

  /** See {@link Host#diskList}. */
  public void list(long startNanos, long ticket, ByteBuffer buffer, int offset, int length) {
    FileId none = SimDiskOperation.NO_FILE;
    submit(startNanos, Kind.LIST, ticket, none, 0, buffer, offset, length, NO_BYTES);
  }

  /**
   * The process was killed: what was in flight is resolved by luck. What has landed can be read,
   * but a later loss of power may still take it.
   */
  public void crash() {
    crashes++;
    for (int i = 0; i < inFlight.size(); i++) {
      resolve(inFlight.get(i));
    }
    inFlight.clear();
    writesInFlight = 0;
    listener = null;
    errors.processEnded();
    corruptReads.processEnded();
    files.values().forEach(file -> file.formerBytes = -1);
  }

  /** The node lost power: what is left is what was durable, and by luck some of the rest. */
  public void losePower() {
    crash();
    files.putAll(ghosts);
    ghosts.clear();
    List<FileId> all = new ArrayList<>(files.keySet());
    for (int i = 0; i < all.size(); i++) {
      FileId id = all.get(i);
      SimFile file = Objects.requireNonNull(files.get(id));
      file.losePower(luck, crashIdentity(), id.id());
      if (!file.entryDurable) {
        entryLost(id, file);
      }
    }
  }

  /** A file that was being created or deleted: gone, or there with any content. */
  private void entryLost(FileId id, SimFile file) {
    switch ((int) luck.below(3, Purpose.TORN_FILE, crashIdentity(), id.id(), -4)) {
      case 0 -> files.remove(id);
      case 1 -> {
        file.fillWithGarbage(luck, crashIdentity(), id.id());
        file.entryDurable = true;
      }
      default -> file.entryDurable = true;
    }
  }

  private long crashIdentity() {
    return (long) node << 32 | crashes;
  }

  /** All files of a disk at one moment. */
  public static final class Copy {
    private final TreeMap<FileId, SimFile> files = new TreeMap<>();
    private final TreeMap<FileId, SimFile> ghosts = new TreeMap<>();
  }

  /** A copy of everything; nothing is in flight. */
  public Copy copy() {
    Copy copy = new Copy();
    files.forEach((id, file) -> copy.files.put(id, file.copy()));
    ghosts.forEach((id, file) -> copy.ghosts.put(id, file.copy()));
    return copy;
  }

  /** The disk becomes what it was when a copy was made; nothing is in flight. */
  public void restore(Copy copy) {
    Check.that(inFlight.isEmpty(), "no process uses the disk");
    files.clear();
    ghosts.clear();
    copy.files.forEach((id, file) -> files.put(id, file.copy()));
    copy.ghosts.forEach((id, file) -> ghosts.put(id, file.copy()));
  }

  /** Makes a file with durable content, as formatting a data directory does. */
  public void install(FileId file, byte[] content) {
    SimFile made = new SimFile(content.length);
    made.writeDurable(0, content);
    files.put(file, made);
  }

  /** Flips a bit of what was written. Unlike {@link #damage}, the checks see and refuse that. */
  public void flipBit(FileId file, long offset) {
    Objects.requireNonNull(files.get(file), "there is such a file").flipBit(offset);
  }

  @Override
  public List<FileId> files() {
    List<FileId> present = new ArrayList<>(files.keySet());
    present.removeIf(id -> named(id) == null);
    return present;
  }

  @Override
  public List<FileId> expectedFiles() {
    List<FileId> expected = new ArrayList<>(files.keySet());
    expected.removeIf(id -> named(id) == null && Objects.requireNonNull(files.get(id)).isUnlisted);
    return expected;
  }

  /** The file that has a name in the directory. */
  private @Nullable SimFile named(FileId id) {
    SimFile file = files.get(id);
    return file == null || file.damage.isMissing() ? null : file;
  }

  /** The file that a write or a sync reaches. As on a real disk, a known one comes back. */
  private @Nullable SimFile opened(FileId id) {
    SimFile file = files.get(id);
    if (file != null && file.formerBytes >= 0) {
      file.damage.recreate();
    }
    return named(id);
  }

  @Override
  public long sizeBytes(FileId file) {
    SimFile found = files.get(file);
    return found == null || !found.entryDurable ? -1 : found.sizeBytes();
  }

  /** Copies durable bytes of a file that exists into a buffer. */
  public void read(FileId file, long offset, ByteBuffer buffer, int target, int length) {
    SimFile found = Objects.requireNonNull(files.get(file), "an image is read where a file is");
    found.readDurable(offset, buffer, target, length);
  }

  @Override
  public byte[] page(FileId file, long offset) {
    SimFile found = Objects.requireNonNull(files.get(file), "an image is read where a file is");
    return found.durablePage(offset);
  }

  /** What a read would answer now. */
  void readLive(FileId file, long offset, ByteBuffer buffer, int target, int length) {
    Objects.requireNonNull(files.get(file)).read(offset, buffer, target, length);
  }

  private static void checkAligned(long fileOffset, int offset, int length) {
    long all = fileOffset | offset | length;
    Check.that(all >= 0 && all % SimFile.PAGE_BYTES == 0, "a transfer is aligned", all);
    Check.that(length > 0, "a transfer is not empty");
  }

  private SimDiskOperation submit(
      long startNanos,
      Kind kind,
      long ticket,
      FileId file,
      long argument,
      @Nullable ByteBuffer buffer,
      int offset,
      int length,
      byte[] bytes) {
    SimDiskOperation operation =
        new SimDiskOperation(this, kind, ticket, file, argument, buffer, offset, length, bytes);
    inFlight.add(operation);
    long draw = luck.draw(Purpose.DISK_LATENCY, node, crashes, ticket);
    long usualNanos = latency.nanos(draw);
    long lostNanos =
        Math.min((slowness - 1) * usualNanos, Math.max(0, slowUntilNanos - startNanos));
    long done = startNanos + usualNanos + lostNanos + length; // 1 GB a second
    queue.at(Math.max(done, stalledUntilNanos), operation);
    return operation;
  }

  void complete(SimDiskOperation operation) {
    if (queue.nowNanos() < stalledUntilNanos) {
      queue.at(stalledUntilNanos, operation);
      return;
    }
    inFlight.remove(operation);
    int length = operation.length;
    DiskStatus status =
        switch (operation.kind) {
          case CREATE -> created(operation);
          case WRITE, WRITE_DURABLE -> written(operation);
          case READ -> haveRead(operation);
          case SYNC -> synced(operation);
          case DELETE -> deleted(operation);
          case CHECKPOINT -> DiskStatus.OK;
          case LIST -> {
            length = files().size() * Host.LIST_ROW_BYTES;
            yield listed(operation, length);
          }
        };
    if (status != DiskStatus.OK && damage.files().contains(operation.file)) {
      errors.metDamage();
    }
    DiskListener to = Objects.requireNonNull(listener, "a disk in use has a listener");
    if (status == DiskStatus.OK && operation.kind == Kind.WRITE_DURABLE) {
      to.becameDurable(operation.file, operation.argument, operation.length);
    } else if (status == DiskStatus.OK && operation.kind == Kind.SYNC) {
      to.synced(operation.file);
    }
    boolean gives = operation.kind == Kind.READ || operation.kind == Kind.LIST;
    ByteBuffer buffer = operation.buffer;
    if (status == DiskStatus.OK && gives && buffer != null) {
      to.gave(operation.ticket, buffer, operation.bufferOffset, length);
    }
    to.diskDone(operation.ticket, status, operation.buffer, status == DiskStatus.OK ? length : 0);
  }

  private DiskStatus created(SimDiskOperation operation) {
    if (named(operation.file) != null) {
      return DiskStatus.NO_SUCH_FILE;
    }
    if (hasSize() && !full && operation.argument > freeBytes()) {
      return DiskStatus.NO_SPACE;
    }
    SimFile made = new SimFile(operation.argument);
    if (full && luck.chance(ONE_IN_TWO, Purpose.TORN_FILE, node, operation.ticket, -5)) {
      return DiskStatus.NO_SPACE;
    }
    files.put(operation.file, made);
    made.formerBytes = made.sizeBytes();
    ghosts.remove(operation.file);
    if (full) { // half made, and nobody could delete it
      made.fillWithGarbage(luck, operation.ticket, operation.file.id());
      made.entryDurable = false;
      return DiskStatus.NO_SPACE;
    }
    made.fill(operation.content);
    repeatedCreations = operation.file.equals(lastCreated) ? repeatedCreations + 1 : 0;
    lastCreated = operation.file;
    return DiskStatus.OK;
  }

  private DiskStatus deleted(SimDiskOperation operation) {
    ghosts.remove(operation.file);
    boolean wasThere = named(operation.file) != null;
    files.remove(operation.file);
    return wasThere ? DiskStatus.OK : DiskStatus.NO_SUCH_FILE;
  }

  private DiskStatus written(SimDiskOperation operation) {
    writesInFlight--;
    ByteBuffer buffer = Objects.requireNonNull(operation.buffer, "a write has a buffer");
    boolean untouched =
        buffer
            .slice(operation.bufferOffset, operation.length)
            .equals(ByteBuffer.wrap(operation.bytes));
    Check.that(untouched, "a buffer is the disk's until its write completed", operation.ticket);
    SimFile file = opened(operation.file);
    if (file == null) {
      return DiskStatus.NO_SUCH_FILE;
    }
    if (!file.takes(operation.argument, operation.length)) {
      return DiskStatus.IO_ERROR;
    }
    if (full && operation.file.kind() == FileId.Kind.TABLE) {
      return DiskStatus.NO_SPACE; // its creation has not taken the room
    }
    if (errors.strikes(operation.kind)) {
      return failed(operation);
    }
    if (operation.kind == Kind.WRITE_DURABLE) {
      file.writeDurable(operation.argument, operation.bytes);
    } else {
      file.write(operation.argument, operation.bytes);
    }
    return DiskStatus.OK;
  }

  private DiskStatus haveRead(SimDiskOperation operation) {
    SimFile file = named(operation.file);
    ByteBuffer buffer = Objects.requireNonNull(operation.buffer, "a read has a buffer");
    if (file == null) {
      return DiskStatus.NO_SUCH_FILE;
    }
    if (!file.contains(operation.argument, operation.length)) {
      return DiskStatus.IO_ERROR;
    }
    file.read(operation.argument, buffer, operation.bufferOffset, operation.length);
    if (!file.damage.corruptRead(
        operation.argument, buffer, operation.bufferOffset, operation.length)) {
      return DiskStatus.IO_ERROR;
    }
    boolean isMisread = errors.misreads(operation.file);
    if (isMisread) {
      buffer.put(operation.bufferOffset, (byte) (buffer.get(operation.bufferOffset) ^ 1));
    }
    corruptReads.record(
        operation, file, isMisread || file.damage.touches(operation.argument, operation.length));
    return DiskStatus.OK;
  }

  private DiskStatus synced(SimDiskOperation operation) {
    SimFile file = opened(operation.file);
    if (file == null) {
      return DiskStatus.NO_SUCH_FILE;
    }
    if (full && operation.file.kind() == FileId.Kind.TABLE) {
      resolve(operation);
      return DiskStatus.NO_SPACE; // some file systems find the room only now
    }
    if (errors.strikes(operation.kind)) {
      return failed(operation);
    }
    file.synced(operation.toSync);
    return DiskStatus.OK;
  }

  /** An operation that fails leaves what a crash would leave of it. */
  private DiskStatus failed(SimDiskOperation operation) {
    resolve(operation);
    return DiskStatus.IO_ERROR;
  }

  private DiskStatus listed(SimDiskOperation operation, int rowBytes) {
    ByteBuffer buffer = Objects.requireNonNull(operation.buffer, "a list has a buffer");
    if (rowBytes > operation.length) {
      return DiskStatus.NO_SPACE;
    }
    if (!hasListed) {
      hasListed = true;
      files.values().forEach(file -> file.isUnlisted = file.damage.isMissing());
    }
    int row = operation.bufferOffset;
    for (FileId id : files()) {
      buffer.putLong(row, (long) id.kind().code() << 56);
      buffer.putLong(row + 8, id.id());
      SimFile file = Objects.requireNonNull(files.get(id));
      file.entryDurable |= id.kind() == FileId.Kind.WAL && file.formerBytes < 0;
      long knownBytes = id.kind() == FileId.Kind.WAL ? file.sizeBytes() : file.damage.sizeBytes();
      file.formerBytes = Math.max(file.formerBytes, knownBytes);
      buffer.putLong(row + 16, file.damage.sizeBytes());
      row += Host.LIST_ROW_BYTES;
    }
    return DiskStatus.OK;
  }

  /** What a crash leaves of an operation that had not completed. */
  private void resolve(SimDiskOperation operation) {
    operation.cancelled = true;
    long identity = crashIdentity();
    FileId id = operation.file;
    SimFile file = named(id);
    switch (operation.kind) {
      case CREATE -> {
        long fate = luck.below(3, Purpose.TORN_FILE, identity, id.id(), -1);
        if (file == null && fate > 0) {
          SimFile made = new SimFile(operation.argument);
          made.entryDurable = false;
          if (fate == 1) {
            made.fillWithGarbage(luck, identity, id.id());
          }
          files.put(id, made);
        }
      }
      case WRITE, WRITE_DURABLE -> {
        if (file != null && file.takes(operation.argument, operation.length)) {
          int lands = tornShare(identity, operation.ticket);
          file.tear(luck, identity, operation.ticket, operation.argument, operation.bytes, lands);
        }
      }
      case DELETE -> {
        boolean gone = luck.chance(ONE_IN_TWO, Purpose.TORN_FILE, identity, id.id(), -2);
        if (file != null && gone) {
          files.remove(id);
          file.entryDurable = false;
          ghosts.put(id, file);
        }
      }
      case SYNC -> {
        if (file != null && luck.chance(ONE_IN_TWO, Purpose.TORN_FILE, identity, id.id(), -3)) {
          file.synced(operation.toSync);
        }
      }
      case READ, LIST, CHECKPOINT -> {}
    }
  }

  /** Nothing, something or everything of an unfinished write lands: all three must be likely. */
  private int tornShare(long identity, long ticket) {
    return switch ((int) luck.below(4, Purpose.TORN_WRITE, identity, ticket, -1)) {
      case 0 -> 0;
      case 1 -> Luck.MILLION;
      case 2 -> ONE_IN_TWO;
      default -> Luck.MILLION - Luck.MILLION / 8;
    };
  }
}
