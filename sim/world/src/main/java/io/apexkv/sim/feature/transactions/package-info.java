/**
 * Transactions, and keys that expire. {@code TransactionGenerator} draws the clauses. Scans and
 * watches look at the same keys.
 */
package io.apexkv.sim.feature.transactions;
