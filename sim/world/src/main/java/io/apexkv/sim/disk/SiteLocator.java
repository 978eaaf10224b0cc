package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.DurableImage.PAGE_BYTES;
import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.PlannedDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Locates each {@link CorruptionSite} on a simulated disk, by parsing the documented format. */
public final class SiteLocator {

  private static final int SLOT_BYTES = 65_536;
  private static final int PAYLOAD_BYTES = 496;
  private static final int ENTRIES = 1;
  private static final int FILL = 6;
  private static final int ENTRY_HEADER_BYTES = 24;
  private static final int MIRRORED = 128;

  /** A batch of the log, or a copy of the superblock. */
  private record Written(SectorRange range, ByteBuffer payload) {

    long sequence() {
      return payload.getLong(16);
    }

    /** Whether the batch has a group's entry at this index, or at any index if it is 0. */
    boolean has(int group, long index) {
      return entries(ENTRIES).stream()
          .anyMatch(entry -> entry.group == group && (index == 0 || entry.index == index));
    }

    /** The entries in the batch's records of one kind. */
    List<Entry> entries(int kind) {
      List<Entry> entries = new ArrayList<>();
      int at = 64 + 32 * payload.getInt(56);
      for (; at < payload.getInt(8); at += 16 + payload.getInt(at + 4)) {
        int entry = at + 32;
        for (int i = 0; payload.get(at) == kind && i < payload.getInt(at + 24); i++) {
          int group = (int) payload.getLong(at + 8);
          entries.add(new Entry(group, payload.getLong(at + 16) + i, payload.getLong(entry + 8)));
          entry += ENTRY_HEADER_BYTES + payload.getInt(entry);
        }
      }
      return entries;
    }
  }

  /** Identifies a log entry. */
  public record Entry(int group, long index, long term) {}

  private final DurableImage image;
  private final DiskSectors sectors;
  private final DiskFiles files;
  private final Predicate<Entry> isUnderReplicated;

  /** A locator for a node's disk, without knowledge of its peers' logs. */
  public SiteLocator(ClusterId cluster, int node, DurableImage image) {
    this(cluster, node, image, entry -> false);
  }

  /**
   * @param isUnderReplicated whether another replica lacks an entry
   */
  public SiteLocator(
      ClusterId cluster, int node, DurableImage image, Predicate<Entry> isUnderReplicated) {
    this.isUnderReplicated = isUnderReplicated;
    this.image = image;
    sectors = new DiskSectors(cluster, node);
    files = new DiskFiles(sectors, image);
  }

  /** All ranges that the planned corruption could target now. WAL ranges are in log order. */
  public List<SectorRange> of(PlannedDamage damage) {
    return of(damage.site(), damage.group(), damage.entry());
  }

  /** All ranges of a site for one group, or for {@link PlannedDamage#ANY_GROUP}. */
  public List<SectorRange> of(CorruptionSite site, int group) {
    return of(site, group, 0);
  }

  private List<SectorRange> of(CorruptionSite site, int group, int entry) {
    files.readSuperblock();
    Predicate<Written> isOfGroup = batch -> group == PlannedDamage.ANY_GROUP || batch.has(group, 0);
    return switch (site) {
      case LAST_BATCH -> last(ranges(batches(), isOfGroup));
      case INNER_BATCH -> {
        List<Written> all = batches();
        yield ranges(all.subList(0, Math.max(0, all.size() - 1)), isOfGroup);
      }
      case SEGMENT_HEAD -> ranges(batches(), batch -> batch.range.offset() == 0);
      case ENTRY -> last(ranges(batches(), batch -> batch.has(group < 0 ? 1 : group, entry)));
      case SCARCE_BATCH -> underReplicated(group);
      case UNUSED -> unused();
      case SPARE ->
          image.files().stream()
              .filter(file -> file.kind() == FileId.Kind.WAL && !files.segments().contains(file))
              .filter(file -> image.sizeBytes(file) > 0)
              .map(file -> new SectorRange(file, 0, image.sizeBytes(file)))
              .toList();
      case SUPERBLOCK -> copy(0, 0);
      case OLDER_SUPERBLOCK -> copy(0, 1);
      case SECOND_SUPERBLOCK -> copy(1, 0);
      case OLDER_SECOND_SUPERBLOCK -> copy(1, 1);
      case SNAPSHOT_HEADER, SNAPSHOT_BODY, OLDER_SNAPSHOT -> snapshots(site, group);
      case PARKED_HEADER, PARKED_BODY -> parked(site, group);
      case TABLE -> tables(group);
    };
  }

  /** The entries of the batches with matching sequence numbers, including hole fills. */
  public List<Entry> entriesIn(LongPredicate matches) {
    files.readSuperblock();
    List<Entry> entries = new ArrayList<>();
    for (Written batch : batches()) {
      if (matches.test(batch.sequence())) {
        entries.addAll(batch.entries(ENTRIES));
        entries.addAll(batch.entries(FILL));
      }
    }
    return entries;
  }

  /** The sequence numbers of the corrupt log batches. */
  public List<Long> batchesWith(DiskDamage damage) {
    files.readSuperblock();
    return batches().stream()
        .filter(batch -> damage.touches(batch.range))
        .map(Written::sequence)
        .toList();
  }

  /** The version of the map that the node would have after a crash. */
  public long savedMapVersion() {
    return copies(0).stream().limit(1).mapToLong(copy -> copy.payload.getLong(96)).sum();
  }

  /** Whether the node has written its second superblock file, as it does at its first start. */
  public boolean hasSecondSuperblock() {
    return copies(0).stream().limit(1).anyMatch(copy -> (copy.payload.getShort(6) & MIRRORED) != 0);
  }

  private static List<SectorRange> ranges(List<Written> batches, Predicate<Written> matches) {
    return batches.stream().filter(matches).map(Written::range).toList();
  }

  private static List<SectorRange> last(List<SectorRange> ranges) {
    return ranges.isEmpty() ? ranges : List.of(ranges.getLast());
  }

  /** The log's batches, without the stale batches that a recycled segment file still holds. */
  private List<Written> batches() {
    List<Written> batches = new ArrayList<>();
    long segment = files.firstSegment();
    long sequence = 0;
    for (FileId file : files.segments()) {
      long offset = 0;
      DiskSectors.Batch batch = sectors.readBatch(image, file, offset);
      while (batch != null
          && batch.payload().getLong(48) == segment
          && batch.payload().getLong(16) > sequence) {
        batches.add(new Written(new SectorRange(file, offset, batch.bytes()), batch.payload()));
        sequence = batches.getLast().sequence();
        offset += batch.bytes();
        batch = sectors.readBatch(image, file, offset);
      }
      segment++;
    }
    return batches;
  }

  private List<SectorRange> underReplicated(int group) {
    List<SectorRange> first = List.of();
    for (Written batch : batches().reversed()) {
      List<Entry> matching = batch.entries(ENTRIES);
      matching.removeIf(
          entry ->
              entry.group == Config.LOCAL_GROUP
                  || (group != PlannedDamage.ANY_GROUP && entry.group != group));
      if (matching.stream().anyMatch(isUnderReplicated)) {
        first = List.of(batch.range);
      } else if (!matching.isEmpty()) {
        break;
      }
    }
    return first;
  }

  /** The page where the next batch will begin, and all the rest. */
  private List<SectorRange> unused() {
    List<Written> batches = batches();
    if (batches.isEmpty()) {
      return List.of();
    }
    SectorRange last = batches.getLast().range;
    long rest = image.sizeBytes(last.file()) - last.end();
    return rest == 0
        ? List.of()
        : List.of(
            new SectorRange(last.file(), last.end(), PAGE_BYTES),
            new SectorRange(last.file(), last.end(), rest));
  }

  /** An intact copy in a file of the superblock; the newest has the age 0. */
  private List<SectorRange> copy(int id, int age) {
    return copies(id).stream().skip(age).limit(1).map(Written::range).toList();
  }

  private List<Written> copies(int id) {
    FileId file = new FileId(FileId.Kind.SUPERBLOCK, id);
    List<Written> copies = new ArrayList<>();
    for (long offset = 0; offset < 2 * SLOT_BYTES; offset += SLOT_BYTES) {
      DiskSectors.Batch copy = DiskSectors.ofSuperblock().readBatch(image, file, offset);
      if (copy != null) {
        copies.add(new Written(new SectorRange(file, offset, copy.bytes()), copy.payload()));
      }
    }
    copies.sort(Comparator.comparingLong(Written::sequence).reversed());
    return copies;
  }

  private List<SectorRange> snapshots(CorruptionSite site, int group) {
    List<SectorRange> ranges = new ArrayList<>();
    for (FileId file : filesOf(FileId.Kind.SNAPSHOT.code(), group)) {
      files.readSnapshot((int) (file.id() >>> 8));
      if (file.equals(files.snapshotFile()) == (site == CorruptionSite.OLDER_SNAPSHOT)) {
        continue;
      }
      if (site != CorruptionSite.SNAPSHOT_BODY) {
        ranges.add(new SectorRange(file, 0, SECTOR_BYTES));
      } else if (sectors.readSnapshotHeader(image, file)) {
        long bytes = sectors.payload().getLong(56) + sectors.payload().getLong(72);
        ranges.add(
            new SectorRange(file, PAGE_BYTES, Math.ceilDiv(bytes, PAYLOAD_BYTES) * SECTOR_BYTES));
      }
    }
    ranges.removeIf(range -> range.bytes() == 0);
    return ranges;
  }

  private List<SectorRange> tables(int group) {
    List<SectorRange> ranges = new ArrayList<>();
    for (SectorRange body : snapshots(CorruptionSite.SNAPSHOT_BODY, group)) {
      sectors.readSnapshotHeader(image, body.file());
      int itemBytes = (int) sectors.payload().getLong(56);
      int sessionBytes = (int) sectors.payload().getLong(72);
      if (sectors.readSnapshot(
          image, body.file(), sectors.snapshotSequence(), sessionBytes + itemBytes)) {
        ByteBuffer items = sectors.payload().slice(sessionBytes, itemBytes);
        for (LsmImage.ManifestEntry table : new LsmImage(body.file().id() >>> 8, items).tables()) {
          long bytes = (long) Math.ceilDiv(table.payloadBytes(), PAYLOAD_BYTES) * SECTOR_BYTES;
          ranges.add(new SectorRange(table.file(), PAGE_BYTES, bytes));
        }
      }
    }
    ranges.removeIf(range -> image.sizeBytes(range.file()) <= 0);
    return ranges;
  }

  private List<SectorRange> parked(CorruptionSite site, int group) {
    return filesOf(FileId.Kind.PARKED.code(), group).stream()
        .filter(file -> image.sizeBytes(file) > PAGE_BYTES)
        .map(
            file ->
                site == CorruptionSite.PARKED_HEADER
                    ? new SectorRange(file, 0, SECTOR_BYTES)
                    : new SectorRange(file, PAGE_BYTES, image.sizeBytes(file) - PAGE_BYTES))
        .toList();
  }

  private List<FileId> filesOf(int kind, int group) {
    List<FileId> found = new ArrayList<>();
    for (FileId file : image.files()) {
      long owner = file.id() >>> (file.kind() == FileId.Kind.PARKED ? 32 : 8);
      boolean matches =
          group == PlannedDamage.ANY_GROUP
              ? owner != 0 && owner != Config.LOCAL_GROUP
              : owner == group;
      if (matches && file.kind().code() == kind && image.sizeBytes(file) > 0) {
        found.add(file);
      }
    }
    return found;
  }
}
