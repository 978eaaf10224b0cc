package io.apexkv.sim.marks;

import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import java.util.function.Predicate;

/**
 * The marks of Raft, of the log and of the machines. Features declare their own. Kernels report the
 * first ones themselves. Some of those are ordinary events, and count because they show that the
 * kernel still reports them.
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
  MEMORY_OVERFLOWS(
      "a node holds more than its memory and can't spill: it applies all the same, but avoids"
          + " leading",
      Needs.PEERS.and(Needs.any(FaultKind.UNEVEN_MEMORY)),
      10),
  MEMORY_FITS(
      "a node that overflowed fits into its memory again without a restart",
      Needs.PEERS.and(Needs.any(FaultKind.UNEVEN_MEMORY)),
      100),
  BUSY("a request was refused because a limit was reached", Needs.SMALL_PENDING),
  PEER_LAGS("a leader limited its writes for a slow peer", Needs.PEERS, Integer.MAX_VALUE),
  PEER_RELAYED("a tunnel replaced a broken link, or ended", Needs.PEERS, 60),
  PEER_TOO_SLOW("a peer fell behind even at the lowest limit", Needs.PEERS, Integer.MAX_VALUE),
  WRITES_WAIT("a write waited at its leader for room in the log", Needs.SNAPSHOTS),
  FRAME_DROPPED(
      "a checksum found a damaged frame, and the frame was dropped",
      Needs.PEERS.and(Needs.any(FaultKind.BIT_FLIP))),
  ENTRIES_PARKED(
      "entries that no snapshot covers held up the log, and were copied into a file of their group",
      Needs.SMALL_LOG.and(Needs.any(FaultKind.GROUP_CUT))),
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

  DAMAGE_FOUND("a node found damage on its disk", Needs.any(FaultKind.DAMAGE)),
  DAMAGE_REPAIRED("a node has repaired a damage", Needs.any(FaultKind.DAMAGE)),
  REPAIR_STUCK(
      "a repair waits for a peer that is away, or for an operator", Needs.any(FaultKind.DAMAGE)),
  SCRUBBED("a node has read and checked all of its files", Needs.any(FaultKind.DAMAGE)),

  REFOUNDED(
      "a survivor became the only voter of a group that had lost its majority",
      Needs.any(FaultKind.REFOUND),
      10),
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
  TRANSACTION_OUTGROWN(
      "values grew beyond the bounds in the entry of a transaction; it changed nothing, and is sent"
          + " again",
      Needs.TRANSACTIONS),
  GONE_SERVER_HALTED(
      "a server that was removed from the map learned it, and halted", Needs.LEAVERS),
  TIME_MISSED("a host told its kernel that it had not run for a while", Needs.any(FaultKind.PAUSE)),
  REQUEST_LEFT_UNREAD(
      "a request waited in its socket, because the kernel did not want it yet", Needs.NOTHING),
  LEASE_HELD("a leader held a lease, under which it answers reads alone", Needs.READ_LEASES);

  private final String label = Mark.labelOf(this);
  private final String story;

  @SuppressWarnings("ImmutableEnumChecker") // a predicate without state
  private final Predicate<Plan> needs;

  private final int withinSeeds;

  RarePath(String story, Predicate<Plan> needs) {
    this(story, needs, USUAL_SEEDS);
  }

  RarePath(String story, Predicate<Plan> needs, int withinSeeds) {
    this.story = story;
    this.needs = needs;
    this.withinSeeds = withinSeeds;
  }

  @Override
  public String label() {
    return label;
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
    return withinSeeds;
  }
}
