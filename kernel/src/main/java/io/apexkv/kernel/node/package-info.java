/**
 * A whole server. {@link io.apexkv.kernel.node.Kernel} makes the parts, gives each input to those
 * that it concerns, and orders a flush. No part knows it. Its comment names the stages of a write.
 *
 * <ul>
 *   <li><b>Groups.</b> {@code GroupMaker} makes and drops them. {@code LogRecovery} gives them the
 *       log at a boot. {@code LogAccess} and {@code SnapshotExchange} join them to the disk.
 *   <li><b>The map.</b> {@code Membership} follows it. {@code Hosting} begins and ends replicas,
 *       {@code MapKeeper} does the leaders' part, and {@code Levels} lets servers be upgraded.
 *   <li><b>The disk.</b> {@code DiskWatch} notices if it is full or hangs. {@code Parking} keeps a
 *       group from holding up the log, and below level 2 {@code Relocation} does. {@code
 *       ClockNotes} saves what tells the downtime.
 *   <li><b>Peers.</b> {@code RollbackGuard} refuses those that are gone or have lost data. {@code
 *       PeerRefusals} decides what to do when this node is refused.
 * </ul>
 *
 * <p>Words:
 *
 * <ul>
 *   <li><b>flush</b>: the end of a batch of inputs. Only there does a kernel act on its host.
 *   <li><b>vacant</b>: a group of which this node has no replica.
 *   <li><b>level</b>: which entries, frames and fields a program understands, or a cluster uses.
 *   <li><b>stranger</b>: a server of another cluster that has the same id.
 *   <li><b>witness</b>: a peer that is proven to mean this node when it refuses it.
 * </ul>
 */
package io.apexkv.kernel.node;
