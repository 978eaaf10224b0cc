/**
 * A {@link io.apexkv.tools.trial.TrialCluster} belongs to one command, which may do anything to its
 * nodes; a {@link io.apexkv.tools.trial.TrialSnapshot} is its state. A {@link
 * io.apexkv.tools.trial.ScratchCluster} is for measurements.
 */
package io.apexkv.tools.trial;
