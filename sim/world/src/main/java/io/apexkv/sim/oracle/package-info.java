/**
 * Checks of what must always hold. They look at every replica from outside while the world runs.
 *
 * <p>After every batch of a node they check the properties of Raft's figure 3: {@link
 * io.apexkv.sim.oracle.OneLeaderATerm Election Safety}, {@link io.apexkv.sim.oracle.LogMatching Log
 * Matching}, {@link io.apexkv.sim.oracle.LeaderCompleteness Leader Completeness} and {@link
 * io.apexkv.sim.oracle.CanonicalHistory State Machine Safety}. They also check {@link
 * io.apexkv.sim.oracle.NeverBack}, {@link io.apexkv.sim.oracle.Durability}, which reads the bytes
 * that a crash would leave, and {@link io.apexkv.sim.oracle.SessionsInUse}, which uses what clients
 * know about their sessions. At the end come {@link io.apexkv.sim.oracle.Linearizable}, {@link
 * io.apexkv.sim.oracle.ExactlyOnce}, {@link io.apexkv.sim.oracle.StrictlySerializable} and {@link
 * io.apexkv.sim.oracle.Convergence}.
 *
 * <p>These checks also judge scripts and JUnit tests. A check that only one feature needs is in the
 * package of that feature.
 *
 * <ul>
 *   <li>A <em>chain</em> is the hash of a log up to an index, entry by entry. So one comparison at
 *       an index compares all entries before it ({@link io.apexkv.sim.oracle.LogChain}).
 *   <li>The <em>canonical</em> history of a group has, for each index, the entry that was committed
 *       there first.
 * </ul>
 *
 * <p>All checks are incremental: a batch costs only what it changed.
 */
package io.apexkv.sim.oracle;
