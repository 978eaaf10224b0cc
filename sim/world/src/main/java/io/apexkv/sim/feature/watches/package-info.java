/**
 * Tests watches. {@code WatchedChanges} compares their events with the storage engines' writes, and
 * {@code KeptHistory} checks a node's claim that the history is gone.
 */
package io.apexkv.sim.feature.watches;
