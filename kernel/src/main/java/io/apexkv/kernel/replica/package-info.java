/**
 * A group on this node: it admits entries, applies them, and serves reads.
 *
 * <pre>
 *   a write   GroupWrites -> Gate -> raft -> Applier -> StateMachine -> GroupWrites -> Answers
 *   a read    GroupReads -> raft -> Applier -> ReadTurns -> ReadAnswers -> Answers
 * </pre>
 *
 * <ul>
 *   <li>Each group has one {@code Gate} and one {@code Applier}. Behind the gate are the {@code
 *       Budgets} of the node. {@code Appliers} gives the groups their turns.
 *   <li>A {@code GroupService} is a partition or group 0; {@code GroupServices} makes and finds
 *       them. The {@code LocalGroup} has no clients of its own.
 *   <li>{@code MapService} has the cluster's map, {@code KeyspaceService} the quorum keyspaces, and
 *       {@code Histories} the changes that watches read.
 * </ul>
 *
 * <p>Words:
 *
 * <ul>
 *   <li><b>growth</b>: the memory that an entry may take. It counts as stored once it is accepted.
 *   <li><b>pace</b>: how fast the log may grow while a snapshot is written.
 *   <li><b>tick</b>: an empty entry that lets log time pass.
 *   <li><b>turn</b>: of a read: its index is applied and the next one is not.
 * </ul>
 */
package io.apexkv.kernel.replica;
