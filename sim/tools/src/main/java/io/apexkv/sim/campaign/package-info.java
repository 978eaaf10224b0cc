/**
 * Runs many seeds, sums up the results, and keeps them.
 *
 * <p>This package is not deterministic: it has threads, files and a real clock. Each single run is
 * deterministic, and so is the sum of runs.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.campaign.SeedWork} says what to do with a seed: run ApexKV ({@link
 *       io.apexkv.sim.campaign.KernelWork}) or a user's state machine ({@link
 *       io.apexkv.sim.campaign.GuestWork}).
 *   <li>{@link io.apexkv.sim.campaign.Workers} take seeds from a {@link
 *       io.apexkv.sim.campaign.SeedQueue} and do that work. {@link io.apexkv.sim.campaign.Campaign}
 *       adds up their results.
 *   <li>{@link io.apexkv.sim.campaign.Determinism} runs some seeds twice, and {@link
 *       io.apexkv.sim.campaign.LockStep} finds the first difference between two runs of a seed.
 *   <li>{@link io.apexkv.sim.campaign.Totals} is the result of one seed or of many. With its {@link
 *       io.apexkv.sim.campaign.BuildIdentity} and options it is a {@link
 *       io.apexkv.sim.campaign.CampaignSummary}, which a {@link
 *       io.apexkv.sim.campaign.CampaignFolder} stores.
 *   <li>{@link io.apexkv.sim.campaign.MarkTally} counts the runs that reached a rare path.
 *   <li>{@link io.apexkv.sim.campaign.CoverageThresholds} says whether a campaign tested too
 *       little.
 * </ul>
 */
package io.apexkv.sim.campaign;
