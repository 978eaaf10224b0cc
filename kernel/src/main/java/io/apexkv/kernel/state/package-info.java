/**
 * The replicated state machines. Everything here follows from the entries alone, so replicas are
 * equal at an equal index. Nothing here knows a client or a leader.
 *
 * <ul>
 *   <li>An {@code EntryMachine} prepares and applies entries. {@code StateMachine} serves
 *       partitions and group 0, and {@code QuorumStateMachine} the local group.
 *   <li>{@code StateMachine} has an {@code EntryHandler} for each kind of entry. {@code
 *       CurrentEntry} has the stages of the entry in progress.
 *   <li>{@code LogEntry} and {@code TransactionEntry} have the formats of entries.
 *   <li>{@code Transactions} applies a {@code Draft} at once. A {@code LongTransaction} takes
 *       several flushes.
 *   <li>{@code DueKeys}, {@code LeaseKeys}, {@code TtlReset} and {@code VersionInvalidator} change
 *       many keys for one entry.
 * </ul>
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>log time</b>: the time that entries carry. It is the only clock here.
 *   <li><b>due</b>: log time has reached a key's expiry time.
 *   <li><b>version</b>: the index of an entry plus an offset, which a <b>jump</b> raises.
 *   <li><b>draft</b>: the results and the new items of a transaction, before anything changes.
 *   <li><b>part</b>: a hidden key with a piece of a long transaction.
 * </ul>
 *
 * <p>Two invariants guard against faults that need long values to do harm. A draft is given to a
 * running snapshot before its commit, which cannot wait. And an entry counts the stored size of an
 * item, because only some replicas read it truncated.
 */
package io.apexkv.kernel.state;
