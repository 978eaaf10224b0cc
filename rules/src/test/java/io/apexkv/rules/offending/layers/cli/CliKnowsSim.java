package io.apexkv.rules.offending.layers.cli;

import io.apexkv.rules.offending.layers.sim.Sim;

/** An offender. */
public record CliKnowsSim(Sim ref) {}
