/**
 * Mutation testing with a random sample of mechanical mutations. {@link
 * io.apexkv.sim.mutants.random.Mutations} draws the sample, and {@link
 * io.apexkv.sim.mutants.random.SampleRun} measures the coverage of each plan and then hunts each
 * mutant with the plans that cover its line.
 */
package io.apexkv.sim.mutants.random;
