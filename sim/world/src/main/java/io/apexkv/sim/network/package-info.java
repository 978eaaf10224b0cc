/**
 * Connections between servers, and between clients and servers, with faults.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.network.Reach} knows who reaches whom. All partitions are counted cuts
 *       of directed pairs.
 *   <li>{@link io.apexkv.sim.network.Noise} has the current faults that strike single frames.
 *   <li>{@link io.apexkv.sim.network.PeerNetwork} has a {@link io.apexkv.sim.network.SimPeerLink}
 *       for each pair of servers, with handshake, loss, credit and random choices for each frame.
 *   <li>{@link io.apexkv.sim.network.ClientNetwork} has the connections of clients. They behave
 *       exactly like TCP: frames arrive in order or the connection breaks, and no frame arrives
 *       twice.
 *   <li>{@link io.apexkv.sim.network.Wire} gives both kinds of connection their bandwidth.
 * </ul>
 *
 * <p>Random choices for a frame depend on the seed, its link, its identity ({@link
 * io.apexkv.sim.network.FrameIdentity}), and on how often the link has seen this identity.
 */
package io.apexkv.sim.network;
