/**
 * A group on this node: it admits entries, applies them, and serves reads.
 *
 * <pre>
 *   a write   GroupWrites -> Gate -> raft -> Applier -> StateMachine -> GroupWrites -> Answers
 *   a read    GroupReads -> raft -> Applier -> ReadTurns -> ReadAnswers -> Answers
 * </pre>
 *
 * <ul>
 *   <li>Each group has one {@code Gate} and one {@code Applier}. Behind the gate are its {@code
 *       Promises}, and the {@code Budgets} of the node. {@code Appliers} gives the groups their
 *       turns.
 *   <li>A {@code GroupService} is a partition or group 0; {@code GroupServices} makes and finds
 *       them. The {@code LocalGroup} has no clients of its own.
 *   <li>{@code MapService} has the cluster's map, {@code KeyspaceService} the quorum keyspaces, and
 *       {@code Histories} the changes that watches read.
 * </ul>
 *
 * <p>Words:
 *
 * <ul>
 *   <li><b>promise</b>: memory that a leader sets aside for an entry, until that is applied.
 *   <li><b>stalled</b>: a replica that has no memory for its next committed entry.
 *   <li><b>pace</b>: how fast the log may grow while a snapshot is written.
 *   <li><b>tick</b>: an empty entry that lets log time pass.
 *   <li><b>turn</b>: of a read: its index is applied and the next one is not.
 *   <li><b>stretch</b>: a part of the log that all groups finish before any goes on, after a boot.
 * </ul>
 */
package io.apexkv.kernel.replica;
