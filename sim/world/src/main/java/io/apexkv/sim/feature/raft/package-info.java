/** The checks of Raft and the log that apply to every simulation run. */
package io.apexkv.sim.feature.raft;
