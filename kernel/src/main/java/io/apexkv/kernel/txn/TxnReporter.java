package io.apexkv.kernel.txn;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.TxnReport;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.KeyLocks;
import io.apexkv.kernel.state.TxnRecords.Part;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds a node's {@link TxnReport}. Only leaders report blocked keys, because a lagging follower
 * may have intents that have long ended.
 */
public final class TxnReporter {

  private static final int MAX_ROWS = 256;
  private static final int MAX_SAMPLE_KEYS = 3;

  private final int partitions;
  private final GroupServices groups;
  private final TxnCoordinator coordinator;
  private final Admission admission;

  /** The space that is left for keys in the current report. */
  private int sampleBytesLeft;

  public TxnReporter(
      int partitions, GroupServices groups, TxnCoordinator coordinator, Admission admission) {
    this.partitions = partitions;
    this.groups = groups;
    this.coordinator = coordinator;
    this.admission = admission;
  }

  /** The report, which names only keys that the request's client may read. */
  public TxnReport reportFor(Request request) {
    Connection caller = request.forwarded() ? null : admission.connection(request.origin);
    Permissions permissions = caller == null ? Permissions.NONE : caller.permissions;
    sampleBytesLeft = Limits.MAX_KEY_BYTES;
    List<TxnReport.Blocked> rows = new ArrayList<>();
    for (long group = 1; groups.workspace().mayHaveTxnRecords && group <= partitions; group++) {
      for (List<Part> intents : blockedByCoordinator(group).values()) {
        if (rows.size() < MAX_ROWS) {
          rows.add(row(group, intents, permissions));
        }
      }
    }
    return new TxnReport(coordinator.committed, coordinator.conflicts, rows);
  }

  private Map<Long, List<Part>> blockedByCoordinator(long group) {
    Map<Long, List<Part>> intents = new TreeMap<>();
    KeyLocks locks = groups.get(group).locks();
    if (locks.records().hasIntents() && groups.get(group).raft().leadsUpToDate()) {
      locks
          .records()
          .forEachPart(
              part -> {
                if (!part.keys.isEmpty() && locks.isBlocked(part)) {
                  intents.computeIfAbsent(part.coordinator, _ -> new ArrayList<>()).add(part);
                }
              });
    }
    return intents;
  }

  private TxnReport.Blocked row(long group, List<Part> intents, Permissions permissions) {
    TreeSet<ByteBuffer> keys = new TreeSet<>(KeySpan::compare);
    long ageNanos = 0;
    for (Part intent : intents) {
      keys.addAll(intent.keys);
      ageNanos = Math.max(ageNanos, intent.ageNanos);
    }
    keys.removeIf(key -> HiddenKeys.isHidden(key, 0, key.capacity()));
    List<ByteBuffer> sample = new ArrayList<>();
    for (ByteBuffer key : keys) {
      if (sample.size() < MAX_SAMPLE_KEYS
          && key.capacity() <= sampleBytesLeft
          && permissions.hasKey(Permission.READ, Grant.DEFAULT_KEYSPACE, key, 0, key.capacity())) {
        sampleBytesLeft -= key.capacity();
        sample.add(key);
      }
    }
    return new TxnReport.Blocked(
        group, intents.getFirst().coordinator, keys.size(), ageNanos / 1_000_000, sample);
  }
}
