package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.backup.client.BackupStorage;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs the {@link Backup} of {@code apex backup} on a simulated cluster, again after each failure,
 * and restores its result. The first run has random options.
 */
final class SimulatedBackup implements BackupStorage {

  private static final int BLOCK = Sectors.BLOCK_BYTES;
  private static final long MILLI = 1_000_000L;
  private static final long TIMEOUT_NANOS = 2_000 * MILLI;

  /** A group's snapshot: its header, and its sessions and items. */
  record GroupSnapshot(SnapshotHeader header, ByteBuffer payload) {

    /** The offset of the first ordinary item without a TTL; -1 if there is none. */
    int firstItemWithoutTtl() {
      int at = (int) header.sessionBytes();
      while (at < header.payloadBytes()
          && (Items.expiresAtMillis(payload, at) != Items.NEVER
              || HiddenKeys.isHidden(payload, at + Items.HEADER_BYTES, Items.keyLength(payload, at))
              || RevisionKeys.isReserved(
                  payload, at + Items.HEADER_BYTES, Items.keyLength(payload, at)))) {
        at += Items.bytes(payload, at);
      }
      return at < header.payloadBytes() ? at : -1;
    }
  }

  private final World world;
  private final Prng prng;
  private final Consumer<SimulatedBackup> whenComplete;
  private final List<GroupSnapshot> groups = new ArrayList<>();
  private Spool group = newSpool();
  private SimulatedBackupNetwork network;
  private long beganNanos;
  private boolean isComplete;
  private boolean hasCut;

  /** Whether the run after a failure has the default --max-pause. */
  private boolean mayDouble;

  /** Starts a backup of a running cluster. Unless it {@code pauses}, it has --max-pause 0. */
  SimulatedBackup(World world, boolean pauses, Consumer<SimulatedBackup> whenComplete) {
    this.world = world;
    this.whenComplete = whenComplete;
    prng = new Prng(world.luck().draw(Purpose.FAULT, world.nowNanos(), 0, 0));
    network = new SimulatedBackupNetwork(world, prng, prng.chance(1, 2));
    int pauseMillis = prng.chance(1, 2) ? 1 + (int) prng.below(20) : WritePause.DEFAULT_MILLIS;
    run(pauses ? pauseMillis : 0, 1 + prng.below(TIMEOUT_NANOS));
  }

  private void run(int maxPauseMillis, long timeoutNanos) {
    groups.clear();
    beganNanos = world.nowNanos();
    int groupCount = world.plan().cluster().groups();
    int blocks = 2 + (int) prng.below(7);
    int pieceBytes = Sectors.payloadCapacity(blocks * BLOCK);
    mayDouble = !prng.chance(1, 2);
    var options =
        new Backup.Options(groupCount, maxPauseMillis, timeoutNanos, pieceBytes, blocks % 2 == 1);
    var _ = new Backup(network, this, options, result -> ended(result, maxPauseMillis > 0));
  }

  private void ended(Backup.Result result, boolean hasPaused) {
    switch (result) {
      case Backup.Saved _ -> {
        isComplete = true;
        hasCut = hasPaused && groups.size() > 1;
        whenComplete.accept(this);
      }
      case Backup.Failed failed -> {
        boolean pauses = hasPaused || ErrorCause.NOT_ALLOWED.matches(failed.lastReason());
        network = new SimulatedBackupNetwork(world, prng, false);
        int maxMillis = mayDouble ? WritePause.MAX_MILLIS : WritePause.DEFAULT_MILLIS;
        network.after(MILLI, () -> run(pauses ? maxMillis : 0, TIMEOUT_NANOS));
      }
    }
  }

  /** Kills the command. */
  void stop() {
    network.stop();
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Whether it is complete, and has several groups that must show one moment. */
  boolean hasCut() {
    return hasCut;
  }

  /** When the last run began. */
  long beganNanos() {
    return beganNanos;
  }

  /** The snapshots, in group order. */
  List<GroupSnapshot> groups() {
    return groups;
  }

  @Override
  public void beginGroup() {
    group = newSpool();
  }

  @Override
  public void add(ByteBuffer piece) {
    group.add(piece);
  }

  @Override
  public void endGroup(SnapshotHeader header, long savedAtNanos) {
    groups.add(new GroupSnapshot(header, group.read(0, (int) group.length())));
  }

  @Override
  public Spool newSpool() {
    return new HeapSpool(new GrowingBuffer());
  }

  @Override
  public SeenKeys newKeySet(long maxKeys) {
    return new HeapKeys(new TreeSet<>(), maxKeys);
  }

  private record HeapSpool(GrowingBuffer all) implements Spool {
    @Override
    public void add(ByteBuffer bytes) {
      all.add(bytes, bytes.position(), bytes.remaining());
    }

    @Override
    public long length() {
      return all.length();
    }

    @Override
    public ByteBuffer read(long offset, int bytes) {
      return all.buffer().slice((int) offset, bytes);
    }

    @Override
    public void close() {}
  }

  private record HeapKeys(Set<ByteBuffer> keys, long maxKeys) implements SeenKeys {
    @Override
    public void add(ValueRef item) {
      keys.add(KeySpan.keyOf(item));
      Check.that(keys.size() <= maxKeys, "a backup's key set has enough capacity", maxKeys);
    }

    @Override
    public boolean has(ValueRef item) {
      return keys.contains(KeySpan.keyOf(item));
    }

    @Override
    public void close() {}
  }

  /** Writes the backup to the disk of a node that is formatted, and has never run. */
  void restoreTo(SimNode node) {
    Sectors sectors = Sectors.ofLog(World.CLUSTER, node.id());
    for (GroupSnapshot saved : groups) {
      FileId file = SnapshotFiles.file(saved.header.group(), 0);
      int bytes = (int) saved.header.payloadBytes();
      ByteBuffer content = ByteBuffer.allocate((int) SnapshotFiles.newFileBytes(bytes));
      saved.header.restored().encodeSector(content, 0);
      Sectors.spread(saved.payload, 0, bytes, content, BLOCK, 0);
      sectors.stamp(file, 0, content, 0, BLOCK + Sectors.sectoredBytes(bytes), 1, 0);
      node.disk().install(file, content.array());
    }
  }
}
