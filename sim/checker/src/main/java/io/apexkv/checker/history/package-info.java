/**
 * What clients saw: recorded histories, in memory and as text.
 *
 * <p>A <em>history</em> is the sequence of <em>events</em> at the clients: an operation begins with
 * its <em>invocation</em> and ends with its <em>return</em>; the position of an event in the
 * history is the only notion of time. A <em>process</em> is one sequential line of operations. The
 * words are those of Herlihy and Wing, <em>Linearizability: A Correctness Condition for Concurrent
 * Objects</em> (1990).
 *
 * <ul>
 *   <li>{@link io.apexkv.checker.history.History} holds the operations in columns, built event by
 *       event with {@link io.apexkv.checker.history.HistoryBuilder}. Each is one {@link
 *       io.apexkv.checker.history.Action} with one {@link
 *       io.apexkv.checker.history.OperationStatus}.
 *   <li>Keys and values are numbers there; a {@link io.apexkv.checker.history.ByteStrings} knows
 *       the {@link io.apexkv.checker.history.ByteString} behind each.
 *   <li>{@link io.apexkv.checker.history.HistoryReader} reads the formats of {@code
 *       docs/reference/histories.md}, which it recognises by content: a {@link
 *       io.apexkv.checker.history.Format} has a {@link io.apexkv.checker.history.LineParser} that
 *       turns a line into a {@link io.apexkv.checker.history.HistoryEvent}, and {@link
 *       io.apexkv.checker.history.HistoryAssembler} pairs invocations with returns.
 *   <li>{@link io.apexkv.checker.history.HistoryWriter} writes our own format, JSON lines.
 * </ul>
 *
 * <p>Whether a history is linearizable is the business of {@code
 * io.apexkv.checker.linearizability}.
 */
package io.apexkv.checker.history;
