/**
 * Raft: many groups on one node, each a replicated log.
 *
 * <p>Papers: <em>In Search of an Understandable Consensus Algorithm</em> (Ongaro and Ousterhout,
 * USENIX ATC 2014; here "Raft", by section of the extended version) and Ongaro's dissertation (here
 * "thesis"). The terms are theirs: term, vote, log, index, commit, match index, leader
 * completeness.
 *
 * <p>The map, from the outside in:
 *
 * <pre>
 * all groups of a node
 *   Groups                    the only door. They share a RaftNode, with NodeClock and NodeMemory
 *   GroupRegistry, GroupSet   find them. Activity and Rest decide which ones a flush visits
 *   RaftMessages, Heartbeats  decode frames; write one heartbeat frame a peer for all groups
 *   LaggingPeers, PeerLag     throttle writes for a slow peer
 *   what the node provides    DiskRoom with RoomLevel, SnapshotTransfer, RaftListener
 *
 * one group
 *   Group                     dispatches between the parts, and has the table of each Role
 *   Standing, HardState       role and leader; term and vote. Invariants checks each step
 *   GroupView, LiveGroupView  what others may see
 *   GroupWriter               writes messages; GroupHeartbeats, the group's heartbeat rows
 *   GroupRecovery             after a boot; GroupRescue, after a disaster
 *
 * another replica, as this one sees it
 *   Replica                   its id and the messages that are owed to it. Its parts are Progress
 *                             with Inflights, FollowerHealth, ReadRounds and ClockReading
 *   Replicas, VoterSet        all of them, and their majorities
 *
 * elections                   Elections, ElectionTimeout, QuickFailover, LogOrder, VoteCount,
 *                             VoteAnswers
 *   who counts or leads       Doubt, Reluctance
 *   leadership transfer       LeadershipTransfer and Successors on the leader, else Takeover
 * replication                 Leadership, Replication and CommitRule on the leader, AppendReceiver
 *                             on a follower, ConflictHint on both. The log is in the package log
 * reads                       ReadIndex, ReadIndexTargets, ReadSlot; ReadLease, LeasePromise
 * changes of membership       Change chooses the next step, and Reconfiguration takes it
 * snapshots                   GroupSnapshots, LogStart; StateLoss if the state machine is lost
 * entries that damage took    LogHoleFiller asks for them, and LogHoleResponder sends them
 * log time                    LogClock, LogTimeSync, OutageTracker
 * </pre>
 *
 * <p>The rule that everything here obeys: <em>a promise is made from durable state</em>. A vote, an
 * acknowledgement of entries, a candidate's own vote and a leader's own copy count only when the
 * disk has said so; until then they are owed, and the flush after that sends them. The one
 * exception is unsafe durability, where entries count sooner: {@code RaftLog.heldIndex}. {@code
 * GroupWriter} checks each message against the durable term and vote.
 */
package io.apexkv.kernel.raft;
