package io.apexkv.rules.offending.circle;

import io.apexkv.rules.offending.circle.part.PartKnowsWhole;

/** It may know its part. */
public record Whole(PartKnowsWhole part) {}
