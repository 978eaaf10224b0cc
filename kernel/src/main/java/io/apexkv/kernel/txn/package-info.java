/**
 * The coordinator's side of two-phase commit across partitions: see {@code
 * docs/internals/two-phase-commit.md}. {@link io.apexkv.kernel.txn.TxnCoordinator} takes clients'
 * transactions, {@link io.apexkv.kernel.txn.StepCalls} reaches the participants, and {@link
 * io.apexkv.kernel.txn.TxnRecovery} finishes what a failure has interrupted. Nothing here is
 * durable; the records are in package {@code state}.
 *
 * <p>{@link io.apexkv.kernel.txn.ProxyPoller} ends the keys that a lease has outside its home.
 *
 * <p>{@link io.apexkv.kernel.txn.ReadCoordinator} runs the transactions that only read: see {@code
 * docs/internals/cross-partition-reads.md}.
 */
package io.apexkv.kernel.txn;
