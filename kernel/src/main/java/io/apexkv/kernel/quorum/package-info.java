/**
 * Quorum keyspaces: keys that stay writable while the network is cut, and whose last write wins.
 * The protocol is Dynamo's (DeCandia et al., SOSP 2007), with the read of Attiya, Bar-Noy and Dolev
 * (JACM 1995). {@code docs/guides/keyspaces.md} says what it promises.
 *
 * <ul>
 *   <li>Each write has a {@link io.apexkv.kernel.quorum.storage.Stamp}. The {@link
 *       io.apexkv.kernel.quorum.storage.Registers} of a server keep the highest one of each key. A
 *       deletion is a write too, and leaves a <i>tombstone</i>.
 *   <li>The {@link io.apexkv.kernel.quorum.Coordinator} on the node that was asked sends a {@link
 *       io.apexkv.kernel.quorum.storage.RegisterOp} to the key's {@link
 *       io.apexkv.kernel.quorum.Copies}, and answers when the {@link
 *       io.apexkv.kernel.quorum.QuorumRule} is met.
 *   <li>{@link io.apexkv.kernel.quorum.QuorumScanCoordinator} makes the pages of scans. It asks
 *       each server's {@link io.apexkv.kernel.quorum.KeyListResponder} for keys, and then reads
 *       these.
 *   <li>In a sloppy keyspace, a <i>stand-in</i> keeps a <i>hint</i> for a copy that is away. {@link
 *       io.apexkv.kernel.quorum.Handoff} delivers it later.
 *   <li>{@link io.apexkv.kernel.quorum.AntiEntropy} compares copies, and fills new ones.
 *   <li>{@link io.apexkv.kernel.quorum.LeafRepair} restores the writes of corrupt table blocks.
 *   <li>{@link io.apexkv.kernel.quorum.Forgetting} decides which tombstones may go, and the {@link
 *       io.apexkv.kernel.quorum.Cleaner} removes them.
 *   <li>The {@link io.apexkv.kernel.quorum.PlacementView} says which servers have the copies.
 *   <li>{@link io.apexkv.kernel.quorum.QuorumNode} joins these parts.
 * </ul>
 *
 * <p>A set of servers is a long, with one bit for each <i>place</i> in the map's list of servers. A
 * set of partitions is a long too.
 */
package io.apexkv.kernel.quorum;
