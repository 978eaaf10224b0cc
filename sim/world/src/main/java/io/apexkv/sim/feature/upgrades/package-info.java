/** A rolling upgrade to a program of the next level. */
package io.apexkv.sim.feature.upgrades;
