/**
 * What clients speak: a codec for each protocol, between bytes and the kernel's requests.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.protocol.Protocols}: the first byte of a connection tells its
 *       protocol.
 *   <li>{@link io.apexkv.server.protocol.Codec}: what each protocol implements, for one connection.
 *   <li>{@code BinaryCodec}: the binary protocol, {@code docs/wire-protocol.md}.
 *   <li>{@code OldClientCodec}: the same for old clients, with {@code FirstDescription} and {@code
 *       WideSessions}.
 *   <li>{@code RedisCodec}: RESP and text, {@code docs/redis.md}.
 * </ul>
 *
 * <p>All other classes serve {@code RedisCodec}:
 *
 * <ul>
 *   <li>Bytes to words: {@code CommandFramer}, {@code RedisWords}, {@code InlineCommand}, {@code
 *       HttpOnPort}.
 *   <li>Words to requests: {@code RedisCommands} and {@code TextCommands} choose the way; {@code
 *       KeyCommands} fills a {@code ClausePlan}, which becomes a {@code RequestFrame}.
 *   <li>Answers to bytes: {@code AnswerReader}, {@code ReplyForm}, {@code RespWriter}.
 *   <li>An <em>errand</em> is a command of several requests: {@code LoneCommand}, {@code KeyByKey},
 *       {@code WatchErrand}, {@code ExecErrand}, and those of a {@code KeyWalk}.
 *   <li>Quorum keyspaces: {@code SelectErrand} chooses one, {@code KeyspaceCommands} says what it
 *       allows.
 *   <li>Without the kernel: {@code LocalCommands}, {@code ServerFacts}.
 *   <li>State: {@code Conversation} and {@code MultiQueue} for a connection; {@code RedisPort},
 *       {@code HeldMemory} and {@code ScanCursors} for the node.
 * </ul>
 */
package io.apexkv.server.protocol;
