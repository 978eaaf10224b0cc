/**
 * Replays the recording of a real node. A fresh kernel gets the recorded inputs, and its effects
 * must have the recorded hashes. So you can repeat what a production node did, in a debugger, as
 * often as you like. {@link io.apexkv.kernel.record.Recording} describes the format.
 */
package io.apexkv.sim.replay;
