/**
 * The Raft log of one replica. It knows no role, peer or message.
 *
 * <ul>
 *   <li>{@code RaftLog} appends, truncates and commits. A leader appends a {@code Proposal}, and
 *       readers get an {@code EntryRef}.
 *   <li>Metadata: {@code TermRuns} has the term of every entry, {@code Configurations} the
 *       membership entries, and {@code RaftLogHoles} the entries that corruption has destroyed.
 *   <li>In memory: the node's {@code EntryTail} holds the newest entries, and a {@code TailIndex}
 *       finds those of one group.
 *   <li>On disk: a {@code LogSink} makes entries durable, and {@code LogReads} reads them back.
 * </ul>
 */
package io.apexkv.kernel.raft.log;
