package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.meter.StageTimes;
import io.apexkv.server.meter.StageTimes.Stage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * The disk of a real node, its operations performed by four {@link DiskThread}s: one for snapshots,
 * one for tables, one for the superblock's second file, and one for the log and all else. So the
 * log never waits for the sync or the deletion of a large file, a snapshot does not get just one
 * slice between two large batches, and a vote goes to both files of the superblock at once. {@link
 * SsTableReadPool} has further threads.
 *
 * <p>Even a single small write goes to a thread. On two cores and a virtual disk, a durable write
 * of 4 KiB took 117 us with the thread (median; 151 us in the 99th percentile), and 108 us (139 us)
 * in the event loop itself. The 9 us are a good price: with the thread, a stalled device does not
 * delay heartbeats.
 */
public final class FileDisk implements AsyncDisk {

  /** Operations under way at a time; more wait here, in order, for one to end. */
  private static final int OPERATIONS = 256;

  /** The most files that it has open at a time, besides the tables that it reads. */
  public static final int DESCRIPTORS =
      2 * DataFiles.DESCRIPTORS + DataFiles.DESCRIPTORS_FOR_ONE + DataFiles.DESCRIPTORS_FOR_TABLES;

  /** How long a stop waits for everything that was asked. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final DiskThread log;
  private final DiskThread snapshots;
  private final DiskThread tables;
  private final DiskThread secondSuperblock;
  private final SsTableReadPool tableReads;
  private final Duration patience;
  private final ArrayDeque<DiskOperation> free = new ArrayDeque<>();

  /** Asked in this flush, or before while too much was under way. */
  private final ArrayDeque<DiskOperation> asked = new ArrayDeque<>();

  private StageTimes stages = new StageTimes();
  private int atThread;
  private boolean lastWasCheckpoint;
  private boolean hangs;

  private final Runnable wakeLoop;

  /** The task of {@link #runExclusively}, until it has finished. */
  private @Nullable FutureTask<?> exclusive;

  private boolean exclusiveStarted;

  /**
   * A disk of a process that opens little else, and repairs no log.
   *
   * @param wakeLoop called, on the disk's thread, when there are completions
   */
  public FileDisk(
      Path directory, DiskMode mode, DiskCounters counters, String threadName, Runnable wakeLoop) {
    this(directory, mode, 0, 1, counters, threadName, wakeLoop, () -> {});
  }

  /**
   * @param segmentBytes up to this size, writes may extend a file of the log that was cut short
   * @param openTables how many tables stay open for reading
   * @param wakeLoop called, on the disk's thread, when there are completions
   * @param makeRoom called, on the disk's thread, when the process can open no more files: others
   *     have to close some, or the disk stands still
   */
  public FileDisk(
      Path directory,
      DiskMode mode,
      long segmentBytes,
      int openTables,
      DiskCounters counters,
      String threadName,
      Runnable wakeLoop,
      Runnable makeRoom) {
    this(
        performers(directory, mode, segmentBytes, counters, makeRoom),
        new TableFileCache(
            directory, mode, new PatientOpener(DiskMode.Opener.SYSTEM, makeRoom), openTables),
        threadName,
        PATIENCE,
        wakeLoop);
  }

  private static Supplier<Performer> performers(
      Path directory, DiskMode mode, long segmentBytes, DiskCounters counters, Runnable makeRoom) {
    ConcurrentMap<FileId, Long> formerSizes = new ConcurrentHashMap<>();
    return () -> {
      PatientOpener opener = new PatientOpener(DiskMode.Opener.SYSTEM, makeRoom);
      return new Performer(
          directory, new DataFiles(directory, mode, opener, counters, segmentBytes, formerSizes));
    };
  }

  /**
   * @param patience how long {@link #close} waits
   */
  FileDisk(
      Supplier<Performer> performers,
      TableFileCache openTables,
      String threadName,
      Duration patience,
      Runnable wakeLoop) {

    this.patience = patience;
    this.wakeLoop = wakeLoop;
    log = new DiskThread(threadName, OPERATIONS, performers.get(), wakeLoop);
    snapshots = new DiskThread(threadName + "-snapshots", OPERATIONS, performers.get(), wakeLoop);
    tables = new DiskThread(threadName + "-tables", OPERATIONS, performers.get(), wakeLoop);
    tableReads = new SsTableReadPool(openTables, threadName + "-read", OPERATIONS, wakeLoop);
    secondSuperblock =
        new DiskThread(threadName + "-superblock", OPERATIONS, performers.get(), wakeLoop);
  }

  /** Records the stages of WAL writes there. Call it before the loop runs. */
  public void useStages(StageTimes times) {
    stages = times;
  }

  @Override
  public void create(long ticket, FileId file, long sizeBytes, FileContent content) {
    ask(DiskOperation.Kind.CREATE, ticket, file, sizeBytes).content = content;
  }

  @Override
  public void write(
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable) {
    checkAligned(fileOffset, length);
    DiskOperation operation = ask(DiskOperation.Kind.WRITE, ticket, file, fileOffset);
    operation.range(buffer, offset, length);
    operation.durable = durable;
  }

  @Override
  public void read(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    checkAligned(fileOffset, length);
    ask(DiskOperation.Kind.READ, ticket, file, fileOffset).range(buffer, offset, length);
  }

  @Override
  public void sync(long ticket, FileId file) {
    ask(DiskOperation.Kind.SYNC, ticket, file, 0);
  }

  @Override
  public void delete(long ticket, FileId file) {
    ask(DiskOperation.Kind.DELETE, ticket, file, 0);
  }

  @Override
  public void checkpoint(long ticket) {
    ask(DiskOperation.Kind.CHECKPOINT, ticket, null, 0);
  }

  @Override
  public void list(long ticket, ByteBuffer buffer, int offset, int length) {
    ask(DiskOperation.Kind.LIST, ticket, null, 0).range(buffer, offset, length);
  }

  /**
   * Runs a task on its own thread once no operation is in flight. New operations wait until it has
   * finished, so the kernel sees a slow disk. Only one task may be pending.
   */
  public <T> Future<T> runExclusively(Callable<T> task) {
    Check.that(exclusive == null || exclusive.isDone(), "one exclusive task at a time", 0);
    FutureTask<T> future = new FutureTask<>(task);
    exclusive = future;
    exclusiveStarted = false;
    begin();
    return future;
  }

  private void startWhenIdle(Runnable task) {
    if (atThread == 0 && !exclusiveStarted) {
      exclusiveStarted = true;
      Thread.ofPlatform()
          .daemon()
          .name("disk-exclusive")
          .start(
              () -> {
                task.run();
                wakeLoop.run();
              });
    }
  }

  @Override
  public void begin() {
    if (exclusive != null) {
      if (!exclusive.isDone()) {
        startWhenIdle(exclusive);
        return;
      }
      exclusive = null;
    }
    while (!asked.isEmpty() && atThread < OPERATIONS) {
      boolean isCheckpoint = asked.getFirst().kind == DiskOperation.Kind.CHECKPOINT;
      if (atThread > 0 && (isCheckpoint || lastWasCheckpoint)) {
        return; // a checkpoint runs alone
      }
      lastWasCheckpoint = isCheckpoint;
      DiskOperation operation = asked.removeFirst();
      atThread++;
      FileId file = operation.file;
      if (file != null && file.kind() == FileId.Kind.TABLE) {
        beginOnTable(operation, file);
      } else {
        begin(operation, threadOf(file));
      }
    }
  }

  private void beginOnTable(DiskOperation operation, FileId file) {
    if (operation.kind == DiskOperation.Kind.READ) {
      tableReads.submit(operation);
      return;
    }
    if (operation.kind == DiskOperation.Kind.DELETE
        || operation.kind == DiskOperation.Kind.CREATE) {
      tableReads.invalidate(file);
    }
    begin(operation, tables);
  }

  private static void begin(DiskOperation operation, DiskThread thread) {
    thread.ask(operation);
    thread.wake();
  }

  private DiskThread threadOf(@Nullable FileId file) {
    if (Superblock.SECOND_FILE.equals(file)) {
      return secondSuperblock;
    }
    FileId.Kind kind = file == null ? FileId.Kind.WAL : file.kind();
    return kind == FileId.Kind.SNAPSHOT || kind == FileId.Kind.BALLAST ? snapshots : log;
  }

  @Override
  public boolean hasCompletions() {
    return log.hasEnded()
        || snapshots.hasEnded()
        || secondSuperblock.hasEnded()
        || tables.hasEnded()
        || tableReads.hasCompleted();
  }

  @Override
  public void complete(Inputs kernel, long nowNanos) {
    complete(log, kernel, nowNanos);
    complete(snapshots, kernel, nowNanos);
    complete(secondSuperblock, kernel, nowNanos);
    complete(tables, kernel, nowNanos);
    for (DiskOperation read = tableReads.pollCompleted();
        read != null;
        read = tableReads.pollCompleted()) {
      atThread--;
      tell(read, kernel, nowNanos);
    }
  }

  private void complete(DiskThread thread, Inputs kernel, long nowNanos) {
    for (DiskOperation operation = thread.pollEnded();
        operation != null;
        operation = thread.pollEnded()) {
      atThread--;
      tell(operation, kernel, nowNanos);
    }
  }

  @Override
  public void close() {
    long beganNanos = System.nanoTime();
    hangs = !log.close(patience);
    hangs |= !snapshots.close(patience.minusNanos(System.nanoTime() - beganNanos));
    tableReads.close();
    hangs |= !tables.close(patience.minusNanos(System.nanoTime() - beganNanos));
    hangs |= !secondSuperblock.close(patience.minusNanos(System.nanoTime() - beganNanos));
  }

  /** After {@link #close}: waits until no operation uses a buffer. False if the disk hangs. */
  public boolean awaitTermination() {
    try {
      return !hangs && tableReads.awaitTermination(patience);
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public boolean mayStillWrite() {
    return hangs;
  }

  private void tell(DiskOperation operation, Inputs kernel, long nowNanos) {
    if (operation.durable && operation.file != null && operation.file.kind() == FileId.Kind.WAL) {
      stages.record(Stage.WAL_QUEUE, operation.beganNanos - operation.queuedNanos);
      stages.record(Stage.WAL_SYNC, operation.endedNanos - operation.beganNanos);
      stages.record(Stage.WAL_COMPLETION, System.nanoTime() - operation.endedNanos);
    }
    kernel.diskDone(
        nowNanos, operation.ticket, operation.status, operation.buffer, operation.transferred);
    operation.buffer = null;
    free.addLast(operation);
  }

  private DiskOperation ask(DiskOperation.Kind kind, long ticket, @Nullable FileId file, long at) {
    DiskOperation operation = free.pollLast();
    if (operation == null) {
      operation = new DiskOperation();
    }
    operation.ask(kind, ticket, file, at);
    asked.addLast(operation);
    return operation;
  }

  private static void checkAligned(long fileOffset, int length) {
    boolean aligned =
        fileOffset >= 0
            && length > 0
            && fileOffset % Memory.ALIGNMENT_BYTES == 0
            && length % Memory.ALIGNMENT_BYTES == 0;
    Check.that(aligned, "a transfer is of whole blocks of 4096 bytes", length);
  }
}
