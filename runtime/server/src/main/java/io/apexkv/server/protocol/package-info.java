/**
 * What clients speak: a codec for each protocol, between bytes and the kernel's requests.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.protocol.Protocols}: the first byte of a connection tells its
 *       protocol.
 *   <li>{@link io.apexkv.server.protocol.Codec}: what each protocol implements, for one connection.
 *   <li>{@code BinaryCodec}: the binary protocol, {@code docs/reference/wire-protocol.md}.
 *   <li>{@code OldClientCodec}: the same for old clients, with {@code V1Description} and {@code
 *       MultiGroupSessions}.
 *   <li>{@code RedisCodec}: RESP and text, {@code docs/reference/redis.md}.
 * </ul>
 *
 * <p>All other classes serve {@code RedisCodec}:
 *
 * <ul>
 *   <li>Bytes to words: {@code CommandFramer}, {@code LargeCommandBuffer}, {@code RedisWords},
 *       {@code InlineCommand}. {@code HttpOnPort} and {@code RedisPipeDetector} know what is not
 *       meant for us.
 *   <li>Words to requests: {@code RedisCommands} and {@code TextCommands} choose the way; {@code
 *       KeyCommands} and {@code ValueCommands} fill a {@code ClausePlan}, with the help of {@code
 *       SpeculativeReads}. It becomes a {@code RequestFrame}.
 *   <li>Answers to bytes: {@code AnswerReader}, {@code RedisReply}, {@code RespWriter}.
 *   <li>An <em>errand</em> is a command of several requests: {@code RedisTransaction} with a {@code
 *       GroupRequest} or a {@code LongTxnRequest}, {@code KeyByKey}, {@code WatchErrand} with
 *       {@code KeyWatches}, and those of a {@code KeyWalk}.
 *   <li>Quorum keyspaces: {@code SelectErrand} chooses one, {@code KeyspaceCommands} says what it
 *       allows.
 *   <li>Without the kernel: {@code LocalCommands}, {@code ServerFacts}.
 *   <li>State: {@code Conversation}, {@code MultiQueue} and {@code WatchFailureTracker} for a
 *       connection; {@code RedisPort}, {@code HeldMemory} and {@code ScanCursors} for the node;
 *       {@code ReplicatedScanCursors} for the cluster.
 * </ul>
 */
package io.apexkv.server.protocol;
