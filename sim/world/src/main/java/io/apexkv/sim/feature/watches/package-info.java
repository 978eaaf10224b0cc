/**
 * Watches. {@code WatchedChanges} compares their events with what storage engines were told, and
 * {@code KeptHistory} judges a node that says that a history is gone.
 */
package io.apexkv.sim.feature.watches;
