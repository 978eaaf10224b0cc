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
  OFFERED;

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
