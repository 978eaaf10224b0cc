/**
 * The words that all parts of a server share, and its contract with a host. This package knows no
 * part but {@code base} and {@code wire}. The server itself is {@code node.Kernel}.
 *
 * <ul>
 *   <li>What happens comes in through {@link io.apexkv.kernel.Inputs}, and what is to be done goes
 *       out to the {@link io.apexkv.kernel.Host}: {@code docs/internals/contract.md}.
 *   <li>What a node is told when it starts: {@link io.apexkv.kernel.Config} with {@link
 *       io.apexkv.kernel.Limits}, {@link io.apexkv.kernel.Timing} and {@link
 *       io.apexkv.kernel.Memory}, which {@link io.apexkv.kernel.MemoryPools} divides.
 *   <li>What it tells: {@link io.apexkv.kernel.Trace} for what happened, {@link
 *       io.apexkv.kernel.HaltReason} when it can't go on, and a {@link
 *       io.apexkv.kernel.HandshakeClaim} of who it is. {@link io.apexkv.kernel.RepairTracker} is
 *       the ledger of damage on its disk.
 *   <li>What parts read: the {@link io.apexkv.kernel.KernelClock} and the {@link
 *       io.apexkv.kernel.Lifecycle}.
 * </ul>
 *
 * <p>Packages point one way. Each row uses only rows above it:
 *
 * <pre>
 *   base, wire, this package     shared words and frames
 *   peer, swim, map, ring        frames between servers, gossip, and who has what
 *   users                        who may do what
 *   store, session, watch        keys, the log, snapshots, sessions, histories of changes
 *   raft, transfer, quorum       consensus, snapshots between servers, quorum keyspaces
 *   mvcc                         history keyspaces
 *   state                        what an entry does
 *   backup                       change streams, consistent cuts, and the backup client
 *   clients                      connections and answers
 *   replica                      one group: admit, append, apply, read
 *   route                        find the leader, or wait for one
 *   txn                          two-phase commit across partitions
 *   commands                     understand requests
 *   repair, cluster              scrubs and repair from peers; membership and upgrades
 *   node                         joins the parts, and orders a flush
 * </pre>
 *
 * <p>{@code record} stands beside them: it records the inputs of any kernel, for replays.
 */
package io.apexkv.kernel;
