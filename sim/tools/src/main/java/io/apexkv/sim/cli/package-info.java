/**
 * Commands of {@code ./apex} that simulate and check. They are not part of the deterministic code:
 * only here are files, clocks and terminals.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.cli.CheckCommand} is {@code apex check}, the linearizability checker
 *       for recorded histories. {@link io.apexkv.sim.cli.HistoryFiles} finds the files, {@link
 *       io.apexkv.sim.cli.FileReport} is the result for one file, and {@link
 *       io.apexkv.sim.cli.CheckTable} and {@link io.apexkv.sim.cli.CheckJson} print it.
 *   <li>{@link io.apexkv.sim.cli.SimCommand}, {@link io.apexkv.sim.cli.ScenarioCommand} and {@link
 *       io.apexkv.sim.cli.MutantsCommand} run seeds, scenarios and mutants. {@link
 *       io.apexkv.sim.cli.PageOptions} makes a page of a run or runs it on a mutant. {@link
 *       io.apexkv.sim.cli.Shrinking} shrinks failing plans.
 *   <li>{@link io.apexkv.sim.cli.CampaignRun} runs or merges a campaign, {@link
 *       io.apexkv.sim.cli.CampaignMonitor} follows it, and {@link io.apexkv.sim.cli.CampaignReport}
 *       prints its result.
 *   <li>{@link io.apexkv.sim.cli.CampaignProgress}, {@link io.apexkv.sim.cli.HuntProgress} and
 *       {@link io.apexkv.sim.cli.ShrinkProgress} write the status line.
 *   <li>{@link io.apexkv.sim.cli.WrongUse} makes the error messages about invalid options. {@link
 *       io.apexkv.sim.cli.OutputFile} checks output files before the work begins, and writes them
 *       at the end.
 * </ul>
 */
package io.apexkv.sim.cli;
