package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.List;

/**
 * What a {@link HistoryStep} did.
 *
 * @param revision the keyspace's after this step
 * @param changes how many keys it has set or removed
 * @param found of a read; else null
 * @param held of an If: whether its comparisons held; else true
 * @param results of an If: those of the list that ran
 */
public record StepResult(
    long revision,
    int changes,
    @Nullable RangeResult found,
    boolean held,
    List<StepResult> results) {}
