/**
 * Benchmarks of single parts, with JMH: the time of an operation in nanoseconds, and the bytes that
 * it allocates ({@code -prof gc}; none on the warm path of the kernel).
 *
 * <ul>
 *   <li>{@link io.apexkv.bench.parts.CodecBenchmark}: frames and entries, written and checked.
 *   <li>{@link io.apexkv.bench.parts.CrcBenchmark}: checksums by length.
 *   <li>{@code WalBatchBenchmark} (in the log's own package): the building of a batch.
 *   <li>{@link io.apexkv.bench.parts.RaftBenchmark}: a write through three replicas of Raft,
 *       without disk or engine.
 *   <li>{@link io.apexkv.bench.parts.EngineBenchmark}: the memory engine.
 *   <li>{@code ApplyBenchmark} (in the service's own package): a committed entry applied by the
 *       state machine, on the memory engine.
 *   <li>{@link io.apexkv.bench.parts.KernelBenchmark}: a write and a read through three whole
 *       kernels: log, Raft, apply, answers.
 *   <li>{@link io.apexkv.bench.parts.EventQueueBenchmark} and {@link
 *       io.apexkv.bench.parts.SimulationBenchmark}: the simulator's queue, and its whole events
 *       with every check on; {@link io.apexkv.bench.parts.IdleClusterBenchmark}: five simulated
 *       nodes that have nothing to do; {@link io.apexkv.bench.parts.IdleGroupsBenchmark}: three
 *       with a thousand groups.
 * </ul>
 */
package io.apexkv.bench.parts;
