package io.apexkv.kernel;

/**
 * Events that a kernel reports about itself. The comment of each gives the meaning of {@code first}
 * and {@code second}; {@code group} is 0 for events of the whole node, and of the map's group.
 */
public enum Trace {
  /** Recovery ended: boot counter, entries found in the log. */
  RECOVERED,
  /** A torn batch at the end of the log was cut: id of the log file, offset. */
  TORN_TAIL_CUT,
  /** Became follower: term, leader's node id (0 unknown). */
  FOLLOWER,
  /** Asks for pre-votes: the term that it would campaign in, last log index. */
  PRE_CANDIDATE,
  /** Campaigns: term, last log index. */
  CANDIDATE,
  /** Leads: term, last log index. */
  LEADER,
  /** A leader heard no quorum for an election timeout and stepped down: term. */
  QUORUM_LOST,
  /** A follower cut a conflicting suffix: first index cut, last index before. */
  TRUNCATED,
  /** Entries behind the in-memory tail were read back from the log: first index, bytes. */
  LOG_READ_BACK,
  /** Replication to a peer fell back after a conflict hint: peer, next index. */
  CONFLICT,
  /** A session was opened: session, index of its entry. */
  SESSION_OPENED,
  /** A session expired or was evicted: session, 1 if evicted for space. */
  SESSION_EXPIRED,
  /** A repeated command got its old answer: session, number. */
  DUPLICATE_ANSWERED,
  /** The log reached its budget; writes are refused: bytes used, budget. */
  LOG_FULL,
  /** A request was refused because a bound was reached: connection, bytes pending. */
  BUSY,
  /** A peer's frame was dropped: peer, a code of {@code FrameError}. */
  FRAME_DROPPED,
  /** Nothing is pending after {@link AdminOrder#DRAIN}, and the log has ended. */
  DRAINED,
  /** A write was refused for want of memory: bytes of key and value, pending. */
  MEMORY_FULL,
  /** The disk has no room for more data or log, so values are refused: log bytes, missing bytes. */
  DISK_FULL,
  /** The disk has room again, and writes go on: log bytes, bytes of a segment. */
  DISK_HAS_ROOM,
  /** The log has waited for the disk for too long: log bytes, milliseconds so far. */
  DISK_HANGS,
  /** That write has ended: log bytes, milliseconds that it took. */
  DISK_GOES_ON,
  /** The node holds more than its memory, and no spill can help: bytes of overflow, 0. */
  MEMORY_OVERFLOWS,
  /** It fits again: bytes of overflow that are still held, 0. */
  MEMORY_FITS,
  /** A new session was refused: open sessions, index of its entry or 0 if it never had one. */
  SESSION_REFUSED,
  /** A snapshot of a group counts from now on: index of its last entry, bytes of the state. */
  SNAPSHOT_WRITTEN,
  /** A group's state was loaded from a snapshot: index of its last entry, bytes of the state. */
  SNAPSHOT_LOADED,
  /** A snapshot did not verify when it was sent, and is saved again: id of its file, offset. */
  SNAPSHOT_DAMAGED,
  /** The disk has no room for a snapshot's file, which is tried again: id of the file, bytes. */
  SNAPSHOT_WITHOUT_ROOM,
  /** A fetch goes on after its source was silent: the source's node, bytes that it had before. */
  FETCH_RESUMED,
  /** A snapshot of another server counts here now: index of its last entry, that server's node. */
  SNAPSHOT_FETCHED,
  /** A log was given up for a snapshot: index of that one's last entry, last index before. */
  LOG_GIVEN_UP,
  /** A peer runs on an older copy of its disk, so nothing that it says counts: peer, its boot. */
  PEER_OUTDATED,
  /** A peer may be of another cluster with the same id, and is not heard: peer, its boot. */
  STRANGER,
  /** After a crash with unsafe durability, the log may lack its end: term, last log index. */
  IN_DOUBT,
  /** The replica has all committed entries again: term, last index that it holds. */
  DOUBT_ENDED,
  /**
   * The source has replaced its snapshot, or is silent while the log is full: its node, bytes that
   * had come.
   */
  FETCH_ABANDONED,
  /** A leader begins to hand its group over: term, the target's node. */
  HANDS_OVER,
  /** The target did not take over in time: term, its node. */
  HAND_OVER_FAILED,
  /** The connection to the leader closed: term, its node. */
  LEADER_DISCONNECTED,

  /** A leader appends a configuration: index of its entry, replicas that vote from now on. */
  CONFIGURATION,

  /** This node has a new replica of the group, which is empty: its id, 0. */
  REPLICA_CREATED,

  /** This node has dropped its replica of the group: its id, 0. */
  REPLICA_DROPPED,

  /** This node has a newer map of the cluster: its version, servers in it. */
  MAP_CHANGED,

  /** An operator has made this replica the only voter: term, index of that configuration. */
  REFOUNDED,

  /** A server has left for good, so hosts need not connect to it: server, version of the map. */
  SERVER_GONE,
  /** Gossip suspects a server: that server, the first accuser that this node knows. */
  SERVER_SUSPECT,
  /** Gossip takes a server for dead: that server, milliseconds for which it was suspect. */
  SERVER_DEAD,
  /** A server that was suspect or dead is alive: that server, its incarnation. */
  SERVER_ALIVE,
  /** This node heard that it is suspect, and denies it: its new incarnation, 0. */
  SUSPICION_REFUTED,
  /** A server is heard on its connection, but does not answer datagrams: that server, probes. */
  DATAGRAMS_UNANSWERED,
  /** Copies have got hints that this node kept for them: keyspace, hints. */
  HINTS_DELIVERED,
  /** A comparison has brought writes that this node's copies lacked: keyspace, writes. */
  COPIES_REPAIRED,
  /** Tombstones that all copies have had were removed here: keyspace, tombstones. */
  TOMBSTONES_FORGOTTEN,
  /** A peer runs a program that this one exchanges no data with: peer, its level. */
  PEER_TOO_OLD,
  /** Entries held up the log, and were copied into a file of their group: first index, count. */
  ENTRIES_PARKED,
  /** Writes begin to wait for room in the log: the connection and the bytes of the first. */
  WRITES_WAIT,
  /** The group had no leader for long, and keys that expire have lost this time: millis, 0. */
  LONG_OUTAGE,
  /** A damage was found: the code of its {@link DamageLocation}, offset in the file. */
  DAMAGE_FOUND,
  /** A damage is gone: the code of its {@link DamageLocation}, milliseconds since it was found. */
  DAMAGE_REPAIRED,
  /** A repair waits for a peer or an operator: the code of its {@link DamageLocation}, offset. */
  REPAIR_STUCK,
  /** A scrub has read all files: bytes, milliseconds that it took. */
  SCRUBBED,
  /** Writes are limited for a peer that falls behind: peer, bytes a second; 0 when that ends. */
  PEER_LAGS,
  /** A peer falls behind even at the lowest limit: peer, bytes a second that it takes. */
  PEER_TOO_SLOW,
  /** Keys have left memory: bytes of the new tables, runs of the group. */
  SPILLED,
  /** A merge of runs has ended: runs of the group, bytes of their tables. */
  MERGED,
  /** A peer is reached through a third server: peer, that server; 0 when the tunnel ends. */
  PEER_RELAYED
}
