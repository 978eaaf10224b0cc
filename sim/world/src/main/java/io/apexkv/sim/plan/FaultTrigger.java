package io.apexkv.sim.plan;

/**
 * The cluster event that a scheduled fault waits for. The fault fires within a few milliseconds of
 * the event, and lasts as long as planned. It fires anyway after {@value #MAX_WAIT_TIMEOUTS}
 * election timeouts.
 */
public enum FaultTrigger {
  /** The fault does not wait. */
  NONE,
  /** A leader has entries that are not committed. */
  REPLICATING,
  /** A leader has committed more, and the others may not know yet. */
  COMMITTING,
  /** A disk write is in flight. */
  SYNCING,
  /** A node asks for votes. */
  CAMPAIGNING,
  /** A node has won an election. */
  ELECTED,
  /** A node that was restarted has read its log. */
  RECOVERED,
  /** A log is truncated or discarded, or a node receives data that it missed. */
  CATCHING_UP,
  /** A snapshot write is in flight, or a snapshot has just been completed. */
  SNAPSHOTTING,
  /** A leader transfers leadership. */
  HANDING_OVER,
  /** A node has a new map, configuration or replica. */
  RECONFIGURING,
  /** A node has found damage. */
  REPAIRING,
  /** A node has dropped a replica. This trigger and the following are {@linkplain #isRare rare}. */
  DROPPING,
  /** A write to a parked file is in flight. */
  PARKING,
  /** A parked file has just been completed. */
  PARKED,
  /** A snapshot offer is in flight. Its recipient counts as the triggering node. */
  OFFERED,
  /** A vote is in flight. For this and the following frames, the fault hits either end. */
  VOTING,
  /** A node forwards a client's request. */
  FORWARDING,
  /** A piece of a snapshot or SSTable is in flight. */
  FETCHING,
  /** The PREPARE of a cross-partition transaction is in flight. */
  TXN_PREPARE,
  /** Its COMMIT is in flight. */
  TXN_COMMIT,
  /** Its RELEASE or RESOLVE is in flight. */
  TXN_CLEANUP,
  /** The coordinator of a quorum keyspace asks a copy. */
  COORDINATING,
  /** Copies compare their keys, deliver hints, or begin an epoch. */
  ANTI_ENTROPY,
  /** Replicas exchange data for a repair. */
  PATCHING,
  /** A digest is in flight, or a scrub has ended. */
  SCRUBBING,
  /** Two logs conflict, or one is truncated. */
  TRUNCATING,
  /** A node has fetched a whole snapshot. */
  INSTALLED,
  /** An SSTable write is in flight. */
  FLUSHING,
  /** A compaction of SSTables has ended. */
  COMPACTED,
  /** A session opens, expires, or answers a retry. */
  SESSION_CHANGE,
  /** A quorum keyspace drops tombstones. */
  PURGING,
  /** Gossip suspects a server or declares it dead, or the server refutes that. */
  SUSPECTING,
  /** A log, disk or memory is full. */
  FULL,
  /** A node receives a request for a history keyspace. */
  HISTORY_REQUEST,
  /** A node receives a watch, or credit for one. */
  WATCH_REQUEST,
  /** A node receives a change of users. */
  USER_REQUEST,
  /** A node receives a request of a backup. */
  BACKUP_REQUEST,
  /** A replica has applied part of a long entry, or some entries of a TTL reset. */
  MID_JOB,
  /** The COLLECT of a cross-partition read is in flight. */
  READ_COLLECT,
  /** Its VALIDATE is in flight. */
  READ_VALIDATE,
  /** A leader has appended a configuration, which no follower has yet. */
  CONFIGURING;

  /** How many election timeouts a fault waits at most. */
  public static final int MAX_WAIT_TIMEOUTS = 4;

  /** Whether the event is so rare that a fault waits for it without a timeout. */
  public boolean isRare() {
    return compareTo(DROPPING) >= 0;
  }

  /** The name in plans: {@code catching-up}. */
  public String label() {
    return FaultKind.labelOf(name());
  }
}
