/**
 * The local replica of a Raft group: it admits entries, applies them, and serves reads.
 *
 * <pre>
 *   a write   GroupWrites -> ProposalGate -> raft -> Applier -> StateMachine
 *             -> GroupWrites -> Answers
 *   a read    GroupReads -> raft -> Applier -> FairReadScheduler -> ReadExecutor -> Answers
 * </pre>
 *
 * <ul>
 *   <li>Each group has one {@code ProposalGate} and one {@code Applier}. Behind the gate are the
 *       {@code WriteBudgets} of the node. {@code ApplyScheduler} gives the groups their turns.
 *   <li>A {@code GroupService} is a partition or group 0; {@code GroupServices} creates and finds
 *       them. The {@code LocalGroup} has no clients of its own.
 *   <li>{@code MapService} has the cluster's map, {@code KeyspaceService} the quorum keyspaces, and
 *       {@code Histories} the changes that watches read.
 *   <li>{@code Scans} makes pages. {@code ScanProgress} explains how an atomic scan combines them
 *       with changes, which {@code AtomicScans} sends.
 * </ul>
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>growth</b>: the memory that an entry may take. It counts as stored once it is accepted.
 *   <li><b>pace</b>: how fast the log may grow while a snapshot is written.
 *   <li><b>tick</b>: an empty entry that lets log time pass.
 *   <li><b>turn</b>: of a read: its index is applied and the next one is not.
 * </ul>
 */
package io.apexkv.kernel.replica;
