package io.apexkv.server.meter;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import java.util.Arrays;

/** How long the kernel waited for disk operations. This includes their time in the disk's queue. */
public final class DiskTimes {

  /** What is done with a file. */
  public enum Access {
    READ,
    WRITE,
    SYNC
  }

  private static final int ACCESSES = Access.values().length;

  private final DurationCounts[] times = new DurationCounts[FileId.Kind.values().length * ACCESSES];

  // By ticket. Every operation completes, so these are as bounded as the disk's queue.
  private final LongMap<DurationCounts> pending = new LongMap<>();
  private final LongLongMap beganNanos = new LongLongMap(Long.MIN_VALUE);

  DiskTimes() {
    Arrays.setAll(times, index -> new DurationCounts());
  }

  /** The durations of these operations. */
  public DurationCounts of(FileId.Kind file, Access access) {
    return times[file.ordinal() * ACCESSES + access.ordinal()];
  }

  void began(long nowNanos, long ticket, FileId file, Access access) {
    pending.put(ticket, of(file.kind(), access));
    beganNanos.put(ticket, nowNanos);
  }

  void ended(long nowNanos, long ticket) {
    DurationCounts counts = pending.remove(ticket);
    if (counts != null) {
      counts.record(nowNanos - beganNanos.remove(ticket));
    }
  }
}
