/**
 * Runs many seeds on several threads, and sums up the results.
 *
 * <p>This package is not deterministic: it has threads and a real clock. Each single run is
 * deterministic.
 *
 * <ul>
 *   <li>{@link io.apexkv.sim.campaign.Campaign} runs the seeds.
 *   <li>{@link io.apexkv.sim.campaign.Determinism} runs some of them twice, and {@link
 *       io.apexkv.sim.campaign.LockStep} finds the first difference between two runs of a seed.
 *   <li>{@link io.apexkv.sim.campaign.Totals} sums up the results.
 *   <li>{@link io.apexkv.sim.campaign.MarkTally} counts the runs that reached a rare path.
 *   <li>{@link io.apexkv.sim.campaign.CampaignMinimum} says whether a campaign tested too little.
 * </ul>
 */
package io.apexkv.sim.campaign;
