/**
 * What goes over connections, in bytes: {@code docs/reference/wire-protocol.md} and {@code
 * docs/reference/peer-protocol.md} as code.
 *
 * <p>Between clients and servers:
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.wire.ClientFrame}, with a {@link
 *       io.apexkv.kernel.wire.ClientCommand} or a {@link io.apexkv.kernel.wire.ClientAnswer}; an
 *       {@link io.apexkv.kernel.wire.Operation} is what a command does, and an {@link
 *       io.apexkv.kernel.wire.ErrorWord} begins each error.
 *   <li>{@link io.apexkv.kernel.wire.Placement}: the partition of a key.
 * </ul>
 *
 * <p>Between servers:
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.wire.PeerFrame}: the <em>header</em> that begins every frame, its
 *       checks and its checksum; {@link io.apexkv.kernel.wire.FrameError} says what was wrong.
 *   <li>The <em>handshake</em>, which hosts do: {@link io.apexkv.kernel.wire.Hello}, which tells
 *       the <em>layout</em> that all nodes share ({@link io.apexkv.kernel.wire.Layout}), and {@link
 *       io.apexkv.kernel.wire.Refusal}.
 *   <li>The bodies of Raft's messages: {@link io.apexkv.kernel.wire.VoteRequest}, {@link
 *       io.apexkv.kernel.wire.VoteAnswer}, {@link io.apexkv.kernel.wire.Append}, {@link
 *       io.apexkv.kernel.wire.AppendAnswer}, {@link io.apexkv.kernel.wire.HeartbeatRow}. A client's
 *       frame on its way to the leader is in {@link io.apexkv.kernel.wire.Forward}.
 *   <li>A snapshot on its way to a replica that lags: {@link io.apexkv.kernel.wire.SnapshotOffer},
 *       {@link io.apexkv.kernel.wire.Fetch}, {@link io.apexkv.kernel.wire.Piece}.
 *   <li>{@link io.apexkv.kernel.wire.EntryCodec}: a log <em>entry</em>, one form everywhere.
 * </ul>
 *
 * <p>A codec reads and writes fields at absolute offsets of a big-endian buffer and knows nothing
 * else. {@code valid} is asked once, where bytes come in; accessors trust it.
 *
 * <p>The Java client's library holds this package and {@code base}, both whole. So they use no
 * other package of the kernel.
 */
package io.apexkv.kernel.wire;
