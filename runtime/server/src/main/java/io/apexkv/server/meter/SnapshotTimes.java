package io.apexkv.server.meter;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;

/**
 * How long whole snapshots took. The kernel reports only their end, so the time begins with the
 * write at the start of their payload. One that is given up is not counted.
 */
public final class SnapshotTimes {

  /** Where a snapshot comes from. */
  public enum Origin {
    /** This node saved its own replica. */
    SAVED,
    /** Another server sent it. */
    FETCHED
  }

  private static final long NOT_BEGUN = Long.MIN_VALUE;

  private final DurationCounts[] times = {new DurationCounts(), new DurationCounts()};

  /** By the id of the file. */
  private final LongLongMap beganNanos = new LongLongMap(NOT_BEGUN);

  SnapshotTimes() {}

  /** The durations of these snapshots. */
  public DurationCounts of(Origin origin) {
    return times[origin.ordinal()];
  }

  void writing(long nowNanos, FileId file, long fileOffset) {
    if (file.kind() == FileId.Kind.SNAPSHOT && fileOffset == SnapshotWriter.fileOffset(0)) {
      beganNanos.put(file.id(), nowNanos);
    }
  }

  void ended(long nowNanos, long group, Origin origin) {
    long began =
        Math.max(
            beganNanos.remove(SnapshotFiles.file(group, 0).id()),
            beganNanos.remove(SnapshotFiles.file(group, 1).id()));
    if (began != NOT_BEGUN) {
      of(origin).record(nowNanos - began);
    }
  }
}
