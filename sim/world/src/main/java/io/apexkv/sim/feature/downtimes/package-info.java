/**
 * Downtimes of the whole cluster. One client looks at how much time its keys have left, and {@code
 * TimeToLive} compares that with the true time of the {@link io.apexkv.sim.world.Calendar}.
 */
package io.apexkv.sim.feature.downtimes;
