/**
 * A small language that tells what happens to a cluster. People and the shrinker write files in it.
 *
 * <ul>
 *   <li>A <em>scenario</em> ({@link io.apexkv.sim.scenario.Scenario}) begins with its story, in
 *       lines that begin with {@code #}. Then come settings, one in a line. Settings that are left
 *       out have the values of a quiet cluster ({@link io.apexkv.sim.scenario.Settings}).
 *   <li>A <em>plan scenario</em> declares faults with their times ({@link
 *       io.apexkv.sim.scenario.FaultLine}), and single frames that are struck ({@link
 *       io.apexkv.sim.scenario.StrikeLine}). It can express every {@link io.apexkv.sim.plan.Plan}:
 *       {@link io.apexkv.sim.scenario.ScenarioWriter} writes any plan, and {@link
 *       io.apexkv.sim.scenario.ScenarioReader} reads the same plan back. {@link
 *       io.apexkv.sim.run.Run} runs and checks it like a seed.
 *   <li>A <em>script</em> has <em>steps</em> instead ({@link io.apexkv.sim.scenario.Step}, read by
 *       {@link io.apexkv.sim.scenario.StepReader}, run by {@link
 *       io.apexkv.sim.scenario.ScriptRun}). They say what happens to nodes, links and frames, what
 *       clients request, and which <em>conditions</em> ({@link io.apexkv.sim.scenario.Condition})
 *       the script awaits or expects. {@link io.apexkv.sim.scenario.NodeSelector} names nodes by
 *       role, {@link io.apexkv.sim.scenario.Rules} decides about frames, and {@link
 *       io.apexkv.sim.scenario.GivenLog} writes the logs of the paper's figures.
 *   <li>A <em>trace</em> ({@link io.apexkv.sim.scenario.Tracer}, {@link
 *       io.apexkv.sim.scenario.Transcript}) is what happened, as text that people can review.
 * </ul>
 *
 * <p>The golden scenarios are files in {@code sim/scenarios}. {@code docs/reference/scenarios.md}
 * describes the language.
 */
package io.apexkv.sim.scenario;
