package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Sectors;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.sim.disk.SimDisk;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What {@code apex backup} and {@code apex restore} do with the partitions. It asks for snapshots
 * as the command does, but copies them from the disk of the node that offers them.
 */
final class Backup {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int BLOCK = Sectors.BLOCK_BYTES;

  /** A group's snapshot: its header, and its sessions and items. */
  record Saved(SnapshotHeader header, ByteBuffer payload) {

    /** Where the first item begins that never expires; -1 if there is none. */
    int lastingItem() {
      int at = (int) header.sessionBytes();
      while (at < header.payloadBytes() && Items.expiresAtMillis(payload, at) != Items.NEVER) {
        at += Items.bytes(payload, at);
      }
      return at < header.payloadBytes() ? at : -1;
    }
  }

  private final World world;
  private final AdministratorLink link;
  private final List<Saved> groups = new ArrayList<>();

  /** Begins to save a running cluster. */
  Backup(World world) {
    this.world = world;
    link = new AdministratorLink(world);
    saveNext();
  }

  boolean isWhole() {
    return groups.size() == world.plan().cluster().groups();
  }

  /** Ascending by group. */
  List<Saved> groups() {
    return groups;
  }

  private void saveNext() {
    long group = groups.size() + 1L;
    if (!isWhole()) {
      link.askUntil(
          ClientCommand.READ_INDEX,
          ByteBuffer.allocate(8).putLong(0, group),
          answer -> ClientFrame.command(answer, 0) == ClientAnswer.INDEX,
          answer -> save(group, answer.getLong(PAYLOAD)));
    }
  }

  private void save(long group, long version) {
    link.askUntil(
        ClientCommand.SAVE_SNAPSHOT,
        ByteBuffer.allocate(16).putLong(0, group).putLong(8, version),
        answer -> ClientFrame.command(answer, 0) == ClientAnswer.SNAPSHOT && copies(answer),
        answer -> saveNext());
  }

  /** False if the node has that snapshot no more. */
  private boolean copies(ByteBuffer offer) {
    SnapshotHeader header =
        Objects.requireNonNull(SnapshotHeader.decode(offer, PAYLOAD + SnapshotOffer.HEADER_AT));
    SimDisk disk = world.node(ClientFrame.sender(offer, 0)).disk();
    int bytes = Sectors.sectoredBytes((int) header.payloadBytes());
    for (int place = 0; place < 2; place++) {
      FileId file = SnapshotFiles.file(header.group(), place);
      if (disk.sizeBytes(file) >= BLOCK + bytes) {
        ByteBuffer content = ByteBuffer.allocate(BLOCK + bytes);
        disk.read(file, 0, content, 0, content.capacity());
        ByteBuffer payload = ByteBuffer.allocate(Sectors.payloadCapacity(bytes));
        Sectors.gather(content.slice(BLOCK, bytes), payload.capacity(), payload, 0);
        if (Sectors.sequence(content, 0) == SnapshotOffer.sequence(offer, PAYLOAD)
            && new Crc().of(payload, 0, (int) header.payloadBytes()) == header.crc()) {
          groups.add(new Saved(header, payload));
          return true;
        }
      }
    }
    return false;
  }

  /** Puts it on the disk of a node that is formatted, and has never run. */
  void restoreTo(SimNode node) {
    Sectors sectors = Sectors.ofLog(World.CLUSTER, node.id());
    for (Saved saved : groups) {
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
