/**
 * Tests MVCC keyspaces (keyspaces with history). The checks see only the responses to clients, and
 * share no code with the kernel.
 *
 * <p>A {@code KeyspaceAdminClient} creates, loads, compacts and drops keyspaces. Each {@code
 * MvccWorkloadClient} reads and writes them through {@code CheckedCalls}, and a {@code FeedReader}
 * and a {@code WatchHubClient} watch them. One {@code MvccChecker} per keyspace records it all.
 *
 * <p>Finally {@code MvccModelBuilder} builds an {@code MvccReferenceModel} by replaying the
 * acknowledged transactions in revision order. The other revisions are known from a {@code
 * ChangeRecorder}, which watches all keys. A write with an unknown outcome, or the end of a lease,
 * must explain each of them exactly. Then all responses are compared with the model.
 */
package io.apexkv.sim.feature.revisions;
