package io.apexkv.rules.offending.circle.user;

import io.apexkv.rules.offending.circle.Whole;

/** It uses a cycle, and is not in it. */
public record Bystander(Whole whole) {}
