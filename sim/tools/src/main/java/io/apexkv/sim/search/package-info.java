/**
 * Coverage-guided search for simulation plans.
 *
 * <p>{@link io.apexkv.sim.search.GuidedSearch} picks a plan of its {@link
 * io.apexkv.sim.search.Corpus}, and {@link io.apexkv.sim.search.PlanMutator} changes it. The
 * feedback of a run is JaCoCo's probes and its {@link io.apexkv.sim.search.AbstractStates}. {@link
 * io.apexkv.sim.search.TimedHunt} compares the search with plain seeds.
 *
 * <p>{@link io.apexkv.sim.search.AimedSearch} picks plans for one change. Its feedback is how often
 * the changed lines ran.
 */
package io.apexkv.sim.search;
