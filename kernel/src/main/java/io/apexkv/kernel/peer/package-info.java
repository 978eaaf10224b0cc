/**
 * Frames between the servers of a cluster, whatever they are about.
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.peer.PeerRouter}: checks a frame that came, and gives it to the
 *       {@link io.apexkv.kernel.peer.PeerReceiver} of its kind: Raft's groups, the clients' side
 *       for requests that another server forwards, or transfers of snapshots. A new kind of message
 *       begins here. A {@link io.apexkv.kernel.peer.PeerGate} may keep all frames of a server out.
 *   <li>{@link io.apexkv.kernel.peer.Outbox}: where all write their frames, and how these leave.
 *   <li>{@link io.apexkv.kernel.peer.PeerLinks}: replaces a broken link with a tunnel.
 *   <li>{@link io.apexkv.kernel.peer.Congestion}: postpones timeouts while a link is slow.
 * </ul>
 *
 * <p>Forwards and their answers keep their order. So none is written while a tunnel drains, and a
 * tunnel ends only when the peer has acknowledged its frames, or the listener learns of their loss.
 *
 * <p>The frames' bytes are in {@link io.apexkv.kernel.wire}, the connections are the host's.
 */
package io.apexkv.kernel.peer;
