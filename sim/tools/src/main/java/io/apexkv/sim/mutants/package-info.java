/**
 * Mutation testing of the simulator. Bugs are planted in the kernel on purpose, and the checkers
 * must find them. So this package shows what a passing campaign is worth.
 *
 * <ul>
 *   <li><b>mutant</b>: the kernel with one named bug, made by a few {@link
 *       io.apexkv.sim.mutants.Edit}s of its sources. {@link io.apexkv.sim.mutants.Mutants} loads
 *       them from the files in {@code sim/mutants}.
 *   <li><b>checker</b>: the one check that must find a mutant; {@link
 *       io.apexkv.sim.mutants.Checker}. Other failures do not count.
 *   <li><b>fault family</b>: kinds of faults without which a mutant is harmless; {@link
 *       io.apexkv.sim.mutants.FaultFamily}. With its families off, a mutant must pass. If it fails,
 *       it has another bug than it says, and its kill proves nothing.
 *   <li><b>ground</b>: edits that are no bug, on which a mutant is built. If the ground alone fails
 *       too, that is no kill. Most mutants are built on the kernel as it is.
 *   <li><b>hunt</b>: every mutant runs the same {@link io.apexkv.sim.mutants.Ranges} of seeds, each
 *       until its checker ends a run; {@link io.apexkv.sim.mutants.Hunt}. Some mutants also have a
 *       directed scenario. For a mutant that is declared rare, a kill there is enough.
 *   <li><b>verdict</b>: the result, a row of the kill matrix; {@link
 *       io.apexkv.sim.mutants.HuntResult}.
 *   <li><b>assertions off</b>: for most checkers, edits empty {@link io.apexkv.kernel.base.Check},
 *       so that the kernel's own assertions do not end the run first.
 * </ul>
 *
 * <p>Production code has no switch for this. {@link io.apexkv.sim.mutants.MutantCompiler} edits and
 * compiles sources in memory. {@link io.apexkv.sim.mutants.MutantLoader} defines kernel, client and
 * simulator again around the result. All other classes come from the bytes that are tested and
 * released. Inside and outside share only the JDK, {@link io.apexkv.sim.mutants.SeedRunner} and
 * {@link io.apexkv.sim.mutants.SeedResult}.
 *
 * <p>This package has threads and reads the clock. Each single run inside is still deterministic.
 */
package io.apexkv.sim.mutants;
