package io.apexkv.kernel.store.io;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.SectorListener;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The kernel's end of the disk: operations wait here until the flush emits them to the host, and
 * their completions find the way back to whoever asked.
 *
 * <p>Tickets count from 1 and are never reused. Operations complete in any order, each exactly
 * once; a completion of an unknown ticket is a broken host and stops the node. Nothing is retried:
 * a handler gets the status and decides (for a failed write, sync or creation there is one right
 * decision, to halt, since what the device holds afterwards is unknown).
 *
 * <p>Operations are pooled: once the most that were ever under way at one time exist, nothing is
 * allocated.
 */
public final class Disk {

  /** Gets the outcome of one operation. */
  @FunctionalInterface
  public interface Handler {

    /**
     * The operation ended; the buffer is the kernel's again. New operations may be queued.
     *
     * @param status how it ended; unless OK, it may have happened wholly, partly or not at all
     * @param buffer the buffer given with the operation, null where none was
     * @param length bytes transferred; for a list the bytes of its rows
     */
    void done(DiskStatus status, @Nullable ByteBuffer buffer, int length);
  }

  /** What was asked for a watched range, at most. */
  public enum Change {
    NONE,
    WRITTEN,
    /** Its file is created or deleted. */
    REPLACED
  }

  private enum Kind {
    CREATE,
    WRITE,
    READ,
    SYNC,
    DELETE,
    CHECKPOINT,
    LIST
  }

  private static final class Operation {
    long ticket;
    Kind kind = Kind.LIST;
    @Nullable FileId file;
    long fileOffset;
    @Nullable ByteBuffer buffer;
    int offset;
    long length;
    FileContent content = FileContent.ZEROS;
    boolean durable;
    @Nullable Handler handler;
  }

  private final ArrayDeque<Operation> waiting = new ArrayDeque<>();
  private final LongMap<Operation> underWay = new LongMap<>();
  private final ArrayDeque<Operation> unused = new ArrayDeque<>();
  private final List<Operation> pool = new ArrayList<>();
  private final DiskSpace space = new DiskSpace();
  private long lastTicket;
  private SectorListener sectorListener = SectorListener.NONE;

  private @Nullable FileId watched;
  private long watchedFrom;
  private long watchedTo;
  private Change change = Change.NONE;

  /** A disk with nothing to do. */
  public Disk() {}

  /** Creates a zero-filled file; done when it and its directory entry are durable. */
  public void create(FileId file, long sizeBytes, Handler handler) {
    create(file, sizeBytes, FileContent.ZEROS, handler);
  }

  /** The same with any content. */
  public void create(FileId file, long sizeBytes, FileContent content, Handler handler) {
    space.creating(file, sizeBytes);
    add(Kind.CREATE, file, 0, null, 0, sizeBytes, false, handler).content = content;
  }

  /**
   * Writes a range; offsets and length are multiples of 4,096. The buffer is the disk's until done.
   *
   * @param durable whether the completion says that the bytes are durable
   */
  public void write(
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable,
      Handler handler) {
    add(Kind.WRITE, file, fileOffset, buffer, offset, length, durable, handler);
  }

  /** Reads a range, aligned like a write. The buffer is the disk's until done. */
  public void read(
      FileId file, long fileOffset, ByteBuffer buffer, int offset, int length, Handler handler) {
    add(Kind.READ, file, fileOffset, buffer, offset, length, false, handler);
  }

  public void onAccepted(SectorListener listener) {
    sectorListener = listener;
  }

  /** Every reader calls this after it has verified sectors, and before it uses their payload. */
  public void accept(FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    sectorListener.accepted(file, fileOffset, buffer, offset, length);
  }

  /** Makes every completed write to the file durable. */
  public void sync(FileId file, Handler handler) {
    add(Kind.SYNC, file, 0, null, 0, 0, false, handler);
  }

  /** Deletes a file; done when the removal is durable. */
  public void delete(FileId file, Handler handler) {
    add(Kind.DELETE, file, 0, null, 0, space.deleting(file), false, handler);
  }

  /** See {@link Host#diskCheckpoint}. */
  public void checkpoint(Handler handler) {
    add(Kind.CHECKPOINT, null, 0, null, 0, 0, false, handler);
  }

  /** Lists all files, in rows as {@link Host#diskList} describes them. */
  public void list(ByteBuffer buffer, int offset, int length, Handler handler) {
    add(Kind.LIST, null, 0, buffer, offset, length, false, handler);
  }

  /** Notes from now on whether a range may change. One range is watched at a time. */
  public void watch(FileId file, long from, long to) {
    watched = file;
    watchedFrom = from;
    watchedTo = to;
    change = Change.NONE;
    pool.forEach(this::note);
  }

  /** Whether an operation that changes that range was queued or under way at any time since. */
  public Change endWatch() {
    watched = null;
    return change;
  }

  private void note(Operation op) {
    if (watched == null || !watched.equals(op.file)) {
      return;
    }
    boolean overlaps = op.fileOffset < watchedTo && op.fileOffset + op.length > watchedFrom;
    if (op.kind == Kind.CREATE || op.kind == Kind.DELETE) {
      change = Change.REPLACED;
    } else if (op.kind == Kind.WRITE && overlaps && change == Change.NONE) {
      change = Change.WRITTEN;
    }
  }

  /** The sizes of the files, and the room that is left. */
  public DiskSpace space() {
    return space;
  }

  /** Operations queued or under way. */
  public int pending() {
    return waiting.size() + underWay.size();
  }

  /** Gives every queued operation to the host, in the order of the calls; part of a flush. */
  public void emit(Host host) {
    Operation operation = waiting.poll();
    while (operation != null) {
      underWay.put(operation.ticket, operation);
      emit(host, operation);
      operation = waiting.poll();
    }
  }

  /** Routes a completion to the handler of its operation. */
  public void done(long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    Operation operation = underWay.remove(ticket);
    if (operation == null) {
      throw new InvariantViolation("a disk operation completes exactly once: " + ticket);
    }
    account(operation, status, length);
    Handler handler = operation.handler;
    operation.file = null;
    operation.buffer = null;
    operation.handler = null;
    unused.push(operation);
    if (handler != null) {
      handler.done(status, buffer, length);
    }
  }

  private void account(Operation operation, DiskStatus status, int length) {
    if (operation.kind == Kind.CREATE) {
      space.created(file(operation), operation.length, status);
    } else if (operation.kind == Kind.DELETE) {
      space.deleted(file(operation), operation.length);
    } else if (operation.kind == Kind.LIST && status == DiskStatus.OK) {
      space.listed(buffer(operation), operation.offset, length);
    }
  }

  private Operation add(
      Kind kind,
      @Nullable FileId file,
      long fileOffset,
      @Nullable ByteBuffer buffer,
      int offset,
      long length,
      boolean durable,
      Handler handler) {
    if (kind == Kind.WRITE || kind == Kind.READ) {
      boolean aligned = (fileOffset | length) % Sectors.BLOCK_BYTES == 0;
      Check.that(aligned && length > 0, "a transfer is a multiple of 4,096 bytes", fileOffset);
    }
    Operation operation = unused.poll();
    if (operation == null) {
      operation = new Operation();
      pool.add(operation);
    }
    operation.ticket = ++lastTicket;
    operation.kind = kind;
    operation.file = file;
    operation.fileOffset = fileOffset;
    operation.buffer = buffer;
    operation.offset = offset;
    operation.length = length;
    operation.durable = durable;
    operation.handler = handler;
    waiting.add(operation);
    note(operation);
    return operation;
  }

  private static void emit(Host host, Operation op) {
    switch (op.kind) {
      case CREATE -> host.diskCreate(op.ticket, file(op), op.length, op.content);
      case WRITE ->
          host.diskWrite(
              op.ticket,
              file(op),
              op.fileOffset,
              buffer(op),
              op.offset,
              (int) op.length,
              op.durable);
      case READ ->
          host.diskRead(op.ticket, file(op), op.fileOffset, buffer(op), op.offset, (int) op.length);
      case SYNC -> host.diskSync(op.ticket, file(op));
      case DELETE -> host.diskDelete(op.ticket, file(op));
      case CHECKPOINT -> host.diskCheckpoint(op.ticket);
      case LIST -> host.diskList(op.ticket, buffer(op), op.offset, (int) op.length);
    }
  }

  private static FileId file(Operation operation) {
    return Known.value(operation.file, "the operation names a file");
  }

  private static ByteBuffer buffer(Operation operation) {
    return Known.value(operation.buffer, "the operation has a buffer");
  }

  /** Checks the accounting of space against the operations in flight. */
  public void audit() {
    long changingBytes = 0;
    for (Operation op : pool) {
      boolean changes = op.file != null && (op.kind == Kind.CREATE || op.kind == Kind.DELETE);
      changingBytes += changes ? op.length : 0;
    }
    space.audit(changingBytes);
  }
}
