/**
 * Background verification of checksums, which finds latent corruption before the data is needed.
 * The {@code Scrubber} reads all files at the rate of the {@code ScrubRateLimiter}. Each kind of
 * file has a {@code ScrubTarget}, which starts its repair.
 */
package io.apexkv.kernel.store.scrub;
