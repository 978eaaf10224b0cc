package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Backs up and restores a simulated cluster, like {@code apex backup} and {@code apex restore}. */
final class SimulatedBackup {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int BLOCK = Sectors.BLOCK_BYTES;
  private static final long POLL_NANOS = 20_000_000L;

  /** A capture that takes this long to reach the cut is abandoned. */
  private static final long MAX_LAG_NANOS = 1_000_000_000L;

  /** Small, so that many snapshots need several fetches. */
  private static final int PIECE_BYTES = Sectors.payloadCapacity(8 * BLOCK);

  /** A group's snapshot: its header, and its sessions and items. */
  record GroupSnapshot(SnapshotHeader header, ByteBuffer payload) {

    /** A copy of this snapshot with its items replaced. */
    GroupSnapshot with(ByteBuffer items) {
      int sessionBytes = (int) header.sessionBytes();
      ByteBuffer all = ByteBuffer.allocate(sessionBytes + items.limit());
      all.put(0, payload, 0, sessionBytes).put(sessionBytes, items, 0, items.limit());
      long digest = 0;
      for (int at = sessionBytes; at < payload.limit(); at += Items.bytes(payload, at)) {
        digest -= Items.digest(payload, at);
      }
      long count = 0;
      for (int at = 0; at < items.limit(); at += Items.bytes(items, at)) {
        digest += Items.digest(items, at);
        count++;
      }
      return new GroupSnapshot(
          header.withItems(count, items.limit(), digest, new Crc().of(all, 0, all.limit())), all);
    }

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

  private final AdministratorLink link;
  private final TreeMap<Long, GroupSnapshot> groups = new TreeMap<>();
  private final long beganNanos;
  private final Prng prng;
  private final SimulatedCaptures captures;
  private boolean isPointInTime;
  private boolean isComplete;

  /** Starts a backup of a running cluster. */
  SimulatedBackup(World world) {
    this.world = world;
    link = new AdministratorLink(world);
    beganNanos = world.nowNanos();
    prng = new Prng(world.luck().draw(Purpose.FAULT, beganNanos, 0, 0));
    captures = new SimulatedCaptures(world, prng);
    isPointInTime = world.plan().seed() % 3 == 0 && world.plan().cluster().groups() > 1;
    saveNext();
  }

  boolean isComplete() {
    return isComplete;
  }

  boolean isPointInTime() {
    return isPointInTime;
  }

  long beganNanos() {
    return beganNanos;
  }

  /** The snapshots, in group order. */
  List<GroupSnapshot> groups() {
    return List.copyOf(groups.values());
  }

  private void saveNext() {
    groups.keySet().removeIf(saved -> isPointInTime && captures.of(saved).isLost());
    long group =
        LongStream.iterate(1, n -> n + 1)
            .filter(n -> !groups.containsKey(n))
            .findFirst()
            .orElseThrow();
    if (group <= world.plan().cluster().groups()) {
      link.askUntil(
          ClientCommand.READ_INDEX,
          ByteBuffer.allocate(8).putLong(0, group),
          answer -> ClientFrame.command(answer, 0) == ClientAnswer.INDEX,
          answer -> copy(group, answer.getLong(PAYLOAD)));
    } else if (isPointInTime) {
      new SimulatedCutFinder(world, prng, cut -> rollForward(cut, world.nowNanos() + MAX_LAG_NANOS))
          .attempt();
    } else {
      isComplete = true;
    }
  }

  private void copy(long group, long version) {
    if (isPointInTime) {
      captures.begin(group, version, start -> save(group, start));
    } else {
      save(group, version);
    }
  }

  /** Completes the backup once all captures have reached the cut. */
  private void rollForward(List<LeaderPosition> cut, long deadlineNanos) {
    for (GroupSnapshot saved : groups()) {
      long group = saved.header.group();
      long version = cut.get((int) group - 1).version();
      if (captures.of(group).version() < version || saved.header.index() > version) {
        if (world.nowNanos() > deadlineNanos) {
          captures.abandon(group);
        }
        world.after(
            POLL_NANOS,
            captures.of(group).isLost() ? this::saveNext : () -> rollForward(cut, deadlineNanos));
        return;
      }
    }
    captures.close();
    groups.replaceAll((group, saved) -> captures.rollForward(saved, cut.get(group.intValue() - 1)));
    isComplete = true;
  }

  private boolean wouldTear() {
    return !isPointInTime && world.newestMap().policy().crossPartitionTransactions();
  }

  private void save(long group, long version) {
    link.askUntil(
        ClientCommand.SAVE_SNAPSHOT,
        ByteBuffer.allocate(24)
            .putLong(0, group)
            .putLong(8, version)
            .putLong(16, isPointInTime ? SnapshotOffer.POINT_IN_TIME : SnapshotOffer.TAKES_TABLES),
        answer -> ClientFrame.command(answer, 0) == ClientAnswer.SNAPSHOT || wouldTear(),
        offer -> {
          if (wouldTear()) { // the operator starts again, with a point-in-time backup
            isPointInTime = true;
            groups.clear();
            saveNext();
            return;
          }

          SnapshotHeader header =
              Objects.requireNonNull(
                  SnapshotHeader.decode(offer, PAYLOAD + SnapshotOffer.HEADER_AT));
          GroupSnapshot saved =
              new GroupSnapshot(header, ByteBuffer.allocate((int) header.payloadBytes()));
          Source source =
              new Source(ClientFrame.sender(offer, 0), group, () -> save(group, version));
          fetch(
              source,
              SnapshotOffer.sequence(offer, PAYLOAD),
              saved.payload,
              () -> addTables(source, saved));
        });
  }

  /** The node that offered a snapshot, and the action to run if a fetch from it fails. */
  private record Source(int node, long group, Runnable restart) {}

  /** Fetches what a payload still lacks. */
  private void fetch(Source source, long sequence, ByteBuffer payload, Runnable then) {
    if (!payload.hasRemaining()) {
      payload.clear();
      then.run();
      return;
    }
    ByteBuffer request = ByteBuffer.allocate(Fetch.BYTES);
    Fetch.put(request, 0, source.group, sequence, payload.position(), PIECE_BYTES);
    link.askOnce(
        source.node,
        ClientCommand.FETCH_SNAPSHOT,
        request,
        answer -> {
          if (answer == null || ClientFrame.command(answer, 0) != ClientAnswer.PIECE) {
            source.restart.run();
          } else {
            payload.put(answer.position(PAYLOAD));
            fetch(source, sequence, payload, then);
          }
        });
  }

  private void addTables(Source source, GroupSnapshot saved) {
    require(new Crc().of(saved.payload, 0, saved.payload.capacity()) == saved.header.crc(), source);
    ByteBuffer items =
        saved.payload.slice((int) saved.header.sessionBytes(), (int) saved.header.itemBytes());
    if (LsmImage.hasManifest(items)) {
      addTable(source, saved, new LsmImage(source.group, items), 0);
    } else {
      keep(saved);
    }
  }

  private void addTable(Source source, GroupSnapshot saved, LsmImage image, int index) {
    if (index == image.tables().size()) {
      keep(saved.with(image.items()));
      return;
    }
    LsmImage.ManifestEntry table = image.tables().get(index);
    ByteBuffer payload = ByteBuffer.allocate(table.payloadBytes());
    fetch(
        source,
        table.sequence(),
        payload,
        () -> {
          require(image.add(table, payload), source);
          addTable(source, saved, image, index + 1);
        });
  }

  private static void require(boolean hasChecksum, Source source) {
    if (!hasChecksum) {
      throw new Violation(
          "client-protocol",
          "the pieces of a snapshot of group " + source.group + " have a wrong checksum");
    }
  }

  private void keep(GroupSnapshot saved) {
    groups.put(saved.header.group(), saved);
    saveNext();
  }

  /** Writes the backup to the disk of a node that is formatted, and has never run. */
  void restoreTo(SimNode node) {
    Sectors sectors = Sectors.ofLog(World.CLUSTER, node.id());
    for (GroupSnapshot saved : groups.values()) {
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
