/** Grows a cluster, and tests its placement: what a zone's loss stops, and how work divides. */
package io.apexkv.sim.feature.placement;
