/** What every run demands of Raft and of the log. */
package io.apexkv.sim.feature.raft;
