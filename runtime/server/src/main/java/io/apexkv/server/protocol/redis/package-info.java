/**
 * The Redis protocol and the text commands: {@code docs/reference/redis.md}. Each connection has a
 * {@code RedisCodec}, which the other classes serve.
 *
 * <ul>
 *   <li>Bytes to words: {@code CommandFramer}, {@code LargeCommandBuffer}, {@code RedisWords},
 *       {@code InlineCommand}. {@code HttpOnPort} and {@code RedisPipeDetector} know what is not
 *       meant for us.
 *   <li>Words to requests: {@code RedisCommands} and {@code TextCommands} choose the way; {@code
 *       KeyCommands} and {@code ValueCommands} fill a {@code ClausePlan}, with the help of {@code
 *       SpeculativeReads}. It becomes a {@code RequestFrame}.
 *   <li>Scripts: {@code KnownScript} recognizes them, {@code ScriptCommands} fills their plan, and
 *       {@code CounterErrand} reports the failure of an increment.
 *   <li>Answers to bytes: {@code AnswerReader}, {@code RedisReply}, {@code RespWriter}.
 *   <li>An <em>errand</em> is a command of several requests: {@code RedisTransaction} with a {@code
 *       GroupRequest} or a {@code LongTxnRequest}, {@code CommandBatch}, {@code KeyByKey}, {@code
 *       WatchErrand} with {@code KeyWatches}, and those of a {@code KeyWalk}.
 *   <li>Quorum keyspaces: {@code SelectErrand} chooses one, {@code KeyspaceCommands} says what it
 *       allows.
 *   <li>Without the kernel: {@code LocalCommands}, {@code ServerFacts}.
 *   <li>State: {@code Conversation}, {@code MultiQueue} and {@code WatchFailureTracker} for a
 *       connection; {@code RedisPort}, {@code HeldMemory} and {@code ScanCursors} for the node;
 *       {@code ReplicatedScanCursors} for the cluster.
 * </ul>
 */
package io.apexkv.server.protocol.redis;
