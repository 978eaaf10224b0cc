package io.apexkv.kernel.replica;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;

/**
 * Finds the uncommitted entries that a read on the leader must wait for.
 *
 * <p>A read reflects the log up to its connection's last write. But all threads of a client share
 * one connection, so nearly every read would wait for the disks. A GET or SCAN therefore skips the
 * trailing entries that cannot change its keys: it gets the same values sooner.
 */
final class ReadDependencies {

  private final Knobs knobs;
  private final Group raft;
  private final PendingWrites writes;
  private final PendingReads reads;
  private final Scans scans;
  private final EntryRef entry = new EntryRef();

  /** A read waits for this index unchecked, so later reads of the same key must not skip it. */
  private long uncheckedIndex;

  ReadDependencies(Group raft, PendingWrites writes, PendingReads reads, Scans scans, Knobs knobs) {
    this.knobs = knobs;
    this.raft = raft;
    this.writes = writes;
    this.reads = reads;
    this.scans = scans;
  }

  /** The index that must be applied before this pending read, in addition to the commit index. */
  long indexFor(int slot) {
    Request read = reads.request(slot);
    long index = writes.lastIndexOf(read.origin);
    long commitIndex = raft.view().commitIndex();
    if (index <= commitIndex || !mayOvertake(read)) {
      return index;
    }
    if (!knobs.allows(Knob.READ_CHECKED_ENTRIES, index - commitIndex - 1)) {
      uncheckedIndex = Math.max(uncheckedIndex, index);
    }
    if (index <= uncheckedIndex) {
      return index;
    }
    ScanRange range = read.isGet() ? null : scans.range(slot);
    while (index > Math.max(commitIndex, uncheckedIndex) && isUnrelated(index, slot, range)) {
      index--;
    }
    return index;
  }

  private static boolean mayOvertake(Request read) {
    return !read.ordered()
        && !read.forwarded()
        && (read.isGet() || read.command == ClientCommand.SCAN);
  }

  /** Whether an entry writes only a key outside a SCAN's range, or other than a GET's key. */
  private boolean isUnrelated(long index, int slot, @Nullable ScanRange range) {
    if (!raft.entryInTail(index, entry) || !LogEntry.writesOneKey(entry.buffer(), entry.offset())) {
      return false;
    }
    ByteBuffer buffer = entry.buffer();
    int parts = entry.offset() + EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS;
    int key = parts + Integer.BYTES;
    int length = buffer.getInt(parts);
    if (range != null) {
      return range.isBelow(buffer, key, length) || range.isAbove(buffer, key, length);
    }
    return length != reads.keyLength(slot) || !Bytes.equal(buffer, key, reads.key(slot), 0, length);
  }
}
