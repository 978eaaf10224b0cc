package io.apexkv.server.node;

import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.loop.RuntimeHost;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Writes the kernel's events as log lines with named fields. Events that can happen with every
 * request have the level debug, so that no client can fill the log.
 */
public final class TraceLog implements RuntimeHost.Traces {

  private static final Logger LOG = NodeLogger.of("io.apexkv.kernel");

  /** Elections and the like. With group 0 they are about the map's group, not the whole node. */
  private static final Set<Trace> OF_A_GROUP =
      EnumSet.of(
          Trace.FOLLOWER,
          Trace.PRE_CANDIDATE,
          Trace.CANDIDATE,
          Trace.LEADER,
          Trace.QUORUM_LOST,
          Trace.TRUNCATED,
          Trace.SNAPSHOT_WRITTEN,
          Trace.SNAPSHOT_LOADED,
          Trace.SNAPSHOT_FETCHED,
          Trace.LOG_GIVEN_UP,
          Trace.HANDS_OVER,
          Trace.HAND_OVER_FAILED,
          Trace.LEADER_DISCONNECTED,
          Trace.CONFIGURATION);

  /** By group: the term that a pre-vote was last asked for. */
  private final LongLongMap askedTerms = new LongLongMap(0);

  /** The log of one node. */
  public TraceLog() {}

  @Override
  public void trace(Trace event, long group, long first, long second) {
    switch (event) {
      case RECOVERED -> say(Level.INFO, event, group, "bootCounter", first, "entries", second);
      case TORN_TAIL_CUT -> say(Level.WARN, event, group, "file", first, "offset", second);
      case FOLLOWER -> say(Level.INFO, event, group, "term", first, "leader", second);
      case PRE_CANDIDATE ->
          say(levelOfAsking(group, first), event, group, "term", first, "lastIndex", second);
      case CANDIDATE, LEADER -> say(Level.INFO, event, group, "term", first, "lastIndex", second);
      case QUORUM_LOST -> say(Level.WARN, event, group, "term", first, "", second);
      case TRUNCATED -> say(Level.INFO, event, group, "from", first, "lastBefore", second);
      case LOG_FULL -> say(Level.WARN, event, group, "usedBytes", first, "budgetBytes", second);
      case FRAME_DROPPED -> say(Level.DEBUG, event, group, "peer", first, "code", second);
      case DRAINED -> say(Level.INFO, event, group, "", first, "", second);
      case LOG_READ_BACK -> say(Level.DEBUG, event, group, "from", first, "bytes", second);
      case CONFLICT -> say(Level.DEBUG, event, group, "peer", first, "nextIndex", second);
      case SESSION_OPENED -> say(Level.DEBUG, event, group, "session", first, "index", second);
      case SESSION_EXPIRED -> say(Level.DEBUG, event, group, "session", first, "forSpace", second);
      case DUPLICATE_ANSWERED -> say(Level.DEBUG, event, group, "session", first, "number", second);
      case BUSY -> say(Level.DEBUG, event, group, "connection", first, "pendingBytes", second);
      case DISK_FULL -> say(Level.WARN, event, group, "logBytes", first, "missingBytes", second);
      case DISK_HAS_ROOM -> say(Level.INFO, event, group, "logBytes", first, "", 0);
      case DISK_HANGS -> say(Level.WARN, event, group, "logBytes", first, "millis", second);
      case DISK_GOES_ON -> say(Level.INFO, event, group, "logBytes", first, "millis", second);
      case SESSION_REFUSED -> say(Level.DEBUG, event, group, "sessions", first, "index", second);
      case MEMORY_FULL -> say(Level.DEBUG, event, group, "bytes", first, "pendingBytes", second);
      case MEMORY_OVERFLOWS -> say(Level.WARN, event, group, "overflowBytes", first, "", 0);
      case MEMORY_FITS -> say(Level.INFO, event, group, "overflowBytes", first, "", 0);
      case SNAPSHOT_WRITTEN -> say(Level.INFO, event, group, "index", first, "bytes", second);
      case SNAPSHOT_LOADED -> say(Level.INFO, event, group, "index", first, "bytes", second);
      case FETCH_ABANDONED -> say(Level.WARN, event, group, "peer", first, "bytes", second);
      case SNAPSHOT_DAMAGED -> say(Level.ERROR, event, group, "file", first, "offset", second);
      case SNAPSHOT_WITHOUT_ROOM -> say(Level.WARN, event, group, "file", first, "bytes", second);
      case FETCH_RESUMED -> say(Level.DEBUG, event, group, "peer", first, "bytes", second);
      case SNAPSHOT_FETCHED -> say(Level.INFO, event, group, "index", first, "peer", second);
      case LOG_GIVEN_UP -> say(Level.INFO, event, group, "index", first, "lastIndex", second);
      case HANDS_OVER -> say(Level.INFO, event, group, "term", first, "to", second);
      case HAND_OVER_FAILED -> say(Level.WARN, event, group, "term", first, "to", second);
      case LEADER_DISCONNECTED -> say(Level.INFO, event, group, "term", first, "leader", second);
      case IN_DOUBT -> say(Level.WARN, event, group, "term", first, "lastIndex", second);
      case DOUBT_ENDED -> say(Level.INFO, event, group, "term", first, "index", second);
      case CONFIGURATION -> say(Level.INFO, event, group, "index", first, "voters", second);
      case REPLICA_CREATED, REPLICA_DROPPED ->
          say(Level.INFO, event, group, "replica", first, "", 0);
      case MAP_CHANGED -> say(Level.INFO, event, group, "version", first, "servers", second);
      case REFOUNDED -> say(Level.WARN, event, group, "term", first, "index", second);
      case SERVER_GONE -> say(Level.INFO, event, group, "server", first, "version", second);
      case PEER_OUTDATED, STRANGER ->
          say(Level.WARN, event, group, "peer", first, "itsBoot", second);
      case SERVER_SUSPECT -> say(Level.INFO, event, group, "server", first, "accuser", second);
      case SERVER_DEAD -> say(Level.WARN, event, group, "server", first, "suspectMillis", second);
      case SERVER_ALIVE -> say(Level.INFO, event, group, "server", first, "incarnation", second);
      case SUSPICION_REFUTED -> say(Level.INFO, event, group, "incarnation", first, "", second);
      case DATAGRAMS_UNANSWERED -> say(Level.WARN, event, group, "server", first, "probes", second);
      case PEER_LAGS ->
          say(second > 0 ? Level.WARN : Level.INFO, event, group, "peer", first, "limit", second);
      case PEER_TOO_SLOW -> say(Level.WARN, event, group, "peer", first, "bytesPerSecond", second);
      case LONG_OUTAGE -> warnOfOutage(group, first);
      case DAMAGE_FOUND -> DamageLog.found(group, DamageLocation.of(first), second);
      case DAMAGE_REPAIRED -> DamageLog.repaired(group, DamageLocation.of(first), second);
      case REPAIR_STUCK -> DamageLog.stuck(group, DamageLocation.of(first), second);
      case SPILLED -> say(Level.INFO, event, group, "bytes", first, "runs", second);
      case PEER_RELAYED -> say(Level.WARN, event, group, "peer", first, "relay", second);
      case MERGED -> say(Level.INFO, event, group, "runs", first, "bytes", second);
      case SCRUBBED -> say(Level.INFO, event, group, "bytes", first, "millis", second);
      case WRITES_WAIT -> say(Level.TRACE, event, group, "connection", first, "bytes", second);
      case PEER_TOO_OLD -> warnOfOldPeer(first, second);
      case ENTRIES_PARKED -> say(Level.INFO, event, group, "index", first, "entries", second);
      case HINTS_DELIVERED -> say(Level.INFO, event, group, "keyspace", first, "hints", second);
      case COPIES_REPAIRED -> say(Level.INFO, event, group, "keyspace", first, "writes", second);
      case TOMBSTONES_FORGOTTEN ->
          say(Level.INFO, event, group, "keyspace", first, "tombstones", second);
    }
  }

  private static void warnOfOldPeer(long peer, long level) {
    LOG.atWarn()
        .addKeyValue("peer", peer)
        .addKeyValue("peerLevel", level)
        .log(
            "PEER_TOO_OLD: this node exchanges no data with that peer. Restart the peer with this"
                + " node's version, and without --hold-level");
  }

  private static void warnOfOutage(long group, long millis) {
    LOG.atWarn()
        .addKeyValue("group", group)
        .addKeyValue("gapSeconds", millis / 1000)
        .log(
            "LONG_OUTAGE: this downtime counts for keys with a time to live. If the clocks of most"
                + " nodes were wrong at their start, keys end early; see --skip-downtime");
  }

  /** A node that is alone asks again and again for the same term: said once. */
  private Level levelOfAsking(long group, long term) {
    return askedTerms.put(group, term) == term ? Level.DEBUG : Level.INFO;
  }

  private static void say(
      Level level,
      Trace event,
      long group,
      String firstName,
      long first,
      String secondName,
      long second) {
    if (!LOG.isEnabledForLevel(level)) {
      return;
    }
    var line = LOG.atLevel(level);
    if (group != 0 || OF_A_GROUP.contains(event)) {
      line = line.addKeyValue("group", group);
    }
    if (!firstName.isEmpty()) {
      line = line.addKeyValue(firstName, first);
    }
    if (!secondName.isEmpty()) {
      line = line.addKeyValue(secondName, second);
    }
    String meaning = NodeLogger.isEmbedded() ? meaningOf(event) : "";
    line.log(meaning.isEmpty() ? event.name() : event + ": " + meaning);
  }

  /** For the readers of an application's log, who do not know the events. */
  private static String meaningOf(Trace event) {
    return switch (event) {
      case SERVER_SUSPECT -> "a member is slow to answer";
      case SERVER_DEAD -> "a member has stopped answering";
      case QUORUM_LOST -> "this leader reaches no majority, and steps down";
      case TORN_TAIL_CUT -> "dropped an incomplete write at the end of the WAL";
      case LOG_FULL, DISK_FULL -> "writes are refused until there is free space";
      case DISK_HANGS -> "a write to the WAL has not finished";
      case MEMORY_OVERFLOWS -> "the node exceeds its memory budget";
      case FETCH_ABANDONED -> "a snapshot transfer was aborted";
      case SNAPSHOT_DAMAGED -> "a snapshot is corrupt, and is written again";
      case SNAPSHOT_WITHOUT_ROOM -> "the disk has no free space for a snapshot";
      case HAND_OVER_FAILED -> "a leadership transfer has timed out";
      case IN_DOUBT -> "the WAL may lack its last entries";
      case REFOUNDED -> "disaster recovery has made this replica the only voter";
      case PEER_OUTDATED -> "ignoring a member that runs on an old copy of its directory";
      case STRANGER -> "ignoring a node that may belong to another cluster";
      case DATAGRAMS_UNANSWERED -> "a member does not answer on its UDP gossip port";
      case PEER_LAGS -> "the write limit for a lagging member, in bytes a second; 0 is none";
      case PEER_TOO_SLOW -> "a member falls behind even at the lowest write limit";
      case PEER_RELAYED -> "the route to a member has changed; relay 0 is direct";
      case FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER -> "this node's new Raft role";
      case SPILLED -> "flushed a memtable";
      case MERGED -> "finished a compaction";
      default -> "";
    };
  }
}
