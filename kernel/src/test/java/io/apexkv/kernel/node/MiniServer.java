package io.apexkv.kernel.node;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.DigestingEngines;
import io.apexkv.kernel.store.EngineFactory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** One server of a {@link MiniCluster}: a kernel, its files, and what it has done. */
final class MiniServer extends BareHost {

  final int node;
  Config config;
  final TreeMap<FileId, byte[]> files = new TreeMap<>();
  final List<Map<FileId, byte[]>> checkpoints = new ArrayList<>();
  boolean refusesCheckpoints;

  /** By connection: answers that its client has not looked at. */
  final Map<Long, ArrayDeque<ByteBuffer>> answers = new TreeMap<>();

  /** Every trace so far: {@code EVENT group first second}. */
  final List<String> traces = new ArrayList<>();

  /** Orders to the host about connections: {@code pause 1}, {@code resume 1}, {@code close 1}. */
  final List<String> orders = new ArrayList<>();

  /** While set, no disk operation ends. */
  boolean diskHeld;

  /** While set, no read of a table ends. */
  boolean tableReadsHeld;

  /** The bytes of all table reads so far. */
  long tableReadBytes;

  /** So many more tables find room. */
  int tableSyncsUntilFull = Integer.MAX_VALUE;

  /** While set, no file for parked entries can be made. */
  boolean refusesParking;

  /** A larger file can't be made. */
  long largestFileBytes = Long.MAX_VALUE;

  /** What its files may take together; the kernel is not told while this is the largest long. */
  long diskBytes = Long.MAX_VALUE;

  /** While set, the kernel is never told. */
  boolean hidesRoom;

  /** While set, no write to a snapshot ends. */
  boolean snapshotsHeld;

  /** While set, all writes but those to snapshots are lost, and never end. */
  boolean logHangs;

  /** While set, the same holds for the superblock alone. */
  boolean superblockHangs;

  /** What its wall clock shows beyond the cluster's. */
  long wallAheadMillis;

  /** While set, it does nothing. */
  boolean isDead;

  Kernel kernel;
  String halted = "";

  private final MiniCluster cluster;
  final HeapMemory memory;

  /** Of the next life of the process. */
  long seed;

  private final EngineFactory factory;
  private DigestingEngines engines;
  private final List<Runnable> diskDone = new ArrayList<>();
  private final List<Runnable> snapshotDone = new ArrayList<>();
  private final List<Runnable> heldReads = new ArrayList<>();
  private final List<Runnable> sent = new ArrayList<>();

  /** Of the program that the next boot starts. */
  int level = Compatibility.PROGRAM_LEVEL;

  /** Of the next boot. */
  Compatibility compatibility = Compatibility.DEFAULT;

  MiniServer(MiniCluster cluster, Config config, HeapMemory memory, EngineFactory factory) {
    this.cluster = cluster;
    this.config = config;
    this.memory = memory;
    this.factory = factory;
    node = config.node();
    seed = 77L + node;
    engines = new DigestingEngines(factory);
    kernel = new Kernel(config, seed, this, engines);
  }

  /** Begins a new life of the process, on the files of the one before. */
  void boot() {
    diskDone.clear();
    snapshotDone.clear();
    sent.clear();
    heldReads.clear();
    answers.clear();
    memory.reclaim();
    engines = new DigestingEngines(factory, cluster.snapshotHashes);
    kernel = new Kernel(config.with(compatibility), seed, this, engines, level);
    kernel.booted(cluster.now, wallMillis());
    kernel.flush(cluster.now);
  }

  long wallMillis() {
    return cluster.wallMillis() + wallAheadMillis;
  }

  long keys(long group) {
    return engines.engine(group).size();
  }

  /** Of a group's keys and values, without its sessions and its log time. */
  long keyDigest(int group) {
    return engines.digest(group);
  }

  /** Equal on all servers that have applied the same entries of a group. */
  long digest(int group) {
    return 31 * keyDigest(group) + kernel.sessionDigest(group);
  }

  /** Delivers the completions of everything that was done before this step. */
  void complete() {
    if (diskBytes != Long.MAX_VALUE && !hidesRoom) {
      kernel.diskRoom(cluster.now, Math.max(0, diskBytes - usedBytes()));
    }
    List<Runnable> completing = new ArrayList<>(sent);
    sent.clear();
    if (!diskHeld) {
      completing.addAll(diskDone);
      diskDone.clear();
    }
    if (!snapshotsHeld) {
      completing.addAll(snapshotDone);
      snapshotDone.clear();
    }
    if (!tableReadsHeld) {
      completing.addAll(heldReads);
      heldReads.clear();
    }
    completing.forEach(Runnable::run);
  }

  /** What all files take. */
  long usedBytes() {
    return files.values().stream().mapToLong(content -> content.length).sum();
  }

  /** What all files of a kind take. */
  long bytesOf(FileId.Kind kind) {
    return files.keySet().stream()
        .filter(file -> file.kind() == kind)
        .mapToLong(file -> content(file).length)
        .sum();
  }

  /** How often something was traced: the event, or the event and its first numbers. */
  long traced(String beginning) {
    return traces.stream().filter(line -> (line + " ").startsWith(beginning + " ")).count();
  }

  @Override
  public void send(int peer, ByteBuffer frames, int offset, int length) {
    int at = offset;
    while (at < offset + length) {
      int frameBytes = frames.getInt(at);
      cluster.carry(node, peer, copy(frames, at, frameBytes));
      at += frameBytes;
    }
    int period = cluster.period(node, peer);
    sent.add(
        () -> {
          if (period == cluster.period(node, peer)) {
            kernel.sendSpace(cluster.now, peer, length);
          }
        });
  }

  @Override
  public void reply(long connection, ByteBuffer frame, int offset, int length) {
    answers.computeIfAbsent(connection, c -> new ArrayDeque<>()).add(copy(frame, offset, length));
  }

  @Override
  public void pauseReading(long connection) {
    orders.add("pause " + connection);
  }

  @Override
  public void resumeReading(long connection) {
    orders.add("resume " + connection);
  }

  @Override
  public void closeConnection(long connection) {
    orders.add("close " + connection);
  }

  private static byte[] filled(FileContent content, int bytes) {
    ByteBuffer file = ByteBuffer.allocate(bytes);
    content.put(0, file, bytes);
    return file.array();
  }

  @Override
  public void diskCreate(long ticket, FileId file, long sizeBytes, FileContent content) {
    if (sizeBytes > Math.min(largestFileBytes, diskBytes - usedBytes())
        || (refusesParking && file.kind() == FileId.Kind.PARKED)) {
      refuse(ticket);
    } else {
      done(ticket, null, 0, () -> files.put(file, filled(content, (int) sizeBytes)));
    }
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
    done(ticket, buffer, length, () -> buffer.get(offset, content(file), (int) fileOffset, length));
    if (file.kind() == FileId.Kind.SNAPSHOT) {
      snapshotDone.add(diskDone.removeLast());
    } else if (logHangs || (superblockHangs && file.kind() == FileId.Kind.SUPERBLOCK)) {
      diskDone.removeLast();
    }
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    byte[] bytes = files.get(file);
    if (file.kind() == FileId.Kind.TABLE && (bytes == null || bytes.length < fileOffset + length)) {
      Kernel owner = kernel;
      diskDone.add(() -> owner.diskDone(cluster.now, ticket, DiskStatus.IO_ERROR, buffer, 0));
      return;
    }
    done(ticket, buffer, length, () -> buffer.put(offset, content(file), (int) fileOffset, length));
    if (file.kind() == FileId.Kind.TABLE) {
      tableReadBytes += length;
      if (tableReadsHeld) {
        heldReads.add(diskDone.removeLast());
      }
    }
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    if (file.kind() == FileId.Kind.TABLE && tableSyncsUntilFull-- <= 0) {
      refuse(ticket);
    } else {
      done(ticket, null, 0, () -> {});
    }
  }

  private void refuse(long ticket) {
    Kernel owner = kernel;
    diskDone.add(() -> owner.diskDone(cluster.now, ticket, DiskStatus.NO_SPACE, null, 0));
  }

  @Override
  public void diskDelete(long ticket, FileId file) {
    done(ticket, null, 0, () -> files.remove(file));
  }

  @Override
  public void diskCheckpoint(long ticket) {
    if (refusesCheckpoints) {
      refuse(ticket);
    } else {
      done(ticket, null, 0, () -> checkpoints.add(copyOfFiles()));
    }
  }

  @Override
  public void diskList(long ticket, ByteBuffer buffer, int offset, int length) {
    int at = offset;
    for (Map.Entry<FileId, byte[]> file : files.entrySet()) {
      buffer.putLong(at, (long) file.getKey().kind().code() << 56);
      buffer.putLong(at + 8, file.getKey().id());
      buffer.putLong(at + 16, file.getValue().length);
      at += LIST_ROW_BYTES;
    }
    done(ticket, buffer, at - offset, () -> {});
  }

  private void done(long ticket, @Nullable ByteBuffer buffer, int length, Runnable effect) {
    Kernel owner = kernel;
    diskDone.add(
        () -> {
          effect.run();
          owner.diskDone(cluster.now, ticket, DiskStatus.OK, buffer, length);
        });
  }

  private byte[] content(FileId file) {
    return Objects.requireNonNull(files.get(file), () -> "no file " + file);
  }

  @Override
  public void trace(Trace event, long group, long first, long second) {
    traces.add(event + " " + group + " " + first + " " + second);
  }

  @Override
  public void halt(HaltReason reason, String message) {
    halted = reason + ": " + message;
  }

  static ByteBuffer copy(ByteBuffer source, int offset, int length) {
    ByteBuffer copy = ByteBuffer.allocate(length);
    copy.put(0, source, offset, length);
    return copy;
  }

  /** Keys, tombstones, hints and notes in this node's memory, also of dropped keyspaces. */
  long quorumItems() {
    return Objects.requireNonNull(kernel.keyspaces().node()).engine().size();
  }

  /** What its disk holds now. */
  Map<FileId, byte[]> copyOfFiles() {
    Map<FileId, byte[]> copy = new TreeMap<>();
    files.forEach((file, bytes) -> copy.put(file, bytes.clone()));
    return copy;
  }
}
