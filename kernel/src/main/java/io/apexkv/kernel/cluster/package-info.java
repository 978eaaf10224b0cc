/**
 * A node's membership in its cluster.
 *
 * <ul>
 *   <li><b>The cluster map.</b> {@code Membership} follows it. {@code Hosting} and {@code
 *       GroupFactory} create and drop replicas, {@code MapKeeper} does the leaders' part, and
 *       {@code Levels} coordinates upgrades.
 *   <li><b>Peers.</b> {@code RollbackGuard} rejects peers that were removed or have lost data.
 *       {@code PeerRejectionHandler} decides what to do when this node is rejected.
 * </ul>
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>vacant</b>: a group of which this node has no replica.
 *   <li><b>level</b>: which entries, frames and fields a program understands, or a cluster uses.
 *   <li><b>stranger</b>: a server of another cluster that has the same id.
 *   <li><b>witness</b>: a peer that is proven to mean this node when it rejects it.
 * </ul>
 */
package io.apexkv.kernel.cluster;
