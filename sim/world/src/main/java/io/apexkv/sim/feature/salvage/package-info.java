/** Destroys all copies of some keys, and checks what clients see before and after a salvage. */
package io.apexkv.sim.feature.salvage;
