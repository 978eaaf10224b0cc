/**
 * Checks that transactions over several keys are <em>strictly serializable</em> (Papadimitriou,
 * 1979; Herlihy and Wing, 1990): one order of all of them explains every result, and keeps the
 * order of those that did not overlap.
 *
 * <ul>
 *   <li>{@link io.apexkv.checker.transactions.Submission}: what a client asked, and what it was
 *       told.
 *   <li>{@code KeyState}, {@code TransactionSpecification}: what a transaction does to keys.
 *   <li>{@code Lifetime}, {@code Expiries}: when a key, a lease or the ticket of a lock may be
 *       gone, and when it must.
 *   <li>{@link io.apexkv.checker.transactions.SerializabilityChecker}: the search for an order.
 *   <li>{@code Position}, {@code PlainValues}: where it stands, and which orders it leaves out.
 *   <li>{@link io.apexkv.checker.transactions.GuidedOrder}: an order without a search, if the store
 *       tells its {@link io.apexkv.checker.transactions.StoreStep}s.
 * </ul>
 */
package io.apexkv.checker.transactions;
