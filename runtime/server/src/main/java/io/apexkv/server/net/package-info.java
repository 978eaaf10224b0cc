/**
 * A node's TCP connections and its UDP port, on the event loop's thread.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.net.ServerTransport}: the one port and all connections. It reads
 *       whatever is ready, then <em>delivers</em> it to the kernel, and after the flush writes.
 *   <li>{@link io.apexkv.server.net.Link}: one connection: the bytes that came in and are not yet
 *       delivered, and those that go out and are not yet written.
 *   <li>{@link io.apexkv.server.net.ConnectionRole}: whose bytes they are. A {@link
 *       io.apexkv.server.net.Newcomer} becomes a {@link io.apexkv.server.net.Client} or a {@link
 *       io.apexkv.server.net.PeerLink} by its first byte. A refused connection ends as {@link
 *       io.apexkv.server.net.Lingering}.
 *   <li>{@link io.apexkv.server.net.TlsStream}: TLS inside a link. The thread of {@link
 *       io.apexkv.server.net.TlsHandshakeWorker} computes its beginning.
 *   <li>Each client has a {@link io.apexkv.server.protocol.codec.Codec}. Only that knows what the
 *       client's bytes mean.
 *   <li>{@link io.apexkv.server.net.Peers}, {@link io.apexkv.server.net.PeerLink}: the other
 *       servers. The node with the lower id connects, and both send HELLO. The kernel has
 *       <em>credit</em> to send, and gets it back when bytes reach the socket.
 *   <li>{@link io.apexkv.server.net.HeartbeatRepeater}: a thread that repeats heartbeats while the
 *       loop is late, on each peer's {@link io.apexkv.server.net.HeartbeatChannel}.
 *   <li>{@link io.apexkv.server.net.GossipPort}: datagrams, which a {@link
 *       io.apexkv.server.net.DatagramSeal} protects with the {@link
 *       io.apexkv.server.net.ClusterKeys}.
 *   <li>{@link io.apexkv.server.net.NetBounds}: all limits of sizes and times.
 * </ul>
 */
package io.apexkv.server.net;
