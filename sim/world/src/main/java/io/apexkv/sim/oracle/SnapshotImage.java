package io.apexkv.sim.oracle;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.DurableImage;
import io.apexkv.sim.disk.LsmImage;
import io.apexkv.sim.marks.Exemption;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A snapshot that counts is whole on the disk, and holds the state that replicas had after its last
 * entry. It is never lost before a newer one counts.
 *
 * <p>The check reads the durable images of the simulated disks by the description of the format:
 * when a header becomes durable, and after each crash.
 */
final class SnapshotImage extends Oracle {

  private static final int MAGIC = 0x41505850; // "APXP"
  private static final int HEADER_PAYLOAD_BYTES = 496;
  private static final int BLOCK_PAYLOAD_BYTES = 3968;
  private static final int SESSION_BYTES = 48;
  private static final int IS_RESULTS = 2;
  private static final int IS_OUTAGE = 3;
  private static final int OUTAGE_PURPOSE = 0x771;
  private static final int LONG_RESULTS = 0xFF;
  private static final long RESULTS_SEED = 0x4170_6578_4B56_0002L;
  private static final int ANSWER_BYTES = 9;
  private static final int ITEM_HEADER_BYTES = 22;
  private static final int ITEM_CHANGED_AT = 14;
  private static final int ITEM_EXPIRES = 0x2000;
  private static final int ITEM_LEASED = 0x4000;
  private static final long ITEM_SEED = 0x4170_6578_4B56_0001L;
  private static final int SESSION_PURPOSE = 0x5E55;

  private final DurableImage[] images;
  private final DiskSectors[] sectors;
  private final StateDigests digests;
  private final Durability logs;
  private final ConfigurationChain configurations;
  private final Consumer<Exemption> exemptions;
  private final int groups;
  private final CRC32C crc = new CRC32C();

  /** By node and group: the last index whose snapshot counted. */
  private final long[] indexes;

  /** By node and group: the replica that had this snapshot. */
  private final long[] replicas;

  /** By node and group: whether a refounding gave up entries of this snapshot. */
  private final boolean[] areGivenUp;

  /** By node and group: whether the simulator's damage was in its files since this snapshot. */
  private final boolean[] areDamaged;

  private final List<Map.Entry<Integer, FileId>> shortened = new ArrayList<>();

  /** By node and snapshot file: the tables that its last verified snapshot names. */
  private final Map<Integer, Map<FileId, List<FileId>>> namedTables = new TreeMap<>();

  SnapshotImage(
      ClusterId cluster,
      int groups,
      DurableImage[] images,
      StateDigests digests,
      Durability logs,
      ConfigurationChain configurations,
      Consumer<Exemption> exemptions) {
    super("snapshot-image");
    this.logs = logs;
    this.exemptions = exemptions;
    this.configurations = configurations;
    this.images = images.clone();
    this.digests = digests;
    this.groups = groups;
    sectors = new DiskSectors[images.length];
    for (int node = 1; node <= images.length; node++) {
      sectors[node - 1] = new DiskSectors(cluster, node);
    }
    indexes = new long[images.length * (groups + 1)];
    replicas = new long[indexes.length];
    areGivenUp = new boolean[indexes.length];
    areDamaged = new boolean[indexes.length];
  }

  /** These files of a node have damage. It may delete or overwrite the snapshots among them. */
  void hasDamage(int node, List<FileId> files) {
    for (FileId file : files) {
      if (file.kind() == FileId.Kind.SNAPSHOT && file.id() >>> 8 <= groups) {
        areDamaged[place(node, (int) (file.id() >>> 8))] = true;
      } else if (file.kind() == FileId.Kind.TABLE && file.id() >>> 37 <= groups) {
        areDamaged[place(node, (int) (file.id() >>> 37))] = true;
      }
    }
  }

  /** A fault has deleted or truncated a file. A fetch recreates a table while snapshots name it. */
  void wasShortened(int node, FileId file) {
    shortened.add(Map.entry(node, file));
  }

  /**
   * A node has rejected a snapshot with damage, and may delete its tables. If the log is corrupt at
   * a later boot, the node loads that snapshot after all, and repairs the missing tables.
   */
  void wasRejected(int node, FileId snapshot) {
    if (areDamaged[place(node, (int) (snapshot.id() >>> 8))]) {
      namedTables(node)
          .getOrDefault(snapshot, List.of())
          .forEach(table -> wasShortened(node, table));
    }
  }

  private Map<FileId, List<FileId>> namedTables(int node) {
    return namedTables.computeIfAbsent(node, _ -> new TreeMap<>());
  }

  /** A refounding gives up the entries from an index on. Lost servers keep their snapshots. */
  void givesUp(int group, long index) {
    for (int node = 1; node <= images.length; node++) {
      areGivenUp[place(node, group)] |= indexes[place(node, group)] >= index;
    }
  }

  /** A header has become durable. Unless it is marked as fetched, the log must reach its index. */
  void followsLog(int node, FileId file, boolean mayLackLog) {
    DiskSectors disk = sectors[node - 1];
    if (disk.readSnapshotHeader(images[node - 1], file) && disk.payload().getShort(6) == 0) {
      int group = (int) disk.payload().getLong(8);
      long index = disk.payload().getLong(16);
      boolean isAhead = logs.of(node, group).last() < index;
      if (isAhead && mayLackLog) {
        exemptions.accept(Exemption.SNAPSHOT_AHEAD_OF_LOG);
      } else if (isAhead) {
        throw violation(
            "node "
                + node
                + " completed a snapshot of group "
                + group
                + " before entry "
                + index
                + " was durable");
      }
    }
  }

  /** A snapshot of a node counts from now on. */
  void begins(int node, FileId file) {
    DiskSectors disk = sectors[node - 1];
    if (!disk.readSnapshotHeader(images[node - 1], file)) {
      throw violation("node " + node + " wrote a snapshot whose header does not verify: " + file);
    }
    ByteBuffer header = disk.payload();
    int group = (int) header.getLong(8);
    indexes[place(node, group)] = header.getLong(16);
    replicas[place(node, group)] = logs.replica(node, group);
    areGivenUp[place(node, group)] = false;
    areDamaged[place(node, group)] = false;
    judge(node, file);
  }

  /** A node has crashed: what counted must still be there. */
  void crashed(int node) {
    DiskSectors disk = sectors[node - 1];
    for (int group = 0; group <= groups; group++) {
      if (logs.replica(node, group) == 0 || areDamaged[place(node, group)]) {
        continue; // its files are being deleted or replaced
      }
      long newest = 0;
      long index = 0;
      FileId counts = null;
      for (int turn = 0; turn < 2; turn++) {
        FileId file = new FileId(FileId.Kind.SNAPSHOT, (long) group << 8 | turn);
        boolean isThere =
            images[node - 1].sizeBytes(file) > 0
                && disk.readSnapshotHeader(images[node - 1], file)
                && disk.payload().getInt(0) == MAGIC;
        if (isThere && disk.snapshotSequence() > newest) {
          newest = disk.snapshotSequence();
          index = disk.payload().getLong(16);
          counts = file;
        }
      }
      if (index < indexes[place(node, group)]
          && replicas[place(node, group)] == logs.replica(node, group)) {
        throw violation(
            "node "
                + node
                + " had a snapshot of group "
                + group
                + " at index "
                + indexes[place(node, group)]
                + " and has one at index "
                + index
                + " after a crash");
      }
      if (counts != null) {
        judge(node, counts);
      }
    }
  }

  /** Reads a snapshot that has a header. */
  private void judge(int node, FileId file) {
    DiskSectors disk = sectors[node - 1];
    disk.readSnapshotHeader(images[node - 1], file);
    ByteBuffer header = ByteBuffer.allocate(88).put(0, disk.payload(), 0, 88);
    int group = (int) header.getLong(8);
    long index = header.getLong(16);
    int itemBytes = (int) header.getLong(56);
    int sessionBytes = (int) header.getLong(72);
    String snapshot = "the snapshot of group " + group + " at index " + index + " on node " + node;
    Configuration saved = Configuration.decode(disk.payload(), 88, HEADER_PAYLOAD_BYTES - 88);
    LogChain log = logs.of(node, group);
    Configuration right = configurations.at(group, log, index);
    // After a refounding, another entry may have the index and term of a lost server's snapshot.
    boolean isInLog = log.has(index, header.getLong(24)) && !areGivenUp[place(node, group)];
    if (saved == null || (isInLog && !ConfigurationChain.isSame(right, saved))) {
      throw violation(
          snapshot + " must have " + ConfigurationChain.words(right) + ", but has " + saved);
    }
    int bytes = itemBytes + sessionBytes;
    if (hasWrongParity(node, file, Math.ceilDiv(bytes, BLOCK_PAYLOAD_BYTES))) {
      throw violation(snapshot + " has parity blocks that do not match its payload");
    }
    if (!disk.readSnapshot(images[node - 1], file, disk.snapshotSequence(), bytes)) {
      throw violation(snapshot + " has a header, but is not whole");
    }
    ByteBuffer payload = disk.payload();
    crc.reset();
    crc.update(payload.slice(0, bytes));
    if ((int) crc.getValue() != header.getInt(80)) {
      throw violation(snapshot + " has another checksum than its header says");
    }
    long digest;
    try {
      digest = 31 * items(payload, sessionBytes, bytes) + sessions(payload, sessionBytes);
    } catch (IndexOutOfBoundsException beyond) {
      throw violation(snapshot + " has a session or an item that goes beyond its end");
    }
    long known =
        areGivenUp[place(node, group)] ? StateDigests.UNKNOWN : digests.known(group, index);
    if (digest != header.getLong(40)) {
      throw violation(snapshot + " has another digest than its header says");
    }
    ByteBuffer items = payload.slice(sessionBytes, itemBytes);
    if (LsmImage.hasManifest(items)) {
      LsmImage image = new LsmImage(group, items);
      namedTables(node)
          .put(file, image.tables().stream().map(LsmImage.ManifestEntry::file).toList());
      FileId bad = image.addAll(disk, images[node - 1]);
      if (bad != null && shortened.contains(Map.entry(node, bad))) {
        exemptions.accept(Exemption.MISSING_TABLE);
        return;
      }
      if (bad != null) {
        throw violation(snapshot + " names a table that is missing, or not whole: " + bad);
      }
      if (image.unindexedKeys() > 0) {
        throw violation(
            snapshot
                + " has "
                + image.unindexedKeys()
                + " keys whose expiry index entries count as stale");
      }
      ByteBuffer all = image.items();
      digest = 31 * items(all, 0, all.limit()) + sessions(payload, sessionBytes);
    }
    long state =
        group == ClusterMap.GROUP
            ? StateDigests.ofMap(newestVersion(items))
            : StateDigests.of(digest, header.getLong(32));
    if (known != StateDigests.UNKNOWN && !digests.isSame(node, group, state, known)) {
      throw violation(snapshot + " is not the state that replicas had there");
    }
  }

  /** A snapshot that a restore has written has no parity. */
  private boolean hasWrongParity(int node, FileId file, int blocks) {
    DiskSectors disk = sectors[node - 1];
    int end = blocks * BLOCK_PAYLOAD_BYTES;
    int stride = Math.clamp(Integer.highestOneBit(blocks / 16), 1, 64) * BLOCK_PAYLOAD_BYTES;
    if (!disk.readSnapshot(images[node - 1], file, disk.snapshotSequence(), end + stride)) {
      return false;
    }
    for (int first = 0; first < stride; first += Long.BYTES) {
      long sum = disk.payload().getLong(end + first);
      for (int at = first; at < end; at += stride) {
        sum ^= disk.payload().getLong(at);
      }
      if (sum != 0) {
        return true;
      }
    }
    return false;
  }

  /** Of the map and the users. */
  private static long newestVersion(ByteBuffer items) {
    long version = 0;
    for (int at = 0; at < items.limit(); at += Items.bytes(items, at)) {
      version = Math.max(version, items.getLong(at + ITEM_CHANGED_AT));
    }
    return version;
  }

  private static long items(ByteBuffer payload, int from, int to) {
    long digest = 0;
    int at = from;
    while (at < to) {
      int bytes = ITEM_HEADER_BYTES + (payload.getShort(at) & 0x1FFF) + payload.getInt(at + 2);
      bytes += (payload.getShort(at) & ITEM_EXPIRES) == 0 ? 0 : Long.BYTES;
      bytes += (payload.getShort(at) & ITEM_LEASED) == 0 ? 0 : Long.BYTES;
      Objects.checkFromIndexSize(at, bytes, to);
      digest += ReferenceHash.of(payload, at, bytes, ITEM_SEED);
      at += bytes;
    }
    return digest;
  }

  private static long sessions(ByteBuffer payload, int to) {
    long digest = 0;
    int at = 0;
    for (; at < to && payload.get(at + 40) == IS_OUTAGE; at += SESSION_BYTES) {
      ByteBuffer times = payload.slice(at + 8, 24);
      digest =
          Streams.draw(digest, OUTAGE_PURPOSE, times.getLong(), times.getLong(), times.getLong());
    }
    while (at < to) {
      long used = payload.getLong(at + 8);
      long lowest = payload.getLong(at + 24);
      int answers = payload.getInt(at + 36);
      digest = Streams.draw(digest, SESSION_PURPOSE, payload.getLong(at), lowest, used);
      at += SESSION_BYTES;
      int next = at + answers * ANSWER_BYTES;
      for (int i = 0; i < answers; i++) {
        int answer = payload.get(at) & 0xFF;
        if (answer != 0) {
          digest = Streams.draw(digest, SESSION_PURPOSE, i, answer, payload.getLong(at + 1));
        } else if (next < to
            && payload.get(next + 40) == IS_RESULTS
            && payload.getLong(next + 24) == lowest + i) {
          int length = payload.getInt(next + 36);
          long results = ReferenceHash.of(payload, next + SESSION_BYTES, length, RESULTS_SEED);
          digest = Streams.draw(digest, SESSION_PURPOSE, i, LONG_RESULTS, results);
          next += SESSION_BYTES + length;
        }
        at += ANSWER_BYTES;
      }
      at = next;
    }
    return digest;
  }

  private int place(int node, int group) {
    return (node - 1) * (groups + 1) + group;
  }
}
