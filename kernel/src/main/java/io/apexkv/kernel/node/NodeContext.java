package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;

/** The configuration, clock and node-wide state that all subsystems share. */
record NodeContext(
    Config config,
    long seed,
    MemoryPools pools,
    KernelClock clock,
    Lifecycle life,
    TraceQueue traces,
    RepairTracker repairs) {}
