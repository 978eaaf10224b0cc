/**
 * A {@link io.apexkv.cli.trial.TrialCluster} belongs to one command, which may do anything to its
 * nodes; a {@link io.apexkv.cli.trial.TrialSnapshot} is its state. A {@link
 * io.apexkv.cli.trial.ScratchCluster} is for measurements.
 */
package io.apexkv.cli.trial;
