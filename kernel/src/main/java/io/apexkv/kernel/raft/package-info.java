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
 * <ul>
 *   <li>{@link io.apexkv.kernel.raft.Groups}: all groups of a node, the only door. {@code
 *       GroupRegistry} finds them by id, {@code RaftMessages} decodes frames for them, {@code
 *       Heartbeats} writes one frame a peer for all.
 *   <li>{@link io.apexkv.kernel.raft.Group}: one replica of one group. It dispatches between small
 *       parts. {@code Standing} holds the role, and a {@code Replica} what is known of another one;
 *       the table of roles is in its comment. {@link io.apexkv.kernel.raft.GroupView} is what
 *       others may see of it.
 *   <li>{@code Elections}, with {@code Doubt} (whose vote counts), {@code Reluctance} (who should
 *       not lead), {@code VoteCount} (who was asked, who granted), {@code ElectionTimeout}, {@code
 *       LogOrder} (whose log is more up to date), {@code VoteAnswers} (what is owed to candidates),
 *       {@code HardState} (term and vote, and whether the disk has them).
 *   <li>Replication, the leader's side: {@code Leadership}, {@code Replication}, and for each
 *       follower {@code Progress} with its window {@code Inflights}; {@code VoterSet} and {@code
 *       CommitRule}. The follower's side: {@code AppendReceiver}. Both: {@code ConflictHint}.
 *   <li>Who votes: {@code Configurations} of the log give the {@code Replicas}. {@code Change} is a
 *       leader's next step toward a target, and {@link io.apexkv.kernel.raft.Reconfiguration} does
 *       it.
 *   <li>Replicas whose next entries are gone: {@code GroupSnapshots}, {@code LogStart}. Those whose
 *       state is lost: {@link io.apexkv.kernel.raft.StateLoss}.
 *   <li>Entries that damage took: {@code RaftLogHoles}. {@code LogHoleFiller} asks for them, and
 *       {@code LogHoleResponder} sends them.
 *   <li>Reads: {@code ReadIndex}.
 *   <li>The log: the package {@code log}.
 *   <li>{@code Invariants}: what must hold between any two steps.
 * </ul>
 *
 * <p>The rule that everything here obeys: <em>a promise is made from durable state</em>. A vote, an
 * acknowledgement of entries, a candidate's own vote and a leader's own copy count only when the
 * disk has said so; until then they are owed, and the flush after that sends them. The one
 * exception is unsafe durability, where entries count sooner: {@code RaftLog.heldIndex}.
 */
package io.apexkv.kernel.raft;
