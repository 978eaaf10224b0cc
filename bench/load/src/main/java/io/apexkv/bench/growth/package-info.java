/**
 * {@code apex bench growth}: what each operation costs, at two sizes and beside etcd or Redis.
 *
 * <p>A {@link Script} lists the operations as text. {@link GrowthRun} plays it on several {@link
 * Store}s in turns. A {@link Session} sends the requests through one interface and checks the
 * answers, and a {@link CostMeter} measures them.
 */
package io.apexkv.bench.growth;
