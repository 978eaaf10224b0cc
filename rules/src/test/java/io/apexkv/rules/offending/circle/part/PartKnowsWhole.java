package io.apexkv.rules.offending.circle.part;

import io.apexkv.rules.offending.circle.Whole;

/** An offender. */
public record PartKnowsWhole(Whole whole) {}
