/**
 * The whole server as a deterministic state machine, and what it needs from outside.
 *
 * <ul>
 *   <li>{@link io.apexkv.kernel.Kernel} joins the parts and says in which order a flush does its
 *       work. What happens comes in through {@link io.apexkv.kernel.Inputs}, and what is to be done
 *       goes out to the {@link io.apexkv.kernel.Host}: {@code docs/internals/contract.md}.
 *   <li>What a node is told when it starts: {@link io.apexkv.kernel.Config} with {@link
 *       io.apexkv.kernel.Limits}, {@link io.apexkv.kernel.Timing} and {@link
 *       io.apexkv.kernel.Memory}, which {@link io.apexkv.kernel.MemoryPools} divides.
 *   <li>What it tells: {@link io.apexkv.kernel.Trace} for what happened, and {@link
 *       io.apexkv.kernel.HaltReason} when it can't go on.
 *   <li>What it watches: {@code DiskWatch} for its own disk, if that is full or hangs, and {@code
 *       RollbackGuard} for peers whose disk went back in time.
 * </ul>
 *
 * <p>The parts are packages: {@code wire} and {@code peer} for frames, {@code raft} for consensus,
 * {@code transfer} for snapshots between servers, {@code service} and {@code session} for clients'
 * requests, {@code store} for keys, the log and snapshots, {@code record} for replays.
 */
package io.apexkv.kernel;
