package io.apexkv.server.backup;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The plan for restoring a backup into more partitions. It depends only on the file and the new
 * count, so all nodes compute identical snapshots.
 *
 * <p>The new count is a multiple of the old one, so each new group (a <i>child</i>) gets all its
 * keys from one old group (its <i>parent</i>). A child inherits the parent's version, term and log
 * time, so items are copied unchanged, except in {@link DividedLeases}. Sessions and other hidden
 * keys are dropped, because they belong to a group and not to a key. So is a pending TTL reset: the
 * first leader resets all TTLs anyway.
 */
public final class PartitionSplit {

  /** Receives an item with the position of its new group in {@link #children}. */
  interface Router {
    void route(int child, ByteBuffer item) throws IOException;
  }

  private final BackupFile backup;
  private final int oldGroups;
  private final Placement placement;

  /** The new snapshots of each parent, in the parents' order. */
  private final List<List<SnapshotHeader>> children = new ArrayList<>();

  /** By parent: its items in live leases. */
  private final long[] leasedItems;

  private final int maxLeasedKeysInMemory;
  private long links;

  private PartitionSplit(BackupFile backup, int groups, int maxLeasedKeysInMemory) {
    this.backup = backup;
    this.maxLeasedKeysInMemory = maxLeasedKeysInMemory;
    oldGroups = backup.header().groups();
    placement = Placement.dealt(groups);
    leasedItems = new long[oldGroups + 1];
  }

  /**
   * Reads and verifies the whole backup, and writes nothing.
   *
   * @param groups 1 to {@link Config#MAX_GROUPS}
   * @param progress receives the size of each piece of the first pass over the file
   * @throws StartRefused if the count is no multiple of the old one, or the backup is corrupt
   */
  public static PartitionSplit plan(BackupFile backup, int groups, LongConsumer progress)
      throws IOException, StartRefused {
    return plan(backup, groups, progress, DividedLeases.MAX_KEYS_IN_MEMORY);
  }

  static PartitionSplit plan(
      BackupFile backup, int groups, LongConsumer progress, int maxLeasedKeysInMemory)
      throws IOException, StartRefused {
    requireMultiple(backup.header().groups(), groups);
    PartitionSplit split = new PartitionSplit(backup, groups, maxLeasedKeysInMemory);
    for (SnapshotHeader saved : backup.allSnapshots()) {
      if (Config.isPartition(saved.group())) {
        split.planChildren(saved, progress);
      } else {
        backup.readPayload(saved, piece -> progress.accept(piece.limit()));
      }
    }
    return split;
  }

  private static void requireMultiple(int oldGroups, int groups) throws StartRefused {
    if (groups % oldGroups != 0) {
      int nearest = Math.min(Math.ceilDiv(groups, oldGroups), Config.MAX_GROUPS / oldGroups);
      throw new StartRefused(
          "--groups is %d, expected a multiple of the backup's %d groups."
              .formatted(groups, oldGroups),
          "Give a multiple, such as "
              + nearest * oldGroups
              + ". For any other number, use 'apex export' and 'apex import', which keep neither"
              + " versions nor leases.");
    }
  }

  /** Computes the children's headers. */
  private void planChildren(SnapshotHeader parent, LongConsumer progress)
      throws IOException, StartRefused {
    BackupItemReader.read(
        backup,
        parent,
        progress,
        item ->
            leasedItems[(int) parent.group()] += DividedLeases.isInLiveLease(parent, item) ? 1 : 0);
    List<SnapshotHeaderBuilder> builders =
        Stream.generate(SnapshotHeaderBuilder::new).limit(groups() / oldGroups).toList();
    route(
        parent,
        _ -> {},
        (child, item) -> {
          builders.get(child).add(item);
          links += isLink(item) ? 1 : 0;
        });
    List<SnapshotHeader> headers = new ArrayList<>();
    for (SnapshotHeaderBuilder builder : builders) {
      long group = parent.group() + (long) headers.size() * oldGroups;
      headers.add(builder.header(group, parent.version(), parent.term(), parent.logTimeMillis()));
    }
    children.add(List.copyOf(headers));
  }

  /** Whether a lease has keys in several of the new groups. */
  boolean hasLinks() {
    return links > 0;
  }

  /** The number of groups of the new cluster. */
  public int groups() {
    return placement.partitions();
  }

  /** The snapshots that replace a partition of the backup, ascending by group. */
  List<SnapshotHeader> children(SnapshotHeader parent) {
    return children.get((int) parent.group() - 1);
  }

  /** Reads a partition of the backup, and routes each item that is kept. */
  void route(SnapshotHeader parent, LongConsumer progress, Router router)
      throws IOException, StartRefused {
    long[] misplaced = {0};
    long leased = leasedItems[(int) parent.group()];
    try (DividedLeases leases =
        new DividedLeases(
            parent, hash -> childOf(placement.groupOf(hash)), leased, maxLeasedKeysInMemory)) {
      if (leased > 0) {
        BackupItemReader.read(
            backup,
            parent,
            _ -> {},
            item -> {
              if (DividedLeases.isInLiveLease(parent, item)) {
                leases.index(item);
              }
            });
      }
      BackupItemReader.read(
          backup,
          parent,
          progress,
          item -> {
            boolean isLeased = DividedLeases.isInLiveLease(parent, item);
            long group = groupOf(item);
            if (HiddenKeys.isHidden(item, Items.HEADER_BYTES, Items.keyLength(item, 0))) {
              if (isLeased && isLink(item)) {
                leases.routeLink(item, router);
              }
            } else if ((group - parent.group()) % oldGroups != 0) {
              misplaced[0]++;
            } else if (isLeased) {
              leases.route(childOf(group), item, router);
            } else {
              router.route(childOf(group), item);
            }
          });
      if (leases.dividesNameless()) {
        throw new StartRefused(
            "--groups would divide a lease of group %d whose name is deleted or taken over."
                .formatted(parent.group()),
            "Let it end, and take a new backup. If the old cluster is gone, first restore without"
                + " --groups.");
      }
    }
    if (misplaced[0] > 0) {
      throw new StartRefused(
          "group %d of the backup has keys that belong to another group (%d in all)."
              .formatted(parent.group(), misplaced[0]),
          "Restore it without --groups, and move the keys with 'apex export' and 'apex import'.");
    }
  }

  private int childOf(long group) {
    return (int) ((group - 1) / oldGroups);
  }

  private static boolean isLink(ByteBuffer item) {
    return HiddenKeys.isLink(item, Items.HEADER_BYTES, Items.keyLength(item, 0));
  }

  private long groupOf(ByteBuffer item) {
    int keyLength = Items.keyLength(item, 0);
    return RevisionKeys.isReserved(item, Items.HEADER_BYTES, keyLength)
        ? RevisionKeys.GROUP
        : placement.groupOf(item, Items.HEADER_BYTES, keyLength);
  }
}
