package io.apexkv.sim.marks;

import io.apexkv.kernel.Trace;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * All marks. Kernels report the first ones themselves. Some of those are ordinary events, and count
 * because they show that the kernel still reports them.
 */
public enum RarePath implements Mark {
  RECOVERED("a process has read its log and begins to serve", Needs.NOTHING),
  TORN_TAIL_CUT(
      "a crash tore the last batch of a log, and recovery cut it off; nothing in it was"
          + " acknowledged",
      Needs.DEATH),
  FOLLOWER("a replica follows; it may be a deposed leader", Needs.NOTHING),
  PRE_CANDIDATE("a replica asks whether it could win an election (thesis, 9.6)", Needs.NOTHING),
  CANDIDATE("a replica asks for votes", Needs.NOTHING),
  LEADER("a replica was elected", Needs.NOTHING),
  QUORUM_LOST(
      "a leader heard no majority for an election timeout and steps down; later reads from it could"
          + " be stale",
      Needs.CHANGES),
  TRUNCATED(
      "a follower cut entries that conflict with its leader's (Raft, figure 7)", Needs.CHANGES),
  LOG_READ_BACK(
      "entries that are no longer in memory are read from the disk, to send or to apply them",
      Needs.SMALL_TAIL),
  CONFLICT(
      "a follower refused an append, and its leader looks for the point up to which their logs"
          + " agree",
      Needs.CHANGES),
  SESSION_OPENED("a client opened a session", Needs.SESSIONS),
  SESSION_EXPIRED(
      "a session ended, but not by its client; a retry in it must fail, not apply the command"
          + " again",
      Needs.HOARDERS.or(Needs.SHORT_SESSIONS)),
  DUPLICATE_ANSWERED(
      "a command came twice, and the second got the answer of the first",
      Needs.SESSIONS.and(Needs.CHANGES)),
  LOG_FULL(
      "a log has reached its budget: writes crawl or are refused until the next snapshot",
      Needs.SMALL_LOG,
      60),
  MEMORY_FULL(
      "there is no memory for another value: PUT and CAS are refused, reads and DEL served",
      Needs.FEW_CHUNKS,
      10),
  DISK_FULL(
      "a disk has no room for another log segment: writes are refused, reads served",
      Needs.any(FaultKind.DISK_FULL)),
  DISK_HAS_ROOM(
      "a full disk has room again, and its node continues by itself",
      Needs.any(FaultKind.DISK_FULL)),
  DISK_HANGS(
      "the log has waited for its disk for a second: its node hands over what it leads",
      Needs.any(FaultKind.SLOW_DISK)),
  DISK_GOES_ON("a disk that hung works again", Needs.any(FaultKind.SLOW_DISK)),
  SESSION_REFUSED(
      "a group had its maximum of sessions and none was idle, so it refused a new one",
      Needs.HOARDERS),
  REPLICA_STALLED(
      "a replica has no memory for the next committed entry: it votes and keeps the log, but"
          + " applies nothing more",
      Needs.PEERS.and(Needs.any(FaultKind.UNEVEN_MEMORY)),
      10),
  REPLICA_GOES_ON(
      "a stalled replica has memory again without a restart, and applies the entries that waited",
      Needs.SEVERAL_GROUPS.and(Needs.any(FaultKind.UNEVEN_MEMORY)),
      100),
  BUSY("a request was refused because a limit was reached", Needs.SMALL_PENDING),
  WRITES_WAIT("a write waited at its leader for room in the log", Needs.SNAPSHOTS),
  FRAME_DROPPED(
      "a checksum found a damaged frame, and the frame was dropped",
      Needs.PEERS.and(Needs.any(FaultKind.BIT_FLIP))),
  SNAPSHOT_WRITTEN("a group's state was saved while entries went on changing it", Needs.SNAPSHOTS),
  SNAPSHOT_LOADED(
      "a process began with a saved state, and applied only the entries behind it",
      Needs.SNAPSHOTS.and(Needs.DEATH)),
  SNAPSHOT_DAMAGED(
      "a piece of a snapshot did not verify at its source, which saved the group again",
      Needs.FETCHES.and(Needs.any(FaultKind.DISK_ERROR)),
      100),
  SNAPSHOT_WITHOUT_ROOM(
      "a full disk had no room for the file of a snapshot",
      Needs.SNAPSHOTS.and(Needs.any(FaultKind.DISK_FULL)),
      100),
  FETCH_ABANDONED(
      "a newer snapshot replaced the one that was fetched, and the fetch began again",
      Needs.FETCHES,
      200),
  FETCH_RESUMED(
      "pieces of a snapshot were lost, or their source was out of reach, and the fetch went on"
          + " where it was",
      Needs.FETCHES,
      100),
  SNAPSHOT_FETCHED(
      "a replica needed entries that no log has any more, and got the state from another node",
      Needs.FETCHES),
  LOG_GIVEN_UP(
      "a log ended before the snapshot that arrived, or had another entry in its place: all of it"
          + " is void",
      Needs.FETCHES),
  SERVER_SUSPECT("a server has not answered a probe of gossip", Needs.GOSSIP),
  SERVER_DEAD("gossip takes a server for dead", Needs.GOSSIP),
  SERVER_ALIVE(
      "a server that was suspect or dead is alive after all", Needs.GOSSIP.and(Needs.CHANGES)),
  SUSPICION_REFUTED(
      "a server has heard that it is suspect, and takes a higher incarnation",
      Needs.GOSSIP.and(Needs.CHANGES)),
  DATAGRAMS_UNANSWERED(
      "a server's frames arrive, but its answers to probes do not",
      Needs.GOSSIP.and(Needs.any(FaultKind.ONE_WAY_PARTITION)),
      60),
  IN_DOUBT(
      "a node with unsafe durability crashed, and may have lost what it acknowledged",
      Needs.UNSAFE_DEATH),
  DOUBT_ENDED("a replica in doubt got all committed entries back", Needs.UNSAFE_DEATH),
  COMMITTED_ENTRIES_LOST(
      "with unsafe durability, all nodes that had a committed entry crashed: the replicas must"
          + " still agree",
      Needs.UNSAFE_DEATH,
      60),
  PEER_OUTDATED(
      "a node runs on an older copy of its disk, and another one refuses to hear it",
      Needs.PEERS.and(Needs.any(FaultKind.OLD_DISK))),
  STRANGER(
      "a node of another cluster with the same id greets, and is not heard",
      Needs.PEERS.and(Needs.any(FaultKind.STRANGER))),
  HANDS_OVER(
      "a leader begins to hand its group over to a follower (thesis, 3.10)",
      Needs.PEERS.and(Needs.any(FaultKind.TRANSFER, FaultKind.STOP))),
  HAND_OVER_FAILED(
      "the target of a hand-over did not take over in time: the requests that waited go on",
      Needs.CHANGES.and(Needs.any(FaultKind.TRANSFER)),
      60),
  LEADER_DISCONNECTED(
      "a follower's connection to its leader closed, so it campaigns early",
      Needs.PEERS.and(Needs.DEATH)),
  DRAINED("a server that was told to stop has finished its work", Needs.any(FaultKind.STOP)),

  CONFIGURATION("a leader appended a configuration", Needs.MOVES),
  REPLICA_CREATED("a server made a new replica, with an empty log", Needs.MOVES),
  REPLICA_DROPPED("a server dropped a replica that no configuration needs any more", Needs.MOVES),
  MAP_CHANGED("a node got a newer map of the cluster", Needs.MOVES),
  REFOUNDED(
      "a survivor became the only voter of a group that had lost its majority", plan -> false),
  SERVER_GONE("a node learned that a server has left for good", Needs.LEAVERS),
  CRASH_WITH_WRITE_PENDING(
      "a process died during a disk write: each sector was written or not", Needs.DEATH),
  POWER_LOST_WITH_WRITES_PENDING(
      "two or more machines lost power at the same time, each during a disk write: an entry may be"
          + " on one disk and not on another",
      Needs.PEERS.and(Needs.any(FaultKind.POWER_LOSS))),
  CRASH_IN_RECOVERY(
      "a process died during recovery: the next recovery must handle what it left", Needs.DEATH),
  SECOND_CRASH_IN_RECOVERY(
      "two processes of a node died in recovery, one after the other", Needs.DEATH),
  POWER_LOST_IN_ELECTION(
      "nodes lost power during an election: a vote that was sent before it was on disk would be"
          + " forgotten and given again",
      Needs.any(FaultKind.CRASH_ELECTING)),
  VOTE_IN_FLIGHT_WHEN_POWER_LOST(
      "a node lost power while its vote was on the way to the candidate",
      Needs.PEERS.and(Needs.any(FaultKind.CRASH_ELECTING)),
      200),
  HALT_AFTER_DISK_ERROR(
      "a write or a sync failed, and the node halted", Needs.any(FaultKind.DISK_ERROR)),
  ALL_DOWN(
      "no process ran: only the data on the disks is left",
      Needs.DEATH.or(Needs.any(FaultKind.STOP))),
  LEADER_DIED_BEFORE_QUORUM(
      "a leader died after it appended an entry and before a majority had it: the entry may survive"
          + " or not",
      Needs.DEATH),
  LEADER_GONE_BEFORE_FIRST_COMMIT(
      "a leader stepped down or died before it committed anything in its term (Raft, figure 8, b"
          + " and d)",
      Needs.CHANGES),
  OLD_TAIL(
      "a new leader has entries of an older term, perhaps uncommitted: it must not commit them by"
          + " counting replicas (Raft, 5.4.2)",
      Needs.CHANGES),
  TAIL_OF_TWO_TERMS(
      "a new leader has entries of two or more older terms, perhaps uncommitted (Raft, figure 8,"
          + " c)",
      Needs.CHANGES),
  SHORTER_LEADER(
      "a leader was elected although another node's log was longer: the last term counts before the"
          + " length (Raft, 5.4.1)",
      Needs.CHANGES),
  TRUNCATED_WHILE_WRITING(
      "entries were cut during their disk write: the end of that write must not count for the"
          + " entries that replace them",
      Needs.CHANGES,
      60),
  LONG_TAIL_CUT(
      "eight or more entries were cut at once: a deposed leader had appended them without a"
          + " majority",
      Needs.CHANGES,
      90),
  SECOND_CONFLICT(
      "a leader needed two or more hints in its term to find where a follower's log agrees (Raft,"
          + " 5.3)",
      Needs.CHANGES),
  TWO_LEADERS(
      "a leader was elected while an older one still believed that it leads: answers of the old one"
          + " may be stale",
      Needs.CHANGES,
      70),
  DEPOSED_IN_PAUSE(
      "a leader was elected while the old one was paused: the old one wakes up and does not know",
      Needs.PEERS.and(Needs.any(FaultKind.PAUSE)),
      80),
  FETCHED_FROM_FOLLOWER(
      "a fetch ended after its source had lost the lead: a snapshot stays valid under another"
          + " leader",
      Needs.FETCHES,
      500),
  SAME_LEADER_AGAIN(
      "a leader lost its majority and was elected again, with no other leader in between",
      Needs.CHANGES),
  SPLIT_VOTE("two replicas asked for votes in the same term", Needs.CHANGES),
  MINORITY_LEADER_WITH_CLIENTS(
      "a leader was cut off together with a minority and some clients: these clients do not reach"
          + " the new leader",
      Needs.PEERS.and(Needs.any(FaultKind.PARTITION, FaultKind.ONE_WAY_PARTITION))),
  READ_WAITED_FOR_DEPOSED_LEADER(
      "a leader was deposed while a read waited for its majority", Needs.PLAIN.and(Needs.CHANGES)),
  READ_OUTLIVED_ITS_LEADER(
      "a forwarded read was answered after a new leader had taken over: it may have been sent"
          + " again",
      Needs.FORWARDED.and(Needs.CHANGES)),
  RETRY_ANSWERED_BY_LATER_LEADER(
      "a leader of a later term answered a repeated command from the session table (thesis, 6.3)",
      Needs.SESSIONS.and(Needs.CHANGES)),
  SESSION_EVICTED("an idle session was replaced by a new one", Needs.HOARDERS),
  SESSION_TIMED_OUT(
      "a session expired because it was not used for too long, by the log's time",
      Needs.SHORT_SESSIONS,
      20),
  READING_PAUSED(
      "a kernel stopped reading from a connection that had used up its share",
      Needs.SMALL_CONNECTIONS,
      150),
  BATCH_OF_ONE(
      "a batch took one input while others waited: the flush has only the effects of that input",
      Needs.BATCHES_OF_ONE),
  LARGE_BATCH(
      "a batch took sixteen or more inputs: one write to the log holds many requests",
      Needs.LARGE_BATCHES),
  JOINT_UNDER_NEW_LEADER(
      "a leader was elected with a joint configuration, and must finish the change (Raft, section"
          + " 6)",
      Needs.MOVES),
  CONFIGURATION_TRUNCATED(
      "a configuration was cut from a log: the one before it counts again",
      Needs.MOVES.and(Needs.CHANGES),
      60),
  LEADER_MAKES_WAY(
      "a leader that will lose its vote hands over while the configuration is joint",
      Needs.LEAVERS),
  LEARNER_VOTES(
      "a replica voted although its own log says that it only learns: the candidate knows better",
      Needs.MOVES.and(Needs.CHANGES),
      100),
  CONFIGURATION_FETCHED(
      "a new replica got its configuration with a snapshot", Needs.MOVES.and(Needs.SNAPSHOTS)),
  GROUP_COMES_BACK(
      "a server got a new replica of a group whose replica it had dropped", Needs.LEAVERS),
  CRASH_IN_DROP(
      "a process died after it dropped a replica and before it had deleted the snapshots",
      Needs.MOVES.and(Needs.SNAPSHOTS).and(Needs.DEATH),
      200),
  BACK_AMONG_STRANGERS(
      "a server started when all others that it was formatted with were gone",
      Needs.LEAVERS.and(Needs.DEATH),
      60),
  WRITE_UNDER_LOCK("a write with the token of a lock's holder was applied", Needs.TRANSACTIONS),
  WRITE_FENCED("a write was refused because its token did not hold the lock", Needs.TRANSACTIONS),
  LEASE_ENDED("a client found that its lease had ended", Needs.TRANSACTIONS),
  TRANSACTION_THEN("all comparisons of a transaction held", Needs.TRANSACTIONS),
  TRANSACTION_ELSE("a comparison of a transaction did not hold", Needs.TRANSACTIONS),
  TRANSACTION_OUTGROWN(
      "values grew beyond the bounds in the entry of a transaction; it changed nothing, and is sent"
          + " again",
      Needs.TRANSACTIONS),
  SCAN_CONTINUED("a scan went on where its last page ended", Needs.TRANSACTIONS),
  SCAN_PAGE_FULL("a page ended at its bound of bytes, before its limit", Needs.TRANSACTIONS),
  SCAN_OF_MANY_KEYS(
      "a scan read a group whose ordered keys take several pages of their tree",
      Needs.TRANSACTIONS),
  WATCH_RESUMED_IN_ENTRY("a watch went on between two changes of one entry", Needs.TRANSACTIONS),
  WATCH_REFUSED(
      "a node lacked the history for a watch, so the client asked the others", Needs.TRANSACTIONS),
  WATCH_FELL_BEHIND(
      "a node overwrote changes that a slow watch had not got yet", Needs.TRANSACTIONS),
  WATCH_HISTORY_GONE(
      "no node had the history for a watch, and its reader was told so", Needs.TRANSACTIONS),
  WATCH_LEFT_LAGGING_NODE(
      "a client moved its watch away from a node that lagged or was cut off",
      Needs.TRANSACTIONS.and(Needs.CHANGES)),
  GONE_SERVER_HALTED(
      "a server that was removed from the map learned it, and halted", Needs.LEAVERS),
  ENTRIES_RELOCATED(
      "uncommitted entries held up a log in which other groups went on, and were written again",
      Needs.KEYSPACES.and(Needs.any(FaultKind.DISK_FULL)),
      60),
  HINTS_DELIVERED("copies got the writes that a stand-in had kept for them", Needs.STAND_INS),
  SLOPPY_ANSWER("a client got an answer that had counted a stand-in", Needs.STAND_INS),
  COPIES_REPAIRED("a comparison brought writes that a copy lacked", Needs.COPIES_APART),
  READ_REPAIR("a read wrote its result back to a copy that lacked it", Needs.COPIES_APART),
  TOMBSTONES_FORGOTTEN("a server removed tombstones that all copies have had", Needs.KEYSPACES),
  STAMP_SEALED(
      "a write came so late that its time was sealed, and was refused", Needs.COPIES_APART, 100),
  STAMP_AHEAD(
      "a copy refused a stamp that was more than a minute ahead",
      Needs.COPIES_APART.and(Needs.any(FaultKind.CLOCK_STEP)),
      60),
  COPIES_MOVED(
      "all new copies of a keyspace were filled, and took over", Needs.KEYSPACES.and(Needs.MOVES)),
  MOVE_CHANGED(
      "a move of copies got another goal before it had ended", Needs.KEYSPACES.and(Needs.LEAVERS)),
  EPOCH_REFUSED("a copy refused a request of another epoch", Needs.KEYSPACES.and(Needs.MOVES)),
  COPIES_LOADED(
      "a process began with a snapshot of its copies and hints",
      Needs.KEYSPACES.and(Needs.SNAPSHOTS).and(Needs.DEATH)),
  LONG_OUTAGE(
      "a leader warned that keys with a time to live have lost ten minutes or more",
      Needs.any(FaultKind.DOWNTIME)),
  LONG_TRANSACTION("a transaction ran from parts in hidden keys", Needs.HIDDEN_KEYS),
  KEY_MARK_KEPT("a write ran, because the mark of its key was still there", Needs.HIDDEN_KEYS),
  KEY_MARK_GONE("a write did not run, because the mark of its key was gone", Needs.HIDDEN_KEYS),
  TIME_MISSED(
      "a host told its kernel that it had not run for a while",
      Needs.LEVEL_2.and(Needs.any(FaultKind.PAUSE))),
  REQUEST_LEFT_UNREAD(
      "a request waited in its socket, because the kernel did not want it yet", Needs.LEVEL_2);

  /** If this many seeds enable a mark, one of them must hit it. Some marks have another number. */
  private static final int USUAL_SEEDS = 25;

  private static final RarePath[] OF_TRACE = ofTrace();

  private final String story;

  @SuppressWarnings("ImmutableEnumChecker") // a predicate without state
  private final Predicate<Plan> needs;

  private final int withinSeeds;

  RarePath(String story, Predicate<Plan> needs) {
    this(story, needs, 0);
  }

  RarePath(String story, Predicate<Plan> needs, int withinSeeds) {
    this.story = story;
    this.needs = needs;
    this.withinSeeds = withinSeeds;
  }

  private static RarePath[] ofTrace() {
    Trace[] events = Trace.values();
    RarePath[] paths = new RarePath[events.length];
    for (Trace event : events) {
      paths[event.ordinal()] = valueOf(event.name());
    }
    return paths;
  }

  /** The mark of what a kernel reports. */
  public static RarePath of(Trace event) {
    return OF_TRACE[event.ordinal()];
  }

  @Override
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  @Override
  public String story() {
    return story;
  }

  @Override
  public boolean isEnabledBy(Plan plan) {
    return needs.test(plan);
  }

  @Override
  public int withinSeeds() {
    return withinSeeds == 0 ? USUAL_SEEDS : withinSeeds;
  }
}
